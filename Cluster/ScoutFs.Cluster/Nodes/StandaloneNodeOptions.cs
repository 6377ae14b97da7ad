using System;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Options of a node in standalone mode.</summary>
public sealed record StandaloneNodeOptions
{
    /// <summary>Quorum slot to use, 0..14; null: this host's first slot, or else the first configured one.</summary>
    public int? Slot { get; init; }

    /// <summary>Returns whether a quorum slot's address belongs to this host.</summary>
    public Func<QuorumSlot, bool> IsSlotHere { get; init; } = static _ => false;

    /// <summary>Sends a heartbeat for a volume (fsid) to a slot that may have a kernel-module member. Called only if
    /// the node's own slot belongs to this host. Called on any thread; must not block.</summary>
    public Action<QuorumSlot, QuorumMessage, ulong> SendHeartbeat { get; init; } = static (_, _, _) => { };

    /// <summary>Mount ID: never used before, and neither 0 nor all ones; null: random.</summary>
    public ulong? Rid { get; init; }

    /// <summary>Options of the mount.</summary>
    public MountOptions Mount { get; init; } = new();

    /// <summary>Options of the leader; its log merge wait comes from the mount options.</summary>
    public LeaderOptions Leader { get; init; } = new();

    /// <summary>Called for each holder of a volume in use; null refuses such a volume.</summary>
    public HolderFencing? Fencing { get; init; }

    /// <summary>Stamps both devices while the volume changes, so that later mounts recognize older copies.</summary>
    public bool StampsDisks { get; init; }

    /// <summary>Tracks the requests to the metadata device; null: nothing does.</summary>
    public DeviceHealth? MetaHealth { get; init; }

    /// <summary>Tracks the requests to the data device; null: nothing does.</summary>
    public DeviceHealth? DataHealth { get; init; }

    /// <summary>Mounts even if one device is an older copy.</summary>
    public bool AcceptsOlderDisk { get; init; }

    /// <summary>Delay before the final check for nodes that start concurrently.</summary>
    public TimeSpan Settle { get; init; } = StandaloneOwnership.DefaultSettle;

    /// <summary>Interval of checks that this node still owns the volume.</summary>
    public TimeSpan ClaimCheckInterval { get; init; } = TimeSpan.FromSeconds(5);
}
