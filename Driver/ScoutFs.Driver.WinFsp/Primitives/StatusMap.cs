using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Primitives;

/// <summary>Maps engine errors to NTSTATUS codes.</summary>
/// <remarks>If the status depends on the request, the operation chooses it. Examples are a missing intermediate
/// directory and a delete that retention prevents.</remarks>
internal static class StatusMap
{
    /// <summary>Returns the status for an error. A test verifies that every error is mapped.</summary>
    public static NtStatus Of(FsError error) => error switch
    {
        FsError.None => NtStatus.Success,
        FsError.NotFound => NtStatus.ObjectNameNotFound,
        FsError.Exists => NtStatus.ObjectNameCollision,
        FsError.NameTooLong => NtStatus.ObjectNameInvalid,
        FsError.NotDirectory => NtStatus.NotADirectory,
        FsError.IsDirectory => NtStatus.FileIsADirectory,
        FsError.NotEmpty => NtStatus.DirectoryNotEmpty,
        FsError.AccessDenied or FsError.NotPermitted => NtStatus.AccessDenied,
        FsError.NoSpace or FsError.TooSmall => NtStatus.DiskFull,
        FsError.QuotaExceeded => NtStatus.DiskQuotaExceeded,
        FsError.FileTooLarge => NtStatus.FileTooLarge,
        FsError.Invalid or FsError.Misaligned or FsError.Overflow or FsError.BadAddress => NtStatus.InvalidParameter,
        FsError.BadHandle => NtStatus.AccessDenied,
        FsError.Unsupported => NtStatus.NotSupported,
        FsError.TooManyLinks => NtStatus.TooManyLinks,
        FsError.Loop => NtStatus.ReparsePointNotResolved,
        FsError.OtherVolume => NtStatus.NotSameDevice,
        FsError.Io => NtStatus.IoDeviceError,
        FsError.Corrupt or FsError.OutOfRange => NtStatus.FileCorruptError,
        FsError.Stale => NtStatus.FileInvalid,
        FsError.Isolated => NtStatus.VolumeDismounted,
        FsError.Cancelled => NtStatus.Cancelled,
        FsError.WouldBlock => NtStatus.IoTimeout,
        FsError.Offline => NtStatus.FileIsOffline,
        FsError.NoBuffers => NtStatus.InsufficientResources,
        FsError.ReadOnly => NtStatus.MediaWriteProtected,
        FsError.DeviceNotFound or FsError.DeviceBusy or FsError.VolumeInUse or FsError.ForeignSignature =>
            NtStatus.DeviceNotReady,
        FsError.NoXattr => NtStatus.ObjectNameNotFound,
        FsError.BufferTooSmall => NtStatus.BufferTooSmall,
        FsError.PastEnd => NtStatus.EndOfFile,
        FsError.UnknownRequest => NtStatus.InvalidDeviceRequest,
        FsError.FileInUse => NtStatus.SharingViolation,

        >= FsError.AgentError => OfAgent(error - FsError.AgentError),
        _ => NtStatus.UnexpectedIoError,
    };

    // An agent reports a failed recall with a Linux errno. Those without a specific status (usually EIO) map to
    // STATUS_FILE_IS_OFFLINE, like any other failed recall.
    private static NtStatus OfAgent(int errno) => errno switch
    {
        1 or 13 => NtStatus.AccessDenied,
        4 or 125 => NtStatus.Cancelled,
        12 => NtStatus.InsufficientResources,
        28 => NtStatus.DiskFull,
        30 => NtStatus.MediaWriteProtected,
        110 => NtStatus.IoTimeout,
        116 => NtStatus.FileInvalid,
        122 => NtStatus.DiskQuotaExceeded,
        _ => NtStatus.FileIsOffline,
    };
}
