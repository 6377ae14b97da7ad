using System;

namespace ScoutFs.Archiver.Volumes;

/// <summary>The reason that a call to the volume failed.</summary>
internal enum VolumeFault
{
    /// <summary>There is no such inode any more.</summary>
    Gone,

    /// <summary>The file's data has changed since the version that the call named.</summary>
    Changed,

    /// <summary>This file cannot be read or changed.</summary>
    Refused,

    /// <summary>The volume is not mounted, or its node does not respond.</summary>
    Lost,
}

/// <summary>A call to the volume failed.</summary>
internal sealed class VolumeCallException(VolumeFault fault, string message, Exception? inner = null)
    : Exception(message, inner)
{
    /// <summary>What kind of failure it is.</summary>
    public VolumeFault Fault { get; } = fault;

    /// <summary>The call was refused because the volume is full.</summary>
    public bool IsNoSpace { get; init; }

    /// <summary>The file was refused because a repair has marked it as damaged.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>Whether a failure concerns only one inode, so that work on others can continue.</summary>
    public static bool IsOfInode(Exception exception) =>
        exception is VolumeCallException { Fault: not VolumeFault.Lost };
}
