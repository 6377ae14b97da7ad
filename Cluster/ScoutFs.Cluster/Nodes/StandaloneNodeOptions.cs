using System;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Cluster.Nodes;

/// <summary>How a node that plays all parts takes and mounts a volume.</summary>
public sealed record StandaloneNodeOptions
{
    /// <summary>Quorum slot to take, 0..14; null: the one of this machine, or the first that is configured.</summary>
    public int? Slot { get; init; }

    /// <summary>Whether a quorum slot has an address by which others reach this machine.</summary>
    public Func<QuorumSlot, bool> IsSlotHere { get; init; } = static _ => false;

    /// <summary>Sends a heartbeat to a slot of a volume (fsid), where a member may run the Linux module. Called only
    /// where the slot that was taken is here. Any thread, and must not wait.</summary>
    public Action<QuorumSlot, QuorumMessage, ulong> SendHeartbeat { get; init; } = static (_, _, _) => { };

    /// <summary>Number of the mount, neither 0 nor all ones, never used before; null: drawn.</summary>
    public ulong? Rid { get; init; }

    /// <summary>The mount.</summary>
    public MountOptions Mount { get; init; } = new();

    /// <summary>The leader, whose wait for log merges is the mount's option.</summary>
    public LeaderOptions Leader { get; init; } = new();

    /// <summary>Asked about each holder of a volume in use; null refuses such a volume.</summary>
    public HolderFencing? Fencing { get; init; }

    /// <summary>Pause before the last look for others that start at the same time.</summary>
    public TimeSpan Settle { get; init; } = StandaloneOwnership.DefaultSettle;

    /// <summary>Time between looks whether the volume is still this node's.</summary>
    public TimeSpan ClaimCheckInterval { get; init; } = TimeSpan.FromSeconds(5);
}
