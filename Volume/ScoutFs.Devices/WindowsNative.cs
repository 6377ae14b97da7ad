using System;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Devices;

/// <summary>Windows API calls that .NET does not expose.</summary>
[SupportedOSPlatform("windows")]
internal static unsafe partial class WindowsNative
{
    public const int ErrorFileNotFound = 2;
    public const int ErrorPathNotFound = 3;
    public const int ErrorAccessDenied = 5;
    public const int ErrorInvalidDrive = 15;
    public const int ErrorWriteProtect = 19;
    public const int ErrorNotReady = 21;
    public const int ErrorSharingViolation = 32;
    public const int ErrorLockViolation = 33;
    public const int ErrorBadNetPath = 53;
    public const int ErrorBadNetName = 67;
    public const int ErrorInvalidName = 123;
    public const int ErrorBusy = 170;
    public const int ErrorMoreData = 234;
    public const int ErrorNoSuchDevice = 433;
    public const int ErrorNotConnected = 1167;
    public const int ErrorPrivilegeNotHeld = 1314;

    public const uint GenericRead = 0x80000000;
    public const uint GenericWrite = 0x40000000;
    public const uint ShareRead = 1;
    public const uint ShareReadWrite = 1 | 2;
    public const uint OpenExisting = 3;
    public const uint FlagWriteThrough = 0x80000000;
    public const uint FlagOverlapped = 0x40000000;
    public const uint FlagNoBuffering = 0x20000000;

    public const uint DiskGetLength = 0x7405c; // IOCTL_DISK_GET_LENGTH_INFO
    public const uint StorageQueryProperty = 0x2d1400; // IOCTL_STORAGE_QUERY_PROPERTY
    public const uint QueryAllocatedRanges = 0x940cf; // FSCTL_QUERY_ALLOCATED_RANGES
    public const uint SetZeroData = 0x980c8; // FSCTL_SET_ZERO_DATA
    private const uint SetSparseCode = 0x900c4; // FSCTL_SET_SPARSE

    private const int ErrorIoPending = 997;
    private const uint FileTypeDisk = 1;

    /// <summary>Opens a path. Returns an invalid handle and sets the last error on failure.</summary>
    public static SafeFileHandle Open(string path, uint access, uint share, uint flags) =>
        Kernel32.CreateFile(path, access, share, 0, OpenExisting, flags, 0);

    /// <summary>True for disks, volumes and files; false for consoles, pipes, serial ports.</summary>
    public static bool IsDisk(SafeFileHandle handle) => GetFileType(handle) == FileTypeDisk;

    /// <summary>Gets the size of a file; false for a handle without one, such as a disk.</summary>
    public static bool TryGetFileSize(SafeFileHandle handle, out long sizeBytes) =>
        GetFileSize(handle, out sizeBytes);

    /// <summary>Returns FILE_ID_INFO, the volume's serial number and the file ID, in hex; null on failure.</summary>
    public static string? ReadFileId(SafeFileHandle handle)
    {
        const int FileIdInfo = 18;
        Span<byte> id = stackalloc byte[24];
        return GetFileInformation(handle, FileIdInfo, id, id.Length) ? Convert.ToHexString(id) : null;
    }

    /// <summary>Returns the path of a file below its volume's GUID; null if it has none, as on a share.</summary>
    public static string? ReadGuidPath(SafeFileHandle handle)
    {
        const int VolumeNameGuid = 1, MaxChars = 1 << 15;
        fixed (char* path = new char[MaxChars])
            return GetFinalPath(handle, path, MaxChars, VolumeNameGuid) is > 0 and < MaxChars ? new string(path) : null;
    }

    /// <summary>Marks a file as sparse. Filesystems without sparse files write zeros instead.</summary>
    public static void SetSparse(SafeFileHandle handle) =>
        _ = TryControl(handle, SetSparseCode, [], [], out _);

    /// <summary>Calls DeviceIoControl and waits for the result.</summary>
    /// <param name="handle">Overlapped or not.</param>
    /// <param name="code">Control code.</param>
    /// <param name="input">Input buffer.</param>
    /// <param name="output">Output buffer.</param>
    /// <param name="outputBytes">Bytes returned.</param>
    /// <returns>False on failure; the last error is then set.</returns>
    public static bool TryControl(
        SafeFileHandle handle, uint code, ReadOnlySpan<byte> input, Span<byte> output, out int outputBytes)
    {
        using var done = new ManualResetEvent(initialState: false);

        // Setting the low bit of the event handle suppresses the completion packet, which the thread pool does not
        // expect.
        var overlapped = new NativeOverlapped { EventHandle = done.SafeWaitHandle.DangerousGetHandle() | 1 };
        fixed (byte* inputAt = input, outputAt = output)
        {
            if (Kernel32.DeviceIoControl(
                    handle, code, inputAt, input.Length, outputAt, output.Length, out outputBytes, &overlapped))
                return true;
            return Marshal.GetLastPInvokeError() == ErrorIoPending
                && GetOverlappedResult(handle, &overlapped, out outputBytes, wait: true);
        }
    }

    [LibraryImport("kernel32.dll", EntryPoint = "GetFileInformationByHandleEx")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetFileInformation(SafeFileHandle handle, int kind, Span<byte> buffer, int sizeBytes);

    [LibraryImport("kernel32.dll", EntryPoint = "GetFinalPathNameByHandleW")]
    private static partial int GetFinalPath(SafeFileHandle handle, char* path, int maxChars, int flags);

    [LibraryImport("kernel32.dll", EntryPoint = "GetFileSizeEx", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetFileSize(SafeFileHandle handle, out long sizeBytes);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial uint GetFileType(SafeFileHandle handle);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetOverlappedResult(
        SafeFileHandle handle,
        NativeOverlapped* overlapped,
        out int transferredBytes,
        [MarshalAs(UnmanagedType.Bool)] bool wait);
}
