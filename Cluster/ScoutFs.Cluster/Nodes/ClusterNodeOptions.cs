using System;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Leader;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Options of a node in cluster mode.</summary>
public sealed record ClusterNodeOptions
{
    /// <summary>The quorum slot that has this node's address, 0..14; null: the node does not vote.</summary>
    public int? Slot { get; init; }

    /// <summary>Mount ID: never used before, and neither 0 nor all ones; null: random.</summary>
    public ulong? Rid { get; init; }

    /// <summary>Where the volume is mounted, for commands in messages.</summary>
    public string MountPoint { get; init; } = "DIR";

    /// <summary>Options of the mount.</summary>
    public MountOptions Mount { get; init; } = new();

    /// <summary>Options that apply while this node is the leader.</summary>
    public LeaderOptions Leader { get; init; } = new();

    /// <summary>Receives what the node is waiting for while it has no leader, and an empty string once it has one.
    /// Called on any thread; must not block.</summary>
    public Action<string> Waiting { get; init; } = static _ => { };

    /// <summary>Receives the node before it joins, so that its view of the cluster is available while it waits.
    /// </summary>
    public Action<ClusterNode> Joining { get; init; } = static _ => { };

    /// <summary>Receives elections, step-downs and recoveries. Called on any thread; must not block.</summary>
    public Action<ClusterEvent> Report { get; init; } = static _ => { };

    /// <summary>Receives whether another node is proven to have the same disks, and a message that says so or why not.
    /// Called on any thread; must not block.</summary>
    public Action<bool, string> DisksCompared { get; init; } = static (_, _) => { };

    /// <summary>Tracks the requests to the metadata device; null: the node creates one.</summary>
    public DeviceHealth? MetaHealth { get; init; }

    /// <summary>Tracks the requests to the data device; null: the node creates one.</summary>
    public DeviceHealth? DataHealth { get; init; }

    /// <summary>Mounts even if one device is an older copy.</summary>
    public bool AcceptsOlderDisk { get; init; }

    /// <summary>Refuses file locks under a leader that does not support them.</summary>
    public bool RequiresClusterFileLocks { get; init; }

    /// <summary>Receives why file locks do not exclude all mounts, and an empty string once they do again. Called on
    /// any thread; must not block.</summary>
    public Action<string> FileLocksLimited { get; init; } = static _ => { };

    /// <summary>Timeouts and poll intervals.</summary>
    public NodeTiming Timing { get; init; } = new();
}
