using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <summary>The error byte of response frames.</summary>
public static class WireErrors
{
    /// <summary>Highest defined value.</summary>
    public const byte Greatest = 6;

    /// <summary>Encodes an error; those without a wire value become EINVAL.</summary>
    public static byte ToWire(FsError error) => error switch
    {
        FsError.None => 0,
        FsError.NotFound => 1,
        FsError.NoBuffers => 2,
        FsError.Io or FsError.Corrupt or FsError.Stale => 3,

        // Errors of the leader's devices are not the request's fault, so they become EIO.
        FsError.DeviceNotFound or FsError.AccessDenied or FsError.DeviceBusy or FsError.ReadOnly
            or FsError.Misaligned or FsError.OutOfRange => 3,
        FsError.NoSpace => 4,
        FsError.Isolated => 6,
        _ => 5,
    };

    /// <summary>Decodes an error; unknown values become Invalid.</summary>
    public static FsError FromWire(byte error) => error switch
    {
        0 => FsError.None,
        1 => FsError.NotFound,
        2 => FsError.NoBuffers,
        3 => FsError.Io,
        4 => FsError.NoSpace,
        6 => FsError.Isolated,
        _ => FsError.Invalid,
    };
}
