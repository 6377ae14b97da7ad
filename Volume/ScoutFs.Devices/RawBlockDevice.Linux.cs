using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <content>Opening and flushing on Linux.</content>
public sealed partial class RawBlockDevice
{
    private static DeviceOpenResult OpenOnLinux(string path, DeviceOpenOptions options)
    {
        // Check the type before opening: opening a FIFO would block until it has a peer.
        if (!LinuxNative.TryGetStatus(path, out var status))
            return LinuxFailure(path, options, status, Marshal.GetLastPInvokeError());
        if (!status.IsFile && !status.IsBlockDevice)
        {
            return DeviceOpenResult.Failed(
                FsError.Unsupported,
                $"{path} is {status.KindText}. Specify a block device or an image file.");
        }

        if (status.IsBlockDevice && options.Access == DeviceAccess.ReadWrite && LinuxHolders.IsReadOnly(status))
        {
            return DeviceOpenResult.Failed(
                FsError.ReadOnly, $"{path} is write protected. Remove the protection, or open it for reading only.");
        }

        var handle = OpenHandleOnLinux(path, options, status, out string? note);
        if (handle.IsInvalid)
            return LinuxFailure(path, options, status, Marshal.GetLastPInvokeError());
        var result = WrapOnLinux(path, options, handle, note);
        if (!result.IsOpen)
            handle.Dispose();
        return result;
    }

    private static SafeFileHandle OpenHandleOnLinux(
        string path, DeviceOpenOptions options, LinuxNative.FileStatus status, out string? note)
    {
        note = null;
        int flags = LinuxNative.OpenCloseOnExec;
        flags |= options.Access == DeviceAccess.ReadWrite ? LinuxNative.OpenReadWrite : LinuxNative.OpenReadOnly;
        if (options.Exclusive && status.IsBlockDevice)
            flags |= LinuxNative.OpenExclusive;

        // Image files do not need this: the kernel reports a writeback error to every process that has the file open.
        if (options.HasOtherWriters && status.IsBlockDevice)
            flags |= LinuxNative.OpenWriteThrough;
        var handle = LinuxNative.Open(path, flags | Libc.OpenDirect);
        if (handle.IsInvalid && Marshal.GetLastPInvokeError() == LinuxNative.Einval)
        {
            handle = LinuxNative.Open(path, flags);
            note = $"The filesystem of {path} does not support unbuffered access; the page cache is used.";
        }

        return handle;
    }

    private static DeviceOpenResult WrapOnLinux(
        string path, DeviceOpenOptions options, SafeFileHandle handle, string? note)
    {
        // Check the open handle again, because the path may have been replaced since the first check.
        if (!LinuxNative.TryGetStatus(handle, out var status))
            return LinuxFailure(path, options, status, Marshal.GetLastPInvokeError());
        long sizeBytes = status.SizeBytes;
        long sectorBytes = note is null ? status.DirectAlignmentBytes : 0;
        if (status.IsBlockDevice)
        {
            if (!LinuxNative.TryControl(handle, LinuxNative.GetSizeBytes, out sizeBytes)
                || !LinuxNative.TryControl(handle, LinuxNative.GetSectorBytes, out sectorBytes))
                return LinuxFailure(path, options, status, Marshal.GetLastPInvokeError());
        }

        if (sectorBytes > Alignment)
            return SectorsTooLarge(path, sectorBytes);
        if (sizeBytes < Alignment)
            return TooSmall(path, sizeBytes);
        if (options.Exclusive && status.IsFile)
        {
            // A loop device on top of the file is another writer that takes no lock.
            if (LinuxLoopAliases.Of(handle) is [var loop, ..])
                return Busy(path, status, $"it is set up as {loop}");
            if (!LinuxNative.TryLock(handle, LinuxNative.LockExclusiveNow))
                return LinuxFailure(path, options, status, Marshal.GetLastPInvokeError());
        }

        if (options.Exclusive && status.IsBlockDevice && LinuxLoopAliases.FindHolder(handle) is { } holder)
            return Busy(path, status, holder);
        bool isShared = options is { Exclusive: false, Access: DeviceAccess.ReadWrite };
        if (options.Access == DeviceAccess.ReadWrite)
            LinuxDeviceMarks.Add(handle, isShared ? LinuxDeviceMarks.SharedWriter : LinuxDeviceMarks.ExclusiveWriter);
        if (isShared && FindObstacleToSharing(handle, status) is { } obstacle)
            return Busy(path, status, obstacle);
        return DeviceOpenResult.Of(
            new RawBlockDevice(
                path,
                handle,
                RoundDown(sizeBytes),
                options,
                isImage: status.IsFile,
                note)
            {
                SharedClaim = isShared && status.IsBlockDevice ? new LinuxSharedClaim(handle) : null,
                HasVolatileWrites =
                    status.IsBlockDevice && !options.HasOtherWriters && LinuxHolders.HasWriteCache(status),
            });
    }

