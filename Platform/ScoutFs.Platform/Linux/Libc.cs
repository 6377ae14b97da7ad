using System;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Platform.Linux;

/// <summary>Functions of the C library on Linux.</summary>
/// <remarks>
/// <para>A negative result is a failure. If the declaration sets <c>SetLastError</c>, errno is then in
/// <see cref="Marshal.GetLastPInvokeError"/>. Paths that are passed as bytes must end with a zero byte.</para>
/// <para>Some functions have two declarations. The <see cref="SafeFileHandle"/> overload keeps the file open during
/// the call. The overload with a raw descriptor serves callers that manage its lifetime themselves, such as threads
/// with a private descriptor table.</para>
/// </remarks>
public static unsafe partial class Libc
{
    /// <summary>X_OK of access(2).</summary>
    public const int ExecuteAccess = 1;

    private const string Library = "libc";

    /// <summary>O_DIRECT, one of the few flags that differ between architectures.</summary>
    public static int OpenDirect => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.Arm or Architecture.Arm64 => 0x10000,
        Architecture.Ppc64le => 0x20000,
        _ => 0x4000,
    };

    /// <summary>Encodes a path as a zero-terminated UTF-8 string.</summary>
    public static byte[] ToCString(string path) => Encoding.UTF8.GetBytes(path + '\0');

    public static int Open(string path, int flags, uint mode = 0) => Open(ToCString(path), flags, mode);

    public static int Open(ReadOnlySpan<byte> path, int flags, uint mode = 0)
    {
        fixed (byte* start = path)
            return Open(start, flags, mode);
    }

    [LibraryImport(Library, EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Access(string path, int mode);

    public static int OpenAt(int directory, string path, int flags) => OpenAt(directory, ToCString(path), flags);

    public static int OpenAt(int directory, ReadOnlySpan<byte> path, int flags, uint mode = 0)
    {
        fixed (byte* start = path)
            return OpenAt(directory, start, flags, mode);
    }

    public static int Control(SafeFileHandle file, nuint request, Span<byte> argument)
    {
        fixed (byte* start = argument)
            return Control(file, request, start);
    }

    public static nint Write(int descriptor, ReadOnlySpan<byte> buffer)
    {
        fixed (byte* start = buffer)
            return Write(descriptor, start, buffer.Length);
    }

    [LibraryImport(Library, EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Link(string from, string to);

    [LibraryImport(Library, EntryPoint = "renameat2", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int RenameAt(int fromDirectory, string from, int toDirectory, string to, uint flags);

    [LibraryImport(Library, EntryPoint = "close")]
    public static partial int Close(int descriptor);

    [LibraryImport(Library, EntryPoint = "close_range")]
    public static partial int CloseRange(uint first, uint last, uint flags);

    [LibraryImport(Library, EntryPoint = "dup2")]
    public static partial int Duplicate(int source, int target);

    [LibraryImport(Library, EntryPoint = "eventfd", SetLastError = true)]
    public static partial SafeFileHandle CreateEvent(uint initial, int flags);

    [LibraryImport(Library, EntryPoint = "fallocate", SetLastError = true)]
    public static partial int Allocate(int descriptor, int mode, long offset, long length);

    [LibraryImport(Library, EntryPoint = "fallocate", SetLastError = true)]
    public static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);

    [LibraryImport(Library, EntryPoint = "fcntl", SetLastError = true)]
    public static partial int ControlFile(SafeFileHandle file, int command, int value);

    [LibraryImport(Library, EntryPoint = "fcntl", SetLastError = true)]
    public static partial int ControlLock(SafeFileHandle file, int command, void* range);

    [LibraryImport(Library, EntryPoint = "fdatasync", SetLastError = true)]
    public static partial int SyncContents(SafeFileHandle file);

    [LibraryImport(Library, EntryPoint = "flock", SetLastError = true)]
    public static partial int Lock(SafeFileHandle file, int operation);

    [LibraryImport(Library, EntryPoint = "fsync", SetLastError = true)]
    public static partial int Sync(SafeFileHandle file);

    [LibraryImport(Library, EntryPoint = "getegid")]
    public static partial uint EffectiveGroup();

    [LibraryImport(Library, EntryPoint = "geteuid")]
    public static partial uint EffectiveUser();

    [LibraryImport(Library, EntryPoint = "gettid")]
    public static partial int CurrentThread();

    [LibraryImport(Library, EntryPoint = "ioctl", SetLastError = true)]
    public static partial int Control(SafeFileHandle file, nuint request, void* argument);

    [LibraryImport(Library, EntryPoint = "kill")]
    public static partial int Kill(int processId, int signal);

    [LibraryImport(Library, EntryPoint = "lseek", SetLastError = true)]
    public static partial long Seek(int descriptor, long offset, int whence);

    [LibraryImport(Library, EntryPoint = "lseek", SetLastError = true)]
    public static partial long Seek(SafeFileHandle file, long offset, int whence);

    [LibraryImport(Library, EntryPoint = "madvise")]
    public static partial int AdviseMemory(void* address, nuint bytes, int advice);

    [LibraryImport(Library, EntryPoint = "mmap", SetLastError = true)]
    public static partial nint Map(nint address, nuint bytes, int protection, int flags, int descriptor, long offset);

    [LibraryImport(Library, EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Mount(string source, string target, string type, nuint flags, string options);

    [LibraryImport(Library, EntryPoint = "munmap", SetLastError = true)]
    public static partial int Unmap(void* address, nuint bytes);

    [LibraryImport(Library, EntryPoint = "open", SetLastError = true)]
    public static partial int Open(byte* path, int flags, uint mode = 0);

    [LibraryImport(Library, EntryPoint = "open_by_handle_at", SetLastError = true)]
    public static partial int OpenByHandle(int mount, void* handle, int flags);

    [LibraryImport(Library, EntryPoint = "open_by_handle_at", SetLastError = true)]
    public static partial int OpenByHandle(SafeFileHandle mount, byte[] handle, int flags);

    [LibraryImport(Library, EntryPoint = "openat", SetLastError = true)]
    public static partial int OpenAt(int directory, byte* path, int flags, uint mode = 0);

    [LibraryImport(Library, EntryPoint = "openat", SetLastError = true)]
    public static partial int OpenAt(SafeFileHandle directory, byte[] path, int flags, uint mode);

    [LibraryImport(Library, EntryPoint = "poll", SetLastError = true)]
    public static partial int Poll(void* descriptors, nuint count, int timeoutMs);

    [LibraryImport(Library, EntryPoint = "posix_fadvise")]
    public static partial int Advise(int descriptor, long offset, long length, int advice);

    [LibraryImport(Library, EntryPoint = "pread")]
    public static partial nint ReadAt(SafeFileHandle file, byte* buffer, nint bytes, long offset);

    [LibraryImport(Library, EntryPoint = "process_vm_readv", SetLastError = true)]
    public static partial nint ReadProcess(
        int process, void* local, nuint localCount, void* remote, nuint remoteCount, nuint flags);

    [LibraryImport(Library, EntryPoint = "process_vm_writev", SetLastError = true)]
    public static partial nint WriteProcess(
        int process, void* local, nuint localCount, void* remote, nuint remoteCount, nuint flags);

    [LibraryImport(Library, EntryPoint = "pwrite")]
    public static partial nint WriteAt(int descriptor, nint buffer, nuint bytes, long offset);

    [LibraryImport(Library, EntryPoint = "read", SetLastError = true)]
    public static partial nint Read(int descriptor, byte* buffer, nint bytes);

    [LibraryImport(Library, EntryPoint = "read", SetLastError = true)]
    public static partial nint Read(SafeFileHandle file, byte* buffer, nint bytes);

    [LibraryImport(Library, EntryPoint = "recvmsg", SetLastError = true)]
    public static partial nint ReceiveMessage(SafeFileHandle socket, void* message, int flags);

    [LibraryImport(Library, EntryPoint = "sched_setaffinity", SetLastError = true)]
    public static partial int SetAffinity(int thread, nuint maskBytes, ulong* mask);

    [LibraryImport(Library, EntryPoint = "sched_setscheduler")]
    public static partial int SetScheduler(int thread, int policy, ref int priority);

    [LibraryImport(Library, EntryPoint = "setpriority")]
    public static partial int SetPriority(int kind, int thread, int niceness);

    [LibraryImport(Library, EntryPoint = "setsid")]
    public static partial int CreateSession();

    [LibraryImport(Library, EntryPoint = "socketpair", SetLastError = true)]
    public static partial int SocketPair(int family, int type, int protocol, int* pair);

    [LibraryImport(Library, EntryPoint = "fstatfs", SetLastError = true)]
    public static partial int GetFileSystemStatus(SafeFileHandle file, out StatFs status);

    [LibraryImport(Library, EntryPoint = "statx", SetLastError = true)]
    public static partial int GetStatus(SafeFileHandle directory, byte[] path, int flags, uint mask, out Statx status);

    [LibraryImport(Library, EntryPoint = "statx", SetLastError = true)]
    public static partial int GetStatus(int directory, ReadOnlySpan<byte> path, int flags, uint mask, out Statx status);

    [LibraryImport(Library, EntryPoint = "sync_file_range")]
    public static partial int SyncRange(int descriptor, long offset, long length, uint flags);

    [LibraryImport(Library, EntryPoint = "syscall", SetLastError = true)]
    public static partial nint SystemCall(
        nint number, nint a, nint b = 0, nint c = 0, nint d = 0, nint e = 0, nint f = 0);

    [LibraryImport(Library, EntryPoint = "umount2", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Unmount(string target, int flags);

    [LibraryImport(Library, EntryPoint = "write", SetLastError = true)]
    public static partial nint Write(int descriptor, byte* buffer, nint bytes);

    [LibraryImport(Library, EntryPoint = "write", SetLastError = true)]
    public static partial nint Write(SafeFileHandle file, byte* buffer, nint bytes);

    [LibraryImport(Library, EntryPoint = "writev", SetLastError = true)]
    public static partial nint WriteParts(SafeFileHandle file, nint* parts, int count);

    [LibraryImport(Library, EntryPoint = "writev", SetLastError = true)]
    public static partial nint WriteParts(int file, nint* parts, int count);
}
