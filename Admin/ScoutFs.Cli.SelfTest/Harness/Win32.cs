using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>The calls of kernel32 that checks make on Windows.</summary>
internal static class Win32
{
    // Access rights.
    public const uint ReadData = 1;
    public const uint WriteData = 2;
    public const uint AppendData = 4;
    public const uint ReadAttributes = 0x80;
    public const uint Delete = 0x10000;
    public const uint MaximumAllowed = 0x2000000;
    public const uint Read = 0x80000000;
    public const uint Write = 0x40000000;
    public const uint ReadWrite = Read | Write;
    public const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    // Flags of CreateFile and MoveFileEx.
    public const uint WriteThrough = 0x80000000;
    public const uint Overlapped = 0x40000000;
    public const uint NoBuffering = 0x20000000;
    public const uint DeleteOnClose = 0x4000000;
    public const uint BackupSemantics = 0x2000000;
    public const uint NoRecall = 0x100000;
    public const uint ReplaceExisting = 1;

    /// <summary>Opens a file, a directory or a link, but never the target of a link.</summary>
    public const uint OpenItself = BackupSemantics | 0x200000;

    // Error codes.
    public const int InvalidFunction = 1;
    public const int AccessDenied = 5;
    public const int SharingViolation = 32;
    public const int LockViolation = 33;
    public const int NotSupported = 50;
    public const int FileExists = 80;
    public const int InvalidParameter = 87;
    public const int DiskFull = 112;
    public const int InvalidName = 123;
    public const int NotEmpty = 145;
    public const int AlreadyExists = 183;
    public const int NameTooLong = 206;
    public const int DeletePending = 303;
    public const int UserMappedFile = 1224;
    public const int PrivilegeNotHeld = 1314;
    public const int FileOffline = 4350;

    private const string Library = "kernel32.dll";

    // FILE_INFO_BY_HANDLE_CLASS.
    private const int StandardClass = 1;
    private const int DispositionClass = 4;
    private const int AllocationClass = 5;
    private const int ExtendedDispositionClass = 21;
    private const int ExtendedRenameClass = 22;

    /// <summary>Whether the last call failed because Windows or the filesystem does not implement it.</summary>
    public static bool WasUnsupported => Expect.LastErrorIs(InvalidFunction, NotSupported, InvalidParameter);

