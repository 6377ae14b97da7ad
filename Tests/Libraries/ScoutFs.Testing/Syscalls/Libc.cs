using System.Runtime.InteropServices;

namespace ScoutFs.Testing.Syscalls;

/// <summary>System calls as the C library offers them; results below zero leave the error number.</summary>
internal static unsafe partial class Libc
{
    private const string C = "libc";

    [LibraryImport(C, EntryPoint = "openat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int OpenAt(int folder, string? path, int flags, uint mode);

    [LibraryImport(C, EntryPoint = "close", SetLastError = true)]
    public static partial int Close(int file);

    [LibraryImport(C, EntryPoint = "dup", SetLastError = true)]
    public static partial int Dup(int file);

    [LibraryImport(C, EntryPoint = "mkdirat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int MkdirAt(int folder, string? path, uint mode);

    [LibraryImport(C, EntryPoint = "mknodat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int MknodAt(int folder, string? path, uint mode, ulong device);

    [LibraryImport(C, EntryPoint = "unlinkat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int UnlinkAt(int folder, string? path, int flags);

    [LibraryImport(C, EntryPoint = "linkat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int LinkAt(int fromFolder, string? from, int toFolder, string? to, int flags);

    [LibraryImport(C, EntryPoint = "symlinkat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int SymlinkAt(string? text, int folder, string? path);

    [LibraryImport(C, EntryPoint = "readlinkat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial nint ReadLinkAt(int folder, string? path, byte* text, nuint sizeBytes);

    [LibraryImport(C, EntryPoint = "renameat2", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int RenameAt2(int fromFolder, string? from, int toFolder, string? to, uint flags);

    [LibraryImport(C, EntryPoint = "fchmodat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int FchmodAt(int folder, string? path, uint mode, int flags);

    [LibraryImport(C, EntryPoint = "fchmod", SetLastError = true)]
    public static partial int Fchmod(int file, uint mode);

    [LibraryImport(C, EntryPoint = "fchownat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int FchownAt(int folder, string? path, uint uid, uint gid, int flags);

    [LibraryImport(C, EntryPoint = "fchown", SetLastError = true)]
    public static partial int Fchown(int file, uint uid, uint gid);

    [LibraryImport(C, EntryPoint = "utimensat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int UtimensAt(int folder, string? path, long* times, int flags);

    [LibraryImport(C, EntryPoint = "futimens", SetLastError = true)]
    public static partial int Futimens(int file, long* times);

    [LibraryImport(C, EntryPoint = "faccessat", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int FaccessAt(int folder, string? path, int mode, int flags);

    [LibraryImport(C, EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int Statx(int folder, string? path, int flags, uint mask, byte* status);

    [LibraryImport(C, EntryPoint = "truncate", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int Truncate(string? path, long sizeBytes);

    [LibraryImport(C, EntryPoint = "ftruncate", SetLastError = true)]
    public static partial int Ftruncate(int file, long sizeBytes);

    [LibraryImport(C, EntryPoint = "read", SetLastError = true)]
    public static partial nint Read(int file, void* bytes, nuint count);

    [LibraryImport(C, EntryPoint = "write", SetLastError = true)]
    public static partial nint Write(int file, void* bytes, nuint count);

    [LibraryImport(C, EntryPoint = "pread", SetLastError = true)]
    public static partial nint Pread(int file, void* bytes, nuint count, long offset);

    [LibraryImport(C, EntryPoint = "pwrite", SetLastError = true)]
    public static partial nint Pwrite(int file, void* bytes, nuint count, long offset);

    [LibraryImport(C, EntryPoint = "readv", SetLastError = true)]
    public static partial nint Readv(int file, void* pieces, int count);

    [LibraryImport(C, EntryPoint = "writev", SetLastError = true)]
    public static partial nint Writev(int file, void* pieces, int count);

    [LibraryImport(C, EntryPoint = "pwritev2", SetLastError = true)]
    public static partial nint Pwritev2(int file, void* pieces, int count, long offset, int flags);

    [LibraryImport(C, EntryPoint = "lseek", SetLastError = true)]
    public static partial long Lseek(int file, long offset, int whence);

    [LibraryImport(C, EntryPoint = "fallocate", SetLastError = true)]
    public static partial int Fallocate(int file, int mode, long offset, long sizeBytes);

    [LibraryImport(C, EntryPoint = "posix_fadvise")]
    public static partial int Fadvise(int file, long offset, long sizeBytes, int advice);

    [LibraryImport(C, EntryPoint = "fsync", SetLastError = true)]
    public static partial int Fsync(int file);

    [LibraryImport(C, EntryPoint = "fdatasync", SetLastError = true)]
    public static partial int Fdatasync(int file);

    [LibraryImport(C, EntryPoint = "syncfs", SetLastError = true)]
    public static partial int Syncfs(int file);

    [LibraryImport(C, EntryPoint = "sendfile", SetLastError = true)]
    public static partial nint Sendfile(int to, int from, long* offset, nuint count);

    [LibraryImport(C, EntryPoint = "copy_file_range", SetLastError = true)]
    public static partial nint CopyFileRange(
        int from, long* fromOffset, int to, long* toOffset, nuint count, uint flags);

    [LibraryImport(C, EntryPoint = "splice", SetLastError = true)]
    public static partial nint Splice(int from, long* fromOffset, int to, long* toOffset, nuint count, uint flags);

    [LibraryImport(C, EntryPoint = "pipe2", SetLastError = true)]
    public static partial int Pipe2(int* ends, int flags);

    [LibraryImport(C, EntryPoint = "flock", SetLastError = true)]
    public static partial int Flock(int file, int operation);

    [LibraryImport(C, EntryPoint = "fcntl", SetLastError = true)]
    public static partial int Fcntl(int file, int command, void* argument);

    [LibraryImport(C, EntryPoint = "ioctl", SetLastError = true)]
    public static partial int Ioctl(int file, nuint request, void* argument);

    [LibraryImport(C, EntryPoint = "mmap", SetLastError = true)]
    public static partial nint Mmap(nint address, nuint sizeBytes, int protection, int flags, int file, long offset);

    [LibraryImport(C, EntryPoint = "munmap", SetLastError = true)]
    public static partial int Munmap(nint address, nuint sizeBytes);

    [LibraryImport(C, EntryPoint = "msync", SetLastError = true)]
    public static partial int Msync(nint address, nuint sizeBytes, int flags);

    [LibraryImport(C, EntryPoint = "madvise", SetLastError = true)]
    public static partial int Madvise(nint address, nuint sizeBytes, int advice);

    [LibraryImport(C, EntryPoint = "memfd_create", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int MemfdCreate(string name, uint flags);

    [LibraryImport(C, EntryPoint = "getdents64", SetLastError = true)]
    public static partial nint Getdents64(int folder, byte* entries, nuint sizeBytes);

    [LibraryImport(C, EntryPoint = "lsetxattr", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int Lsetxattr(string? path, string? name, byte* value, nuint sizeBytes, int flags);

    [LibraryImport(C, EntryPoint = "lgetxattr", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial nint Lgetxattr(string? path, string? name, byte* value, nuint sizeBytes);

    [LibraryImport(C, EntryPoint = "llistxattr", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial nint Llistxattr(string? path, byte* names, nuint sizeBytes);

    [LibraryImport(C, EntryPoint = "lremovexattr", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int Lremovexattr(string? path, string? name);

    [LibraryImport(C, EntryPoint = "fstatfs", SetLastError = true)]
    public static partial int Fstatfs(int file, long* status);

    [LibraryImport(C, EntryPoint = "statfs", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int Statfs(string? path, long* status);

    [LibraryImport(C, EntryPoint = "fpathconf", SetLastError = true)]
    public static partial long Fpathconf(int file, int name);

    [LibraryImport(C, EntryPoint = "name_to_handle_at", SetLastError = true,
        StringMarshalling = StringMarshalling.Custom, StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int NameToHandleAt(int folder, string name, byte* handle, int* mount, int flags);

    [LibraryImport(C, EntryPoint = "open_by_handle_at", SetLastError = true)]
    public static partial int OpenByHandleAt(int mountFolder, byte* handle, int flags);

    [LibraryImport(C, EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int Mount(string source, string path, string type, nuint flags, nint options);

    [LibraryImport(C, EntryPoint = "umount2", SetLastError = true, StringMarshalling = StringMarshalling.Custom,
        StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int Umount2(string path, int flags);

    [LibraryImport(C, EntryPoint = "umask")]
    public static partial uint Umask(uint mask);

    [LibraryImport(C, EntryPoint = "fchdir", SetLastError = true)]
    public static partial int Fchdir(int folder);

    [LibraryImport(C, EntryPoint = "getcwd", SetLastError = true)]
    public static partial byte* Getcwd(byte* path, nuint sizeBytes);

    [LibraryImport(C, EntryPoint = "inotify_init1", SetLastError = true)]
    public static partial int InotifyInit1(int flags);

    [LibraryImport(C, EntryPoint = "inotify_add_watch", SetLastError = true,
        StringMarshalling = StringMarshalling.Custom, StringMarshallingCustomType = typeof(ByteStringMarshaller))]
    public static partial int InotifyAddWatch(int watches, string path, uint mask);

    [LibraryImport(C, EntryPoint = "clock_gettime", SetLastError = true)]
    public static partial int ClockGettime(int clock, long* time);

    [LibraryImport(C, EntryPoint = "geteuid")]
    public static partial uint Geteuid();

    [LibraryImport(C, EntryPoint = "signal", SetLastError = true)]
    public static partial nint Signal(int number, nint action);

    [LibraryImport(C, EntryPoint = "setrlimit", SetLastError = true)]
    public static partial int Setrlimit(int resource, ulong* limits);

    /// <summary>Any system call by its number, for those that the library spreads over all threads.</summary>
    [LibraryImport(C, EntryPoint = "syscall", SetLastError = true)]
    public static partial long Syscall(long number, long a, long b, long c);

    /// <summary>The same with five arguments.</summary>
    [LibraryImport(C, EntryPoint = "syscall", SetLastError = true)]
    public static partial long Syscall(long number, long a, long b, long c, long d, long e);
}