    private static string? FindObstacleToSharing(SafeFileHandle handle, LinuxNative.FileStatus status) =>
        LinuxDeviceMarks.Has(handle, LinuxDeviceMarks.ExclusiveWriter)
            ? "it is mounted in standalone mode on this host, or another process has opened it exclusively"
            : status.IsBlockDevice && !LinuxHolders.IsMountedByModule(status) ? LinuxHolders.FindKernelHolder(status)
            : null;

    private static DeviceOpenResult LinuxFailure(
        string path, DeviceOpenOptions options, LinuxNative.FileStatus status, int errorNumber)
    {
        string text = Marshal.GetPInvokeErrorMessage(errorNumber);
        string purpose = options.Access == DeviceAccess.ReadWrite ? "reading and writing" : "reading";
        switch (errorNumber)
        {
            case LinuxNative.Enoent or LinuxNative.Enotdir:
                return DeviceOpenResult.Failed(
                    FsError.DeviceNotFound, $"There is no device or file {path}. Check the path.");
            case LinuxNative.Enxio or LinuxNative.Enodev or LinuxNative.Enomedium:
                return DeviceOpenResult.Failed(
                    FsError.DeviceNotFound,
                    $"There is no device behind {path} ({text}). Check that it is connected and set up.");
            case LinuxNative.Eacces or LinuxNative.Eperm:
                return DeviceOpenResult.Failed(
                    FsError.AccessDenied,
                    $"Cannot open {path} for {purpose} ({text}). Run this program as root, or change the "
                    + "permissions.");
            case LinuxNative.Ebusy or LinuxNative.Ewouldblock or LinuxNative.Etxtbsy:
                return Busy(path, status, LinuxHolders.Of(path, status));
            case LinuxNative.Erofs:
                return DeviceOpenResult.Failed(
                    FsError.ReadOnly,
                    $"{path} cannot be opened for writing ({text}). Open it for reading only, or copy it elsewhere.");
            default:
                return DeviceOpenResult.Failed(
                    FsError.Io,
                    $"{path} cannot be opened for {purpose} ({text}). The kernel log may say more.");
        }
    }

    private static DeviceOpenResult Busy(string path, LinuxNative.FileStatus status, string holder)
    {
        string advice = status.IsBlockDevice
            && LinuxDiskList.FindMultipathMap($"/sys/dev/block/{status.OwnNumber}", "/dev") is { } map
            ? $"It is one path of a multipath map; specify {map} instead."
            : "Release it first, or specify another device.";
        return DeviceOpenResult.Failed(FsError.DeviceBusy, $"{path} is in use: {holder}. {advice}");
    }

    // Uses fdatasync. .NET offers only fsync, which would also write an image file's timestamps on every flush.
    private FsError FlushOnLinux()
    {
        if (LinuxNative.TryFlush(_handle))
            return FsError.None;
        int error = Marshal.GetLastPInvokeError();
        return error == LinuxNative.Ebade && !IsImage
            ? FailReserved("flush", 0)
            : Fail("flush", 0, error);
    }

    private FsError DiscardOnLinux(long offsetBytes, long byteCount)
    {
        if (LinuxNative.TryDiscard(_handle, IsImage, offsetBytes, byteCount))
            return FsError.None;
        int errorNumber = Marshal.GetLastPInvokeError();
        return errorNumber is LinuxNative.Eopnotsupp or LinuxNative.Enotty or LinuxNative.Enosys
            ? FsError.Unsupported
            : Fail("discard blocks of", offsetBytes, errorNumber);
    }

    /// <summary>Returns null if the filesystem cannot report holes.</summary>
    private bool? FindAllocatedOnLinux(long fromBytes, ref long startBytes, ref long endBytes)
    {
        startBytes = LinuxNative.Seek(_handle, fromBytes, LinuxNative.SeekData);
        if (startBytes < 0)
            return Marshal.GetLastPInvokeError() == LinuxNative.Enxio ? false : null;
        endBytes = LinuxNative.Seek(_handle, startBytes, LinuxNative.SeekHole);
        return endBytes < 0 ? null : true;
    }
}