    /// <summary>The form of an absolute path that Win32 neither normalizes nor limits to MAX_PATH.</summary>
    public static string Extended(string path) => path switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] => @"\\?\" + path[4..],
        ['\\', '\\', ..] => @"\\?\UNC\" + path[2..],
        _ => @"\\?\" + path,
    };

    /// <summary>The NT form of an absolute path.</summary>
    public static string NtPath(string path) => @"\??\" + Extended(path)[4..];

    /// <summary>Calls CreateFile. The handle is invalid on failure.</summary>
    /// <remarks>The values of <see cref="FileMode"/> up to Truncate are those of Win32.</remarks>
    public static SafeFileHandle Open(
        string path, uint access, FileShare share = ShareAll, FileMode mode = FileMode.Open, uint flags = 0) =>
        CreateFile(path, access, share, 0, mode, flags, 0);

    /// <summary>FILE_STANDARD_INFO. Fails the check on error.</summary>
    public static (long AllocatedBytes, long SizeBytes) StandardOf(SafeFileHandle file)
    {
        byte[] bytes = new byte[24];
        Expect.Succeeds(GetInformation(file, StandardClass, bytes, bytes.Length), "query of FileStandardInfo");
        return (BitConverter.ToInt64(bytes, 0), BitConverter.ToInt64(bytes, 8));
    }

    public static bool SetAllocation(SafeFileHandle file, long bytes) =>
        Set(file, AllocationClass, BitConverter.GetBytes(bytes));

    /// <summary>Sets or clears the classic delete disposition: the name stays until the last handle closes.</summary>
    public static bool SetDeletePending(SafeFileHandle file, bool isPending) =>
        Set(file, DispositionClass, BitConverter.GetBytes(isPending));

    /// <summary>Deletes with POSIX semantics, or skips the check where Windows has none.</summary>
    public static void PosixDelete(string path)
    {
        const int DeleteWithPosixSemantics = 3;
        using var file = Expect.Opened(Open(path, Delete), "open for DELETE");
        byte[] request = BitConverter.GetBytes(DeleteWithPosixSemantics);
        SetWithPosixSemantics(file, ExtendedDispositionClass, request, "delete");
    }

    /// <summary>Replaces a file with POSIX semantics, or skips the check where Windows has none.</summary>
    public static void PosixRename(string from, string to)
    {
        const int ReplaceWithPosixSemantics = 3;
        using var file = Expect.Opened(Open(from, Delete), "open for DELETE");
        byte[] name = Encoding.Unicode.GetBytes(to);
        byte[] request =
        [
            .. BitConverter.GetBytes(ReplaceWithPosixSemantics), .. new byte[12],
            .. BitConverter.GetBytes(name.Length), .. name, .. new byte[4],
        ];
        SetWithPosixSemantics(file, ExtendedRenameClass, request, "rename");
    }

    /// <summary>Sends a control code that returns nothing.</summary>
    public static bool Control(SafeFileHandle file, uint code, byte[] input, nint overlapped = 0) =>
        DeviceIoControl(file, code, input, input.Length, null, 0, out _, overlapped);

    /// <summary>Sends FSCTL_SET_SPARSE.</summary>
    public static bool SetSparse(SafeFileHandle file) => Control(file, 0x900c4, [1]);

    /// <summary>Locks a byte range without waiting.</summary>
    public static bool TryLock(SafeFileHandle file, int offset, int length, bool isExclusive)
    {
        nint[] overlapped = [0, 0, offset, 0];
        return LockFile(file, isExclusive ? 3 : 1, 0, length, 0, overlapped);
    }

    /// <summary>The root directory of the volume that holds a path. Fails the check on error.</summary>
    public static string VolumeRootOf(string path)
    {
        char[] root = new char[path.Length + 260];
        Expect.Succeeds(GetVolumePathName(path, root, root.Length), "GetVolumePathName");
        return new string(root, 0, Array.IndexOf(root, '\0'));
    }

    /// <summary>The path of an open file, without its volume. Fails the check on error.</summary>
    public static string FinalPathOf(SafeFileHandle file)
    {
        const int WithoutVolume = 4;
        char[] path = new char[short.MaxValue + 1];
        int length = GetFinalPath(file, path, path.Length, WithoutVolume);
        Expect.Succeeds(length > 0, "GetFinalPathNameByHandle");
        return new string(path, 0, length);
    }

    [DllImport(Library, EntryPoint = "FlushFileBuffers", SetLastError = true)]
    public static extern bool FlushFileBuffers(SafeFileHandle file);

    [DllImport(Library, EntryPoint = "ReadFile", SetLastError = true)]
    public static extern bool ReadFile(SafeFileHandle file, byte[] buffer, int size, out int done, nint overlapped);

    [DllImport(Library, EntryPoint = "ReadFile", SetLastError = true)]
    public static extern bool ReadFile(SafeFileHandle file, ref byte pinned, int size, nint done, nint overlapped);

    [DllImport(Library, EntryPoint = "WriteFile", SetLastError = true)]
    public static extern bool WriteFile(SafeFileHandle file, byte[] buffer, int size, out int done, nint overlapped);

    [DllImport(Library, EntryPoint = "SetFilePointerEx", SetLastError = true)]
    public static extern bool SetFilePointer(SafeFileHandle file, long offset, out long position, SeekOrigin origin);

    [DllImport(Library, EntryPoint = "SetEndOfFile", SetLastError = true)]
    public static extern bool SetEndOfFile(SafeFileHandle file);

    [DllImport(Library, EntryPoint = "MoveFileExW", CharSet = CharSet.Unicode, SetLastError = true)]
    public static extern bool MoveFile(string from, string to, uint flags);

    [DllImport(Library, EntryPoint = "DeleteFileW", CharSet = CharSet.Unicode, SetLastError = true)]
    public static extern bool DeleteFile(string path);

    [DllImport(Library, EntryPoint = "CreateDirectoryW", CharSet = CharSet.Unicode, SetLastError = true)]
    public static extern bool CreateDirectory(string path, nint security);

    [DllImport(Library, EntryPoint = "RemoveDirectoryW", CharSet = CharSet.Unicode, SetLastError = true)]
    public static extern bool RemoveDirectory(string path);

    [DllImport(Library, EntryPoint = "CreateHardLinkW", CharSet = CharSet.Unicode, SetLastError = true)]
    public static extern bool CreateHardLink(string name, string existing, nint security);

    [DllImport(Library, EntryPoint = "SetFileAttributesW", CharSet = CharSet.Unicode, SetLastError = true)]
    public static extern bool SetFileAttributes(string path, FileAttributes attributes);

    [DllImport(Library, EntryPoint = "SetFileTime", SetLastError = true)]
    public static extern bool SetFileTime(SafeFileHandle file, nint creation, nint access, in long write);

    [DllImport(Library, EntryPoint = "GetDiskFreeSpaceExW", CharSet = CharSet.Unicode, SetLastError = true)]
    public static extern bool GetDiskFreeSpace(string path, out long available, out long total, out long free);

    [DllImport(Library, EntryPoint = "GetVolumeInformationByHandleW", SetLastError = true)]
    public static extern bool GetVolumeInformation(
        SafeFileHandle file,
        nint label,
        int labelLength,
        nint serial,
        nint longestName,
        out uint flags,
        nint name,
        int nameLength);

    [DllImport(Library, EntryPoint = "GetFileInformationByHandleEx", SetLastError = true)]
    public static extern bool GetInformation(SafeFileHandle file, int informationClass, byte[] buffer, int size);

    [DllImport(Library, EntryPoint = "UnlockFile", SetLastError = true)]
    public static extern bool UnlockFile(SafeFileHandle file, int offset, int offsetHigh, int length, int lengthHigh);

    [DllImport(Library, EntryPoint = "ReadDirectoryChangesW", SetLastError = true)]
    public static extern bool ReadDirectoryChanges(
        SafeFileHandle directory,
        nint buffer,
        int size,
        bool watchesTree,
        NotifyFilters filter,
        nint returned,
        nint overlapped,
        nint completion);

    [DllImport(Library, EntryPoint = "GetOverlappedResult", SetLastError = true)]
    public static extern bool GetOverlappedResult(SafeFileHandle file, nint overlapped, out int count, bool waits);

    [DllImport(Library, EntryPoint = "CancelIoEx", SetLastError = true)]
    public static extern bool CancelIo(SafeFileHandle file, nint overlapped);

    private static bool Set(SafeFileHandle file, int informationClass, byte[] buffer) =>
        SetInformation(file, informationClass, buffer, buffer.Length);

    private static void SetWithPosixSemantics(SafeFileHandle file, int informationClass, byte[] buffer, string what)
    {
        bool isDone = Set(file, informationClass, buffer);
        if (!isDone && WasUnsupported)
            throw CheckStoppedException.Skip($"this Windows or this drive has no POSIX {what}: {Expect.LastError()}");
        Expect.Succeeds(isDone, $"POSIX {what}");
    }

    [DllImport(Library, EntryPoint = "CreateFileW", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern SafeFileHandle CreateFile(
        string path, uint access, FileShare share, nint security, FileMode mode, uint flags, nint template);

    [DllImport(Library, EntryPoint = "SetFileInformationByHandle", SetLastError = true)]
    private static extern bool SetInformation(SafeFileHandle file, int informationClass, byte[] buffer, int size);

    [DllImport(Library, EntryPoint = "DeviceIoControl", SetLastError = true)]
    private static extern bool DeviceIoControl(
        SafeFileHandle file,
        uint code,
        byte[] input,
        int inputSize,
        byte[]? output,
        int outputSize,
        out int returned,
        nint overlapped);

    [DllImport(Library, EntryPoint = "LockFileEx", SetLastError = true)]
    private static extern bool LockFile(
        SafeFileHandle file, int flags, int reserved, int length, int lengthHigh, nint[] overlapped);

    [DllImport(Library, EntryPoint = "GetFinalPathNameByHandleW", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern int GetFinalPath(SafeFileHandle file, [Out] char[] path, int length, int flags);

    [DllImport(Library, EntryPoint = "GetVolumePathNameW", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern bool GetVolumePathName(string path, [Out] char[] root, int length);
}
