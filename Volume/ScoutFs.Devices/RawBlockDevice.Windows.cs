using System;
using System.Buffers.Binary;
using System.IO;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <content>Opening on Windows.</content>
public sealed partial class RawBlockDevice
{
    private const int MaxShortPath = 248;

    private bool _isCacheChecked;
    private string? _cacheWarning;

    [SupportedOSPlatform("windows")]
    private static DeviceOpenResult OpenOnWindows(string name, DeviceOpenOptions options)
    {
        var gate = new WindowsDiskGuard(new WindowsDisks());
        if (gate.Find(name, out string path) is { } notFound)
            return notFound;
        bool isDevicePath = WindowsPaths.IsDevice(path);
        if (!isDevicePath && Directory.Exists(path))
        {
            string volume = path.Length is 2 or 3 && path[1] == ':' ? $@" (the volume itself is \\.\{path[..2]})" : "";
            return DeviceOpenResult.Failed(
                FsError.Unsupported,
                $@"{path} is a directory. Specify a disk (\\.\PhysicalDrive1), a volume or an image file{volume}.");
        }

        if (isDevicePath && gate.Check(name, path, options) is { } refusal)
            return refusal;
        var handle = WindowsDiskGuard.IsDisk(path)
            ? OpenDisk(path, options)
            : OpenHandleOnWindows(
                isDevicePath ? path : LongPath(path), options, options.Exclusive ? 0 : WindowsNative.ShareReadWrite);
        if (handle.IsInvalid)
            return WindowsFailure(name, options, Marshal.GetLastPInvokeError());

        // Check the open handle again, because the disk number may have been reassigned since the first check.
        var result = isDevicePath ? gate.Check(name, new WindowsDiskIoctls(handle), options) : null;
        result ??= WrapOnWindows(name, options, handle, isImage: !isDevicePath);
        if (!result.IsOpen)
            handle.Dispose();
        return result;
    }

    /// <summary>Opens a whole disk, allowing other readers, because Windows reads its disks periodically.</summary>
    [SupportedOSPlatform("windows")]
    private static SafeFileHandle OpenDisk(string path, DeviceOpenOptions options)
    {
        // Windows briefly opens disks for writing to inspect them, especially new ones, so retry a sharing violation.
        const int RetryMs = 100;
        int tries = options.Access == DeviceAccess.ReadWrite ? 10 : 1;
        while (true)
        {
            var handle = OpenHandleOnWindows(
                path, options, options.Exclusive ? WindowsNative.ShareRead : WindowsNative.ShareReadWrite);
            if (!handle.IsInvalid || --tries == 0
                || Marshal.GetLastPInvokeError() != WindowsNative.ErrorSharingViolation)
                return handle;
            Thread.Sleep(RetryMs);
        }
    }

    [SupportedOSPlatform("windows")]
    private static SafeFileHandle OpenHandleOnWindows(string path, DeviceOpenOptions options, uint share)
    {
        uint access = WindowsNative.GenericRead;
        if (options.Access == DeviceAccess.ReadWrite)
            access |= WindowsNative.GenericWrite;
        return WindowsNative.Open(
            path,
            access,
            share,
            WindowsNative.FlagNoBuffering | WindowsNative.FlagWriteThrough | WindowsNative.FlagOverlapped);
    }

    [SupportedOSPlatform("windows")]
    private static DeviceOpenResult WrapOnWindows(
        string path, DeviceOpenOptions options, SafeFileHandle handle, bool isImage)
    {
        if (!WindowsNative.IsDisk(handle))
        {
            return DeviceOpenResult.Failed(
                FsError.Unsupported,
                $@"{path} is not a disk. Specify a disk (\\.\PhysicalDrive1), a volume (\\.\E:) or an image file.");
        }

        long sectorBytes = SectorBytesOnWindows(handle);
        if (sectorBytes > Alignment)
            return SectorsTooLarge(path, sectorBytes);
        if (!TryGetSizeOnWindows(handle, out long sizeBytes))
            return WindowsFailure(path, options, Marshal.GetLastPInvokeError());
        if (sizeBytes < Alignment)
            return TooSmall(path, sizeBytes);
        return DeviceOpenResult.Of(
            new RawBlockDevice(
                path,
                handle,
                RoundDown(sizeBytes),
                options,
                isImage,
                note: null)
            {
                HasVolatileWrites = !isImage && options.Access == DeviceAccess.ReadWrite
                    && WindowsDiskControl.IgnoresWriteThrough(new WindowsDiskIoctls(handle)),
            });
    }

