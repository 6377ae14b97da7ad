using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;

namespace ScoutFs.Devices;

/// <summary>Linux system calls that .NET does not expose.</summary>
/// <remarks>
/// Structures and numbers are those of the kernel's ABI. Error numbers are the same on all architectures .NET runs on.
/// </remarks>
internal static unsafe partial class LinuxNative
{
    public const int Eperm = 1;
    public const int Enoent = 2;
    public const int Eintr = 4;
    public const int Enxio = 6;
    public const int Ewouldblock = 11;
    public const int Eacces = 13;
    public const int Ebusy = 16;
    public const int Enodev = 19;
    public const int Enotdir = 20;
    public const int Einval = 22;
    public const int Enotty = 25;
    public const int Etxtbsy = 26;
    public const int Erofs = 30;
    public const int Enosys = 38;
    public const int Ebade = 52;
    public const int Eopnotsupp = 95;
    public const int Enomedium = 123;

    public const int OpenReadOnly = 0;
    public const int OpenReadWrite = 2;
    public const int OpenExclusive = 0x80;
    public const int OpenWriteThrough = 0x1000;
    public const int OpenCloseOnExec = 0x80000;

    public const int LockSharedNow = 1 | 4; // LOCK_SH | LOCK_NB
    public const int LockExclusiveNow = 2 | 4; // LOCK_EX | LOCK_NB

    public const int SeekEnd = 2;
    public const int SeekData = 3;
    public const int SeekHole = 4;

    public const uint GetSectorBytes = 0x1268; // BLKSSZGET
    public const uint GetSizeBytes = 0x80081272; // BLKGETSIZE64

    private const uint DiscardBytes = 0x1277; // BLKDISCARD
    private const int PunchHole = 1 | 2; // FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE

    private const int CurrentFolder = -100; // AT_FDCWD
    private const int EmptyPath = 0x1000; // AT_EMPTY_PATH
    private const uint BirthTimeField = 0x800; // STATX_BTIME
    private const uint StatusFields = 0x7ff | 0x2000 | BirthTimeField; // STATX_BASIC_STATS | STATX_DIOALIGN

    /// <summary>statx(2) on a path, following symlinks. Returns false and sets errno on failure.</summary>
    public static bool TryGetStatus(string path, out FileStatus status) =>
        TryGetStatus(CurrentFolder, path, 0, out status);

    /// <summary>statx(2) on a handle. Returns false and sets errno on failure.</summary>
    public static bool TryGetStatus(SafeFileHandle handle, out FileStatus status) =>
        TryGetStatus(FileDescriptor(handle), "", EmptyPath, out status);

    /// <summary>Opens a path. Returns an invalid handle and sets errno on failure.</summary>
    public static SafeFileHandle Open(string path, int flags) =>
        new(Libc.Open(ToCString(path), flags), ownsHandle: true);

    /// <summary>Duplicates a file descriptor of a process, with close-on-exec. Returns an invalid handle on failure.
    /// </summary>
    public static SafeFileHandle Duplicate(int processId, int descriptor)
    {
        // The same on all architectures, since Linux 5.6.
        const int PidfdOpen = 434;
        const int PidfdGetfd = 438;
        using var process = new SafeFileHandle(Libc.SystemCall(PidfdOpen, processId), ownsHandle: true);
        return new(
            process.IsInvalid ? -1 : Libc.SystemCall(PidfdGetfd, FileDescriptor(process), descriptor),
            ownsHandle: true);
    }

    /// <summary>flock(2). The lock is released when the handle is closed.</summary>
    public static bool TryLock(SafeFileHandle handle, int operation) => Libc.Lock(handle, operation) == 0;

    /// <summary>fdatasync(2). Returns false and sets errno on failure.</summary>
    public static bool TryFlush(SafeFileHandle handle)
    {
        while (Libc.SyncContents(handle) != 0)
        {
            if (Marshal.GetLastPInvokeError() != Eintr)
                return false;
        }

        return true;
    }

    /// <summary>Punches a hole in a file, or discards a range of a block device. Returns false and sets errno on
    /// failure.</summary>
    public static bool TryDiscard(SafeFileHandle handle, bool isFile, long offsetBytes, long byteCount)
    {
        long* range = stackalloc long[] { offsetBytes, byteCount };
        while ((isFile
            ? Libc.Allocate(handle, PunchHole, offsetBytes, byteCount)
            : Libc.Control(handle, DiscardBytes, range)) != 0)
        {
            if (Marshal.GetLastPInvokeError() != Eintr)
                return false;
        }

        return true;
    }

    /// <summary>lseek(2). Returns a negative value and sets errno on failure.</summary>
    public static long Seek(SafeFileHandle handle, long offsetBytes, int whence) =>
        Libc.Seek(handle, offsetBytes, whence);

