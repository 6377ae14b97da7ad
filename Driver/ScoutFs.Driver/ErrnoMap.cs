using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>Maps engine errors to Linux errno values.</summary>
public static class ErrnoMap
{
    public const int NoEntry = 2;
    public const int Interrupted = 4;
    public const int Io = 5;
    public const int TooBig = 7;
    public const int Again = 11;
    public const int OutOfMemory = 12;
    public const int Busy = 16;
    public const int Exists = 17;
    public const int NoDevice = 19;
    public const int InvalidArgument = 22;
    public const int NotTty = 25;
    public const int Range = 34;
    public const int NotImplemented = 38;
    public const int NotSupported = 95;
    public const int ConnectionAborted = 103;
    public const int NotConnected = 107;
    public const int Cancelled = 125;

    private const int KernelLimit = 512;

    /// <summary>Returns the positive errno of an error. A test verifies that every error is mapped.</summary>
    public static int Of(FsError error) => error switch
    {
        FsError.None => 0,
        FsError.NotFound or FsError.DeviceNotFound => NoEntry,
        FsError.Exists => 17,
        FsError.NotDirectory => 20,
        FsError.IsDirectory => 21,
        FsError.Invalid or FsError.Misaligned => InvalidArgument,
        FsError.Io or FsError.Corrupt or FsError.OutOfRange => Io,
        FsError.Stale => 116,
        FsError.NoBuffers => OutOfMemory,
        FsError.NoSpace or FsError.TooSmall => 28,
        FsError.AccessDenied => 13,
        FsError.DeviceBusy or FsError.VolumeInUse or FsError.ForeignSignature => Busy,
        FsError.ReadOnly => 30,
        FsError.Unsupported => NotSupported,
        FsError.NotPermitted => 1,
        FsError.Offline or FsError.NoXattr => 61,
        FsError.Cancelled => Interrupted,

        // ENOLINK, "link has been severed", which Linux scoutfs returns after a forced unmount.
        FsError.Isolated => 67,
        FsError.NotEmpty => 39,
        FsError.TooManyLinks => 31,
        FsError.NameTooLong => 36,
        FsError.QuotaExceeded => 122,
        FsError.BufferTooSmall => Range,
        FsError.FileTooLarge => 27,
        FsError.WouldBlock => Again,
        FsError.PastEnd => 6,
        FsError.Loop => 40,
        FsError.Overflow => 75,
        FsError.BadAddress => 14,
        FsError.BadHandle => 9,
        FsError.OtherVolume => 18,
        FsError.UnknownRequest => NotTty,
        FsError.FileInUse => 26,

        // The kernel accepts no larger errno from a filesystem.
        > FsError.AgentError and < FsError.AgentError + KernelLimit => error - FsError.AgentError,
        _ => Io,
    };
}