    [SupportedOSPlatform("windows")]
    private static bool TryGetSizeOnWindows(SafeFileHandle handle, out long sizeBytes)
    {
        Span<byte> length = stackalloc byte[sizeof(long)];
        if (WindowsNative.TryControl(handle, WindowsNative.DiskGetLength, [], length, out int got)
            && got == length.Length)
        {
            sizeBytes = BinaryPrimitives.ReadInt64LittleEndian(length);
            return true;
        }

        // Preserve the last error for the caller.
        sizeBytes = 0;
        return !IsRemovalOnWindows(Marshal.GetLastPInvokeError())
            && WindowsNative.TryGetFileSize(handle, out sizeBytes);
    }

    /// <summary>Returns the logical sector size; 0 if it is not reported, as for files and under Wine.</summary>
    [SupportedOSPlatform("windows")]
    private static long SectorBytesOnWindows(SafeFileHandle handle)
    {
        const byte AlignmentProperty = 6;

        // STORAGE_ACCESS_ALIGNMENT_DESCRIPTOR.
        const int AlignmentBytes = 28, LogicalSectorAt = 16;
        Span<byte> answer = stackalloc byte[AlignmentBytes];
        bool isKnown = WindowsNative.TryControl(
            handle, WindowsNative.StorageQueryProperty, DiskProperties.PropertyQuery(AlignmentProperty), answer,
            out int got);
        return isKnown && got >= LogicalSectorAt + sizeof(uint)
            ? BinaryPrimitives.ReadUInt32LittleEndian(answer[LogicalSectorAt..])
            : 0;
    }

    private static string LongPath(string path)
    {
        string full = Path.GetFullPath(path);
        if (full.Length < MaxShortPath)
            return full;
        if (WindowsPaths.HasPrefix(full))
            return @"\\?\" + full[4..];
        return full.StartsWith(@"\\", StringComparison.Ordinal) ? @"\\?\UNC" + full[1..] : @"\\?\" + full;
    }

    [SupportedOSPlatform("windows")]
    private static DeviceOpenResult WindowsFailure(string path, DeviceOpenOptions options, int errorNumber)
    {
        string text = Marshal.GetPInvokeErrorMessage(errorNumber).Trim().TrimEnd('.');
        string purpose = options.Access == DeviceAccess.ReadWrite ? "reading and writing" : "reading";
        return errorNumber switch
        {
            WindowsNative.ErrorFileNotFound or WindowsNative.ErrorPathNotFound or WindowsNative.ErrorInvalidDrive
                or WindowsNative.ErrorBadNetPath or WindowsNative.ErrorBadNetName or WindowsNative.ErrorInvalidName =>
                DeviceOpenResult.Failed(
                    FsError.DeviceNotFound, $"There is no device or file {path} ({text}). Check the path."),
            WindowsNative.ErrorNotReady or WindowsNative.ErrorNoSuchDevice or WindowsNative.ErrorNotConnected =>
                DeviceOpenResult.Failed(
                    FsError.DeviceNotFound,
                    $"There is no device behind {path} ({text}). Check that it is connected and online."),
            WindowsNative.ErrorAccessDenied or WindowsNative.ErrorPrivilegeNotHeld => DeviceOpenResult.Failed(
                FsError.AccessDenied,
                $"Cannot open {path} for {purpose} ({text}). Run this program as administrator, or change the "
                + "permissions."),
            WindowsNative.ErrorSharingViolation or WindowsNative.ErrorLockViolation or WindowsNative.ErrorBusy =>
                DeviceOpenResult.Failed(
                    FsError.DeviceBusy,
                    $"{path} is in use: another program has opened it ({text}). Release it first, or specify another "
                    + "device."),
            WindowsNative.ErrorWriteProtect => DeviceOpenResult.Failed(
                FsError.ReadOnly, $"{path} is write protected ({text}). Open it for reading only."),
            _ => DeviceOpenResult.Failed(
                FsError.Io,
                $"{path} cannot be opened for {purpose} ({text}, error {errorNumber}). The system event log may say "
                + "more."),
        };
    }

