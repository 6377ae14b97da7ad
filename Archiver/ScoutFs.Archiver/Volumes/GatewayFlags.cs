using System;

namespace ScoutFs.Archiver.Volumes;

/// <summary>The bits of <see cref="GatewayXattr"/>, through which the S3 gateway versitygw talks to an archiver.
/// </summary>
[Flags]
internal enum GatewayFlags : ulong
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>A client has asked to restore the object. The gateway reports that as ongoing while this is set.
    /// </summary>
    Recall = 1,

    /// <summary>The last such recall has failed.</summary>
    RecallFailed = 2,

    /// <summary>The file is a part of a multipart upload, and needs no copy.</summary>
    NoCopy = 4,
}
