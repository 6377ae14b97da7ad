using System;
using ScoutFs.Cluster.Leader;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Cluster.Nodes;

/// <summary>How a node takes part in a cluster.</summary>
public sealed record ClusterNodeOptions
{
    /// <summary>Quorum slot whose address is this node's, 0..14; null: it only mounts.</summary>
    public int? Slot { get; init; }

    /// <summary>Number of the mount, neither 0 nor all ones, never used before; null: drawn.</summary>
    public ulong? Rid { get; init; }

    /// <summary>Where the volume is mounted, for commands in messages.</summary>
    public string MountPoint { get; init; } = "DIR";

    /// <summary>The mount.</summary>
    public MountOptions Mount { get; init; } = new();

    /// <summary>The leader, whenever this node leads.</summary>
    public LeaderOptions Leader { get; init; } = new();

    /// <summary>Told what the node waits for while it has no leader; empty: it has one. Any thread, and must not wait.
    /// </summary>
    public Action<string> Waiting { get; init; } = static _ => { };

    /// <summary>Receives the node before it joins, so that its view of the cluster is available while it waits.
    /// </summary>
    public Action<ClusterNode> Joining { get; init; } = static _ => { };

    /// <summary>Receives elections, step-downs and recoveries. Any thread, and must not block.</summary>
    public Action<ClusterEvent> Report { get; init; } = static _ => { };

    /// <summary>How long the node waits for others.</summary>
    public NodeTiming Timing { get; init; } = new();
}
