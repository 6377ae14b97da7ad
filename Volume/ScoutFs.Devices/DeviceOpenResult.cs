using System.Diagnostics.CodeAnalysis;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>An open device, or the error that prevented opening it.</summary>
public sealed class DeviceOpenResult
{
    private DeviceOpenResult(FsError error, string message, RawBlockDevice? device)
    {
        Error = error;
        Message = message;
        Device = device;
    }

    /// <summary>
    /// None, DeviceNotFound (a disk may still appear later), AccessDenied, DeviceBusy, TooSmall, Misaligned (sectors
    /// larger than 4096 bytes), Unsupported (neither a device nor a file), ReadOnly (write protected), Exists or
    /// Invalid (when creating), Io. On Windows also Invalid (several disks have the same ID) and NotPermitted (the SAN
    /// policy).
    /// </summary>
    public FsError Error { get; }

    /// <summary>An error message with the path and the next step. Empty on success.</summary>
    public string Message { get; }

    /// <summary>The device, to be disposed of by the caller; null on failure.</summary>
    public RawBlockDevice? Device { get; }

    /// <summary>True when there is a device.</summary>
    [MemberNotNullWhen(true, nameof(Device))]
    public bool IsOpen => Device is not null;

    internal static DeviceOpenResult Of(RawBlockDevice device) => new(FsError.None, "", device);

    internal static DeviceOpenResult Failed(FsError error, string message) => new(error, message, null);
}
