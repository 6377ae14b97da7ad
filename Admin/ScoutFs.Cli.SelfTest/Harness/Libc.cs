using System;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>The calls of the C library that checks make on Linux. They return -1 on failure.</summary>
internal static class Libc
{
    // Flags of open.
    public const int WriteOnly = 1;
    public const int ReadWrite = 2;
    public const int Create = 0x40;
    public const int Exclusive = 0x80;
    public const int Truncate = 0x200;
    public const int Append = 0x400;
    public const int DataSync = 0x1000;

    // Flags of renameat2.
    public const uint NoReplace = 1;
    public const uint Exchange = 2;

    /// <summary>Mode 0700.</summary>
    public const uint OwnerOnly = 0x1c0;

    // Values of errno.
    public const int NotPermitted = 1;
    public const int NoSuchAddress = 6;
    public const int WouldBlock = 11;
    public const int AccessDenied = 13;
    public const int Exists = 17;
    public const int NoDevice = 19;
    public const int NotDirectory = 20;
    public const int IsDirectory = 21;
    public const int Invalid = 22;
    public const int OutOfRange = 34;
    public const int NameTooLong = 36;
    public const int NotEmpty = 39;
    public const int Loop = 40;
    public const int NoAttribute = 61;
    public const int NotSupported = 95;

    // Not "libc": .NET would look symbols up in that library alone, bypassing LD_PRELOAD unlike any other application.
    private const string Library = "libc-in-process";
    private const int WorkingDirectory = -100;
    private const int CloseOnExec = 0x80000;

    static Libc() => NativeLibrary.SetDllImportResolver(
        typeof(Libc).Assembly, static (name, _, _) => name == Library ? NativeLibrary.GetMainProgramHandle() : 0);

    public static int Direct => IsArm ? 0x10000 : 0x4000;

    public static int OnlyDirectory => IsArm ? 0x4000 : 0x10000;

    public static int NoFollow => IsArm ? 0x8000 : 0x20000;

    private static bool IsArm => RuntimeInformation.ProcessArchitecture == Architecture.Arm64;

    /// <summary>A C string.</summary>
    public static byte[] Text(string text) => Encoding.UTF8.GetBytes(text + '\0');

    /// <summary>Opens a file; a new one gets mode 0600. The handle is invalid on failure.</summary>
    public static SafeFileHandle Open(string path, int flags) =>
        new(Open(Text(path), flags | CloseOnExec, 0x180), ownsHandle: true);

    public static int Rename(string from, string to, uint flags) =>
        Rename(WorkingDirectory, Text(from), WorkingDirectory, Text(to), flags);

    /// <summary>The status of a path, without following a link. Fails the check on error.</summary>
    public static LinuxStatus StatusOf(string path)
    {
        const int NoFollowLink = 0x100;
        const uint BasicFields = 0x7ff;
        byte[] status = new byte[256];
        Expect.Succeeds(GetStatus(WorkingDirectory, Text(path), NoFollowLink, BasicFields, status), $"stat of {path}");
        return new LinuxStatus(
            Links: BitConverter.ToInt32(status, 16),
            Owner: (BitConverter.ToUInt32(status, 20), BitConverter.ToUInt32(status, 24)),
            Mode: BitConverter.ToUInt16(status, 28),
            Inode: BitConverter.ToUInt64(status, 32),
            SizeBytes: BitConverter.ToInt64(status, 40),
            AllocatedBytes: BitConverter.ToInt64(status, 48) * 512);
    }

    [DllImport(Library, EntryPoint = "fsync", SetLastError = true)]
    public static extern int Sync(SafeFileHandle file);

    [DllImport(Library, EntryPoint = "rename", SetLastError = true)]
    public static extern int Rename(byte[] from, byte[] to);

    [DllImport(Library, EntryPoint = "link", SetLastError = true)]
    public static extern int Link(byte[] existing, byte[] name);

    [DllImport(Library, EntryPoint = "unlink", SetLastError = true)]
    public static extern int Unlink(byte[] path);

    [DllImport(Library, EntryPoint = "mkdir", SetLastError = true)]
    public static extern int MakeDirectory(byte[] path, uint mode);

    [DllImport(Library, EntryPoint = "rmdir", SetLastError = true)]
    public static extern int RemoveDirectory(byte[] path);

    [DllImport(Library, EntryPoint = "mkfifo", SetLastError = true)]
    public static extern int MakeFifo(byte[] path, uint mode);

    [DllImport(Library, EntryPoint = "chmod", SetLastError = true)]
    public static extern int ChangeMode(byte[] path, uint mode);

    [DllImport(Library, EntryPoint = "lchown", SetLastError = true)]
    public static extern int ChangeOwner(byte[] path, uint user, uint group);

    [DllImport(Library, EntryPoint = "fallocate", SetLastError = true)]
    public static extern int Allocate(SafeFileHandle file, int mode, long offset, long length);

    [DllImport(Library, EntryPoint = "lseek", SetLastError = true)]
    public static extern long Seek(SafeFileHandle file, long offset, int whence);

    [DllImport(Library, EntryPoint = "flock", SetLastError = true)]
    public static extern int LockWhole(SafeFileHandle file, int operation);

    [DllImport(Library, EntryPoint = "fcntl", SetLastError = true)]
    public static extern int Control(SafeFileHandle file, int command, byte[] argument);

    [DllImport(Library, EntryPoint = "lsetxattr", SetLastError = true)]
    public static extern int SetXattr(byte[] path, byte[] name, byte[] value, nint size, int flags);

    [DllImport(Library, EntryPoint = "lgetxattr", SetLastError = true)]
    public static extern nint GetXattr(byte[] path, byte[] name, byte[] value, nint size);

    [DllImport(Library, EntryPoint = "llistxattr", SetLastError = true)]
    public static extern nint ListXattrs(byte[] path, byte[] names, nint size);

    [DllImport(Library, EntryPoint = "lremovexattr", SetLastError = true)]
    public static extern int RemoveXattr(byte[] path, byte[] name);

    [DllImport(Library, EntryPoint = "memfd_create", SetLastError = true)]
    public static extern int CreateMemoryFile(byte[] name, uint flags);

    [DllImport(Library, EntryPoint = "pread", SetLastError = true)]
    public static extern nint ReadAt(SafeFileHandle file, nint buffer, nint count, long offset);

    [DllImport(Library, EntryPoint = "pwrite", SetLastError = true)]
    public static extern nint WriteAt(SafeFileHandle file, nint buffer, nint count, long offset);

    [DllImport(Library, EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags, uint mode);

    [DllImport(Library, EntryPoint = "renameat2", SetLastError = true)]
    private static extern int Rename(int fromDirectory, byte[] from, int toDirectory, byte[] to, uint flags);

    [DllImport(Library, EntryPoint = "statx", SetLastError = true)]
    private static extern int GetStatus(int directory, byte[] path, int flags, uint mask, byte[] status);
}

/// <summary>The fields of statx that checks compare.</summary>
internal readonly record struct LinuxStatus(
    int Links, (uint User, uint Group) Owner, int Mode, ulong Inode, long SizeBytes, long AllocatedBytes);
