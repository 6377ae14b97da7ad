using System;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>What all parts of a node share.</summary>
internal sealed record NodeContext
{
    /// <summary>The node's mount.</summary>
    public required ulong Rid { get; init; }

    /// <summary>Metadata device.</summary>
    public required SharedDevice Meta { get; init; }

    /// <summary>Data device.</summary>
    public required IBlockDevice Data { get; init; }

    /// <summary>A super block of the volume, for what never changes.</summary>
    public required SuperBlock Super { get; init; }

    /// <summary>Bit n: the volume has quorum slot n.</summary>
    public ushort Slots => QuorumSlot.MaskOf(Super.QuorumConfig);

    /// <summary>Way to the other nodes.</summary>
    public required INodeNetwork Network { get; init; }

    /// <summary>Cuts others off.</summary>
    public required IFencing Fencing { get; init; }

    /// <summary>Which voters have sent messages.</summary>
    public required HeardVoters Heard { get; init; }

    /// <summary>Which nodes with the Linux module may have sessions.</summary>
    public required LinuxAdmission Admission { get; init; }

    /// <summary>Limits of a leader.</summary>
    public required LeaderOptions Leader { get; init; }

    /// <summary>How long who is waited for.</summary>
    public required NodeTiming Timing { get; init; }

    /// <summary>Told what the node waits for while it has no leader.</summary>
    public required Action<string> Waiting { get; init; }

    /// <summary>Receives elections, step-downs and recoveries.</summary>
    public required Action<ClusterEvent> Report { get; init; }

    /// <summary>Clock.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Randomness of the node.</summary>
    public required Prng Prng { get; init; }

    /// <summary>Counters of the node.</summary>
    public required Counters Counters { get; init; }

    /// <summary>Opens the quorum blocks for one user, so that a voter never waits for a part that only looks.</summary>
    public QuorumRecords OpenRecords() => new(Meta.Open(), Super);
}

/// <summary>How long nodes wait for each other (cluster §0).</summary>
public sealed record NodeTiming
{
    /// <summary>How long a silent leader is trusted, 2..60 s.</summary>
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a new leader waits for an earlier one that lives to say that it has stopped.</summary>
    public TimeSpan StepDown { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a new leader waits until earlier ones are fenced.</summary>
    public TimeSpan LeaderFence { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long any other fence may take.</summary>
    public TimeSpan Fence { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a new leader waits for the mounts of the last one.</summary>
    public TimeSpan Recovery { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a new leader waits for a mount that only an administrator has declared dead.</summary>
    public TimeSpan ConfirmedRecovery { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a mount without a connection keeps what it has.</summary>
    public TimeSpan Reconnect { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Pause between looks whether a mount that is waited for is dead.</summary>
    public TimeSpan LivenessPollInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Pause before what a gone mount had is taken back again after an error.</summary>
    public TimeSpan Reclaim { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Pause between looks for a leader.</summary>
    public TimeSpan Connect { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How long an attempt to connect may take.</summary>
    public TimeSpan ConnectAttempt { get; init; } = TimeSpan.FromSeconds(5);
}
