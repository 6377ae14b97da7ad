using System.Globalization;
using Grpc.Core;
using ScoutFs.Driver;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <summary>Maps errors to the gRPC failures of archive.proto.</summary>
internal static class ArchiveFailure
{
    private const string ErrnoTrailer = "scoutfs-errno";

    /// <summary>Fails the call if there is an error.</summary>
    /// <exception cref="RpcException">There is an error.</exception>
    public static void Require(FsError error)
    {
        if (error != FsError.None)
            throw Of(error, MessageOf(error));
    }

    /// <summary>Fails the call if there is an error, with a call-specific message for invalid arguments.</summary>
    /// <param name="error">The result of the operation.</param>
    /// <param name="invalid">The message for <see cref="FsError.Invalid"/>.</param>
    /// <exception cref="RpcException">There is an error.</exception>
    public static void Require(FsError error, string invalid)
    {
        if (error == FsError.Invalid)
            throw Of(error, invalid);
        Require(error);
    }

    /// <summary>Creates the exception that fails a call.</summary>
    /// <param name="error">The error.</param>
    /// <param name="message">The error message.</param>
    /// <param name="number">The Linux errno, if this call does not use the default mapping.</param>
    public static RpcException Of(FsError error, string message, int? number = null)
    {
        string errno = (number ?? ErrnoMap.Of(error)).ToString(CultureInfo.InvariantCulture);
        return new RpcException(new Status(CodeOf(error), message), new Metadata { { ErrnoTrailer, errno } });
    }

    /// <summary>Returns the Linux errno in the trailers of a failure, or 0.</summary>
    public static uint ErrnoOf(RpcException exception) => uint.TryParse(
        exception.Trailers.GetValue(ErrnoTrailer), NumberStyles.None, CultureInfo.InvariantCulture, out uint errno)
        ? errno
        : 0;

    private static StatusCode CodeOf(FsError error) => error switch
    {
        FsError.NotFound or FsError.NoXattr => StatusCode.NotFound,
        FsError.Stale => StatusCode.Aborted,
        FsError.Exists => StatusCode.AlreadyExists,
        FsError.NotPermitted or FsError.AccessDenied or FsError.ReadOnly => StatusCode.PermissionDenied,
        FsError.NoSpace or FsError.QuotaExceeded or FsError.NoBuffers => StatusCode.ResourceExhausted,
        FsError.Isolated or FsError.Unsupported or FsError.WouldBlock => StatusCode.FailedPrecondition,
        FsError.Cancelled => StatusCode.Cancelled,
        > FsError.AgentError => StatusCode.DataLoss,
        FsError.Io or FsError.Corrupt or FsError.OutOfRange => StatusCode.DataLoss,
        _ => StatusCode.InvalidArgument,
    };

    /// <summary>Returns the default message of an error.</summary>
    public static string MessageOf(FsError error) => error switch
    {
        FsError.NotFound => "There is no such file or directory.",
        FsError.NoXattr => "The file has no such xattr.",
        FsError.Stale => "The file's data_version does not match: its data has changed.",
        FsError.Offline => "The operation needs file data that is offline.",
        FsError.NotPermitted => "The file is under retention.",
        FsError.ReadOnly => "The volume is mounted read-only.",
        FsError.Unsupported => "The format version of the volume is too old for this operation.",
        FsError.WouldBlock => "Writes to the file are waiting for offline data, or a Windows program has it open for "
            + "writing. Try again when they have completed, or the file is closed.",
        FsError.Corrupt => "Metadata of the volume is corrupt. \"scoutfs status\" names the affected files; see "
            + "docs/how-to/scrub-a-volume.md.",
        FsError.Isolated => "The mount is isolated from its devices. Run \"scoutfs status\" for the reason.",
        > FsError.AgentError => string.Create(
            CultureInfo.InvariantCulture,
            $"An archive agent or administrator failed the recall with errno {error - FsError.AgentError}. "
            + $"Check the agent's log, or run \"scoutfs-archiver status\"."),
        _ => string.Create(
            CultureInfo.InvariantCulture, $"The operation failed: {FsErrorTable.TextOf(error)}."),
    };
}