    [SupportedOSPlatform("windows")]
    private string? WarningOnWindows()
    {
        // Only once: Windows sends commands to the disk for this query.
        var disk = new WindowsDiskIoctls(_handle);
        if (!_isCacheChecked)
            (_cacheWarning, _isCacheChecked) = (WindowsDiskControl.FindDroppedFlushes(Name, disk), true);
        return WindowsDiskControl.FindOnline(Name, disk) ?? _cacheWarning;
    }

    // On a file that is not sparse, a discard would write zeros. Among devices, only whole disks are trimmed, because
    // their offsets are unambiguous.
    [SupportedOSPlatform("windows")]
    private static bool CanDiscardOnWindows(SafeFileHandle handle, bool isImage)
    {
        try
        {
            return isImage
                ? (File.GetAttributes(handle) & FileAttributes.SparseFile) != 0
                : DiskProperties.ReadNumber(new WindowsDiskIoctls(handle)) is not null;
        }
        catch (Exception e) when (IsDeviceFailure(e))
        {
            return false;
        }
    }

    [SupportedOSPlatform("windows")]
    private FsError DiscardOnWindows(long offsetBytes, long byteCount)
    {
        if (!IsImage)
        {
            if (!CanDiscardOnWindows(_handle, isImage: false))
                return FsError.Unsupported;
            int error = WindowsDiskControl.Trim(new WindowsDiskIoctls(_handle), offsetBytes, byteCount);
            return error == 0 ? FsError.None
                : DiskProperties.IsUnsupported(error) ? FsError.Unsupported
                : Fail("discard blocks of", offsetBytes, error);
        }

        // FILE_ZERO_DATA_INFORMATION { offset, exclusive end }
        Span<byte> range = stackalloc byte[16];
        BinaryPrimitives.WriteInt64LittleEndian(range, offsetBytes);
        BinaryPrimitives.WriteInt64LittleEndian(range[8..], offsetBytes + byteCount);
        return WindowsNative.TryControl(_handle, WindowsNative.SetZeroData, range, [], out _)
            ? FsError.None
            : Fail("discard blocks of", offsetBytes, Marshal.GetLastPInvokeError());
    }

    /// <summary>Returns null if the filesystem cannot report holes.</summary>
    [SupportedOSPlatform("windows")]
    private bool? FindAllocatedOnWindows(long fromBytes, ref long startBytes, ref long endBytes)
    {
        // Input and output are FILE_ALLOCATED_RANGE_BUFFER { offset, length }. One output range is enough.
        Span<byte> range = stackalloc byte[16];
        Span<byte> answer = stackalloc byte[16];
        BinaryPrimitives.WriteInt64LittleEndian(range, fromBytes);
        BinaryPrimitives.WriteInt64LittleEndian(range[8..], SizeBytes - fromBytes);
        bool isKnown = WindowsNative.TryControl(
            _handle, WindowsNative.QueryAllocatedRanges, range, answer, out int got);
        if (!isKnown && Marshal.GetLastPInvokeError() != WindowsNative.ErrorMoreData)
            return null;
        if (isKnown && got == 0)
            return false;
        startBytes = BinaryPrimitives.ReadInt64LittleEndian(answer);
        endBytes = startBytes + BinaryPrimitives.ReadInt64LittleEndian(answer[8..]);
        return true;
    }
}
