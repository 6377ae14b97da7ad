using System.Collections.Frozen;
using System.Collections.Generic;

namespace ScoutFs.Volume.Primitives;

/// <summary>The category of an error code, which determines how prominently it is reported.</summary>
public enum FsErrorClass
{
    /// <summary>No error.</summary>
    Success,

    /// <summary>The caller's request cannot be fulfilled.</summary>
    Request,

    /// <summary>The cause is the host, a device or another process.</summary>
    Environment,

    /// <summary>The volume is corrupt.</summary>
    Corruption,
}

/// <summary>The class and message of every <see cref="FsError"/>. A test verifies that none is missing.</summary>
public static class FsErrorTable
{
    private static readonly FrozenDictionary<FsError, (FsErrorClass Class, string Text)> Table =
        new Dictionary<FsError, (FsErrorClass, string)>
        {
            [FsError.None] = (FsErrorClass.Success, "success"),
            [FsError.NotFound] = (FsErrorClass.Request, "no such file, directory or item"),
            [FsError.Exists] = (FsErrorClass.Request, "it exists already"),
            [FsError.NotDirectory] = (FsErrorClass.Request, "not a directory"),
            [FsError.IsDirectory] = (FsErrorClass.Request, "is a directory"),
            [FsError.Invalid] = (FsErrorClass.Request, "invalid argument"),
            [FsError.Io] = (FsErrorClass.Environment, "input/output error on the device"),
            [FsError.OutOfRange] = (FsErrorClass.Corruption, "beyond the end of the device"),
            [FsError.Stale] = (FsErrorClass.Corruption, "block does not match its reference"),
            [FsError.Corrupt] = (FsErrorClass.Corruption, "the volume is damaged"),
            [FsError.NoBuffers] = (FsErrorClass.Environment, "the block cache is too small for this operation"),
            [FsError.NoSpace] = (FsErrorClass.Request, "no space left on the volume"),
            [FsError.DeviceNotFound] = (FsErrorClass.Environment, "no such device or file"),
            [FsError.AccessDenied] = (FsErrorClass.Environment, "permission denied"),
            [FsError.DeviceBusy] = (FsErrorClass.Environment, "device is in use by another program"),
            [FsError.TooSmall] = (FsErrorClass.Request, "device is too small"),
            [FsError.ForeignSignature] = (FsErrorClass.Request, "device already holds data"),
            [FsError.ReadOnly] = (FsErrorClass.Request, "device was opened read-only"),
            [FsError.Misaligned] = (FsErrorClass.Environment, "the I/O request is not aligned as the device requires"),
            [FsError.Unsupported] = (FsErrorClass.Request, "not supported"),
            [FsError.VolumeInUse] = (FsErrorClass.Request, "volume is in use or needs recovery"),
            [FsError.NotPermitted] = (FsErrorClass.Request, "operation not permitted"),
            [FsError.Offline] = (FsErrorClass.Request, "file contents are offline"),
            [FsError.Cancelled] = (FsErrorClass.Request, "cancelled"),
            [FsError.Isolated] = (FsErrorClass.Environment, "this mount is isolated from the volume"),
            [FsError.NotEmpty] = (FsErrorClass.Request, "directory is not empty"),
            [FsError.TooManyLinks] = (FsErrorClass.Request, "too many links"),
            [FsError.NameTooLong] = (FsErrorClass.Request, "name is too long"),
            [FsError.QuotaExceeded] = (FsErrorClass.Request, "quota exceeded"),
            [FsError.NoXattr] = (FsErrorClass.Request, "no such extended attribute"),
            [FsError.BufferTooSmall] = (FsErrorClass.Request, "the result does not fit the buffer"),
            [FsError.FileTooLarge] = (FsErrorClass.Request, "file too large"),
            [FsError.WouldBlock] = (FsErrorClass.Request, "operation would block"),
            [FsError.PastEnd] = (FsErrorClass.Request, "nothing found between the offset and the end of the file"),
            [FsError.Loop] = (FsErrorClass.Request, "a directory would contain itself"),
            [FsError.Overflow] = (FsErrorClass.Request, "the range overflows or is not block-aligned"),
            [FsError.BadAddress] = (FsErrorClass.Request, "bad address"),
            [FsError.BadHandle] = (FsErrorClass.Request, "the file is not open for this operation"),
            [FsError.OtherVolume] = (FsErrorClass.Request, "the files are on different volumes"),
            [FsError.UnknownRequest] = (FsErrorClass.Request, "unknown request"),
            [FsError.FileInUse] = (FsErrorClass.Request, "the file is in use on another node"),
            [FsError.AgentError] = (FsErrorClass.Environment, "the archive agent could not recall the file"),
        }.ToFrozenDictionary();

    /// <summary>The class of a code.</summary>
    public static FsErrorClass ClassOf(FsError error) => Of(error).Class;

    /// <summary>Returns a short lowercase message without a period, for embedding in a sentence.</summary>
    public static string TextOf(FsError error) => Of(error).Text;

    /// <summary>Returns the first argument if it is an error, and otherwise the second.</summary>
    public static FsError Or(this FsError first, FsError second) => first == FsError.None ? second : first;

    private static (FsErrorClass Class, string Text) Of(FsError error) =>
        Table[error > FsError.AgentError ? FsError.AgentError : error];
}
