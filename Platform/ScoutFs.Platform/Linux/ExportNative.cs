using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Platform.Linux;

/// <summary>C library calls that .NET lacks: they take names as bytes, relative to open directories.</summary>
/// <remarks>Every call returns -1 on failure, with errno in <see cref="Marshal.GetLastPInvokeError"/>.</remarks>
public static class ExportNative
{
    /// <summary>O_WRONLY.</summary>
    public const int OpenWriteOnly = 1;

    /// <summary>O_CREAT.</summary>
    public const int OpenCreate = 0x40;

    /// <summary>O_EXCL.</summary>
    public const int OpenExclusive = 0x80;

    /// <summary>O_CLOEXEC.</summary>
    public const int OpenCloseOnExec = 0x80000;

    /// <summary>AT_FDCWD.</summary>
    public const int AtWorkingDirectory = -100;

    /// <summary>AT_SYMLINK_NOFOLLOW.</summary>
    public const int AtNoFollow = 0x100;

    /// <summary>EPERM.</summary>
    public const int ErrorNotPermitted = 1;

    /// <summary>EIO.</summary>
    public const int ErrorIo = 5;

    /// <summary>E2BIG, also returned for an oversized xattr value.</summary>
    public const int ErrorTooBig = 7;

    /// <summary>EEXIST.</summary>
    public const int ErrorExists = 17;

    /// <summary>ENOSPC.</summary>
    public const int ErrorNoSpace = 28;

    /// <summary>EROFS.</summary>
    public const int ErrorReadOnly = 30;

    /// <summary>EDQUOT.</summary>
    public const int ErrorQuota = 122;

    private const string Library = "libc";

    /// <summary>O_DIRECTORY, which differs between x86 and Arm.</summary>
    public static int OpenDirectory { get; } = IsArm ? 0x4000 : 0x10000;

    /// <summary>O_NOFOLLOW.</summary>
    public static int OpenNoFollow { get; } = IsArm ? 0x8000 : 0x20000;

    private static bool IsArm => RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm;

    /// <summary>Creates a directory.</summary>
    [DllImport(Library, EntryPoint = "mkdirat", SetLastError = true)]
    public static extern int MakeDirectoryAt(SafeFileHandle directory, byte[] name, uint mode);

    /// <summary>Creates a FIFO, socket or device node.</summary>
    [DllImport(Library, EntryPoint = "mknodat", SetLastError = true)]
    public static extern int MakeNodeAt(SafeFileHandle directory, byte[] name, uint mode, ulong device);

    /// <summary>Creates a symbolic link.</summary>
    [DllImport(Library, EntryPoint = "symlinkat", SetLastError = true)]
    public static extern int MakeSymlinkAt(byte[] target, SafeFileHandle directory, byte[] name);

    /// <summary>Creates a hard link.</summary>
    [DllImport(Library, EntryPoint = "linkat", SetLastError = true)]
    public static extern int LinkAt(
        SafeFileHandle oldDirectory, byte[] oldPath, SafeFileHandle directory, byte[] name, int flags);

    /// <summary>Removes a directory entry.</summary>
    [DllImport(Library, EntryPoint = "unlinkat", SetLastError = true)]
    public static extern int UnlinkAt(SafeFileHandle directory, byte[] name, int flags);

    /// <summary>Sets the mode of an open file.</summary>
    [DllImport(Library, EntryPoint = "fchmod", SetLastError = true)]
    public static extern int ChangeMode(SafeFileHandle node, uint mode);

    /// <summary>Sets the mode by name. Follows symlinks, so it must not be used on them.</summary>
    [DllImport(Library, EntryPoint = "fchmodat", SetLastError = true)]
    public static extern int ChangeModeAt(SafeFileHandle directory, byte[] name, uint mode, int flags);

    /// <summary>Sets the owner of an open file.</summary>
    [DllImport(Library, EntryPoint = "fchown", SetLastError = true)]
    public static extern int ChangeOwner(SafeFileHandle node, uint uid, uint gid);

    /// <summary>Sets the owner by name.</summary>
    [DllImport(Library, EntryPoint = "fchownat", SetLastError = true)]
    public static extern int ChangeOwnerAt(SafeFileHandle directory, byte[] name, uint uid, uint gid, int flags);

    /// <summary>Sets atime and mtime of an open file.</summary>
    [DllImport(Library, EntryPoint = "futimens", SetLastError = true)]
    public static extern int SetTimes(SafeFileHandle node, NativeTime[] times);

    /// <summary>Sets atime and mtime by name.</summary>
    [DllImport(Library, EntryPoint = "utimensat", SetLastError = true)]
    public static extern int SetTimesAt(SafeFileHandle directory, byte[] name, NativeTime[] times, int flags);

    /// <summary>Sets an extended attribute of an open file.</summary>
    [DllImport(Library, EntryPoint = "fsetxattr", SetLastError = true)]
    public static extern int SetXattr(SafeFileHandle node, byte[] name, byte[] value, nuint size, int flags);

    /// <summary>Sets an extended attribute of a path, not following a link.</summary>
    [DllImport(Library, EntryPoint = "lsetxattr", SetLastError = true)]
    public static extern int SetLinkXattr(byte[] path, byte[] name, byte[] value, nuint size, int flags);

    /// <summary>The 64-bit struct timespec.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct NativeTime
    {
        /// <summary>Seconds since 1970.</summary>
        public long Seconds;

        /// <summary>Nanoseconds, 0..999 999 999.</summary>
        public long Nanoseconds;
    }
}
