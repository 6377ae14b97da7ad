using System;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Why the volume did not do what it was asked for.</summary>
internal enum VolumeFault
{
    /// <summary>There is no such inode any more.</summary>
    Gone,

    /// <summary>The file has other contents than those that the call was for.</summary>
    Changed,

    /// <summary>This file cannot be read or changed.</summary>
    Refused,

    /// <summary>The volume is not mounted, or its node does not answer.</summary>
    Lost,
}

/// <summary>A call that failed; the message says what happened.</summary>
internal sealed class VolumeCallException : Exception
{
    /// <summary>Made where the sentence can be written.</summary>
    public VolumeCallException(VolumeFault fault, string message, Exception? inner = null)
        : base(message, inner) => Fault = fault;

    /// <summary>What kind of failure it is.</summary>
    public VolumeFault Fault { get; }

    /// <summary>The call was refused because the volume is full.</summary>
    public bool IsNoSpace { get; init; }
}