    /// <summary>Issues a block device ioctl that returns a number. Returns false and sets errno on failure.</summary>
    public static bool TryControl(SafeFileHandle handle, uint request, out long value)
    {
        // Some requests return an int and some a 64-bit value. On s390x, the only big-endian architecture that .NET
        // supports on Linux, an int lands in the upper half of the zeroed long.
        long answer = 0;
        int result = Libc.Control(handle, request, &answer);
        value = BitConverter.IsLittleEndian || request == GetSizeBytes ? answer : answer >> 32;
        return result == 0;
    }

    /// <summary>io_setup(2). Returns false if AIO is unavailable or its limit is reached.</summary>
    public static bool TrySetUpBatch(uint transferCount, ref nuint context)
    {
        if (BatchCalls.SetUp < 0)
            return false;
        fixed (nuint* place = &context)
            return Libc.SystemCall(BatchCalls.SetUp, (nint)transferCount, (nint)place, 0, 0, 0) == 0;
    }

    /// <summary>io_destroy(2).</summary>
    public static void TearDownBatch(nuint context) => Libc.SystemCall(BatchCalls.TearDown, (nint)context, 0, 0, 0, 0);

    /// <summary>io_submit(2).</summary>
    /// <returns>The number of requests submitted; zero or negative if none was (see errno).</returns>
    public static int SubmitBatch(nuint context, int count, void** controls)
    {
        while (true)
        {
            int begun = (int)Libc.SystemCall(BatchCalls.Submit, (nint)context, count, (nint)controls, 0, 0);
            if (begun >= 0 || Marshal.GetLastPInvokeError() != Eintr)
                return begun;
        }
    }

    /// <summary>io_getevents(2): waits for at least one request.</summary>
    /// <returns>The number of completed requests.</returns>
    public static int AwaitBatch(nuint context, int max, void* events)
    {
        while (true)
        {
            int ended = (int)Libc.SystemCall(BatchCalls.Await, (nint)context, 1, max, (nint)events, 0);
            if (ended > 0)
                return ended;
            int error = Marshal.GetLastPInvokeError();
            if (ended < 0 && error != Eintr)
                throw new InvalidOperationException($"io_getevents failed with errno {error}.");
        }
    }

    private static bool TryGetStatus(int folder, string path, int flags, out FileStatus status)
    {
        int result = Libc.GetStatus(folder, ToCString(path), flags, StatusFields, out var fields);
        status = new FileStatus(fields);
        return result == 0;
    }

    // Restores path bytes that are not valid UTF-8, which NameText represents as lone surrogates.
    private static byte[] ToCString(string path) =>
        NameText.TryEncode(path, out byte[] bytes) ? [.. bytes, 0] : Libc.ToCString(path);

    private static int FileDescriptor(SafeFileHandle handle) => (int)handle.DangerousGetHandle();

    // The numbers of io_setup, io_destroy, io_submit and io_getevents; negative: not known for this architecture.
    private static (nint SetUp, nint TearDown, nint Submit, nint Await) BatchCalls =>
        RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => (206, 207, 209, 208),
            Architecture.Arm64 or Architecture.RiscV64 or Architecture.LoongArch64 => (0, 1, 2, 4),
            _ => (-1, -1, -1, -1),
        };

    /// <summary>The result of statx for a device or an image file.</summary>
    public readonly struct FileStatus(Statx fields)
    {
        private const ushort TypeMask = 0xf000;

        /// <summary>S_IFREG.</summary>
        public bool IsFile => (fields.Mode & TypeMask) == 0x8000;

        /// <summary>S_IFBLK.</summary>
        public bool IsBlockDevice => (fields.Mode & TypeMask) == 0x6000;

        /// <summary>The file type, for messages.</summary>
        public string KindText => (fields.Mode & TypeMask) switch
        {
            0x4000 => "a directory",
            0x2000 => "a character device",
            0x1000 => "a named pipe",
            0xc000 => "a socket",
            _ => "neither a block device nor a file",
        };

        /// <summary>Inode number on its filesystem.</summary>
        public ulong Ino => fields.Ino;

        /// <summary>Number of hard links.</summary>
        public uint LinkCount => fields.Nlink;

        /// <summary>Size of a file.</summary>
        public long SizeBytes => (long)fields.Size;

        /// <summary>Number of the block device itself, as sysfs names it: "8:16".</summary>
        public string OwnNumber => $"{fields.OwnMajor}:{fields.OwnMinor}";

        /// <summary>Birth time as text; null if the filesystem does not report it.</summary>
        public string? BirthTime =>
            (fields.Mask & BirthTimeField) == 0 ? null : $"{fields.Btime.Seconds:x}.{fields.Btime.Nanoseconds:x}";

        /// <summary>Number of the device that holds the file, as sysfs names it.</summary>
        public string FsNumber => $"{fields.FsMajor}:{fields.FsMinor}";

        /// <summary>Number of the device that holds the file, as /proc/locks writes it: "08:10".</summary>
        public string FsNumberHex => $"{fields.FsMajor:x2}:{fields.FsMinor:x2}";

        /// <summary>Alignment required for direct I/O on this file; 0 if the kernel does not report it.</summary>
        public long DirectAlignmentBytes => fields.DirectOffsetAlignment;
    }
}
