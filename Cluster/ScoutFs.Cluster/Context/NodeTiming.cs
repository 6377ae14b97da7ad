using System;

namespace ScoutFs.Cluster.Context;

/// <summary>Timeouts and poll intervals of a cluster node.</summary>
public sealed record NodeTiming
{
    /// <summary>Heartbeat timeout, 2..60 s.</summary>
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a new leader waits for a former leader whose slot another mount has taken. One that still
    /// has its slot gets <see cref="Heartbeat"/> to record that it has stopped.</summary>
    public TimeSpan StepDown { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Timeout for fencing former leaders.</summary>
    public TimeSpan LeaderFence { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Timeout for fencing any other mount.</summary>
    public TimeSpan Fence { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a new leader waits for the mounts of its predecessor.</summary>
    public TimeSpan Recovery { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a new leader waits for a mount that only an administrator has declared dead.</summary>
    public TimeSpan ConfirmedRecovery { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a disconnected mount has to reconnect before it is fenced.</summary>
    public TimeSpan Reconnect { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How long a mount's host must refuse connections before its process counts as exited, 1..60 s. A node
    /// that restarts within this time vouches for its former mount before a fence begins.</summary>
    public TimeSpan Exit { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long this node's I/O may hang or fail while that of other nodes works, before it isolates itself.
    /// Zero: indefinitely.</summary>
    public TimeSpan Storage { get; init; } = TimeSpan.FromSeconds(40);

    /// <summary>Interval of checks whether an awaited mount is dead.</summary>
    public TimeSpan LivenessPollInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Retry interval of a failed reclaim.</summary>
    public TimeSpan Reclaim { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Interval of polls for a leader.</summary>
    public TimeSpan Connect { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Timeout of one connection attempt.</summary>
    public TimeSpan ConnectAttempt { get; init; } = TimeSpan.FromSeconds(5);
}
