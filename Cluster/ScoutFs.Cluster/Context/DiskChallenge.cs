using System;

namespace ScoutFs.Cluster.Context;

/// <summary>A set of a volume's two devices. The values are sent to other nodes.</summary>
[Flags]
public enum VolumeDisks
{
    /// <summary>Neither.</summary>
    None = 0,

    /// <summary>The metadata device.</summary>
    Meta = 1,

    /// <summary>The data device.</summary>
    Data = 2,
}

/// <summary>A request to the node of a quorum slot to compare disks. Without <see cref="To"/> it only asks which mount
/// runs there.</summary>
/// <param name="Rid">The sender.</param>
/// <param name="Slot">Its quorum slot; null: none.</param>
/// <param name="IsMounted">It has finished mounting.</param>
public readonly record struct DiskChallenge(ulong Rid, int? Slot, bool IsMounted)
{
    /// <summary>The mount that <see cref="Serial"/> and <see cref="Different"/> are meant for; 0: none.</summary>
    public ulong To { get; init; }

    /// <summary>The serial number that the sender has written to both disks since it learned of <see cref="To"/>; 0:
    /// none.</summary>
    public ulong Serial { get; init; }

    /// <summary>The disks that the sender has proven to differ.</summary>
    public VolumeDisks Different { get; init; }
}

/// <summary>The response to a <see cref="DiskChallenge"/>.</summary>
/// <param name="Rid">The responder; 0: it runs a release that cannot compare disks.</param>
/// <param name="IsMounted">It has finished mounting.</param>
/// <param name="Missing">Its disks that lack the serial number; null: it has not read both.</param>
public readonly record struct DiskResponse(ulong Rid, bool IsMounted, VolumeDisks? Missing);
