using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Changes;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Leases;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Storage;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Dependencies shared by all components of a node.</summary>
internal sealed class NodeContext
{
    private volatile LeaseChallenge? _challenge;

    /// <summary>Creates the context.</summary>
    public NodeContext()
    {
        Heard = new VoterLiveness(this);
        Exits = new ExitDetector(this);
        Storage = new StorageMonitor(this);
    }

    /// <summary>Mount ID.</summary>
    public required ulong Rid { get; init; }

    /// <summary>Metadata device.</summary>
    public required SharedDevice Meta { get; init; }

    /// <summary>Data device, as the mount and the leader use it.</summary>
    public required IBlockDevice Data { get; init; }

    /// <summary>Requests to <see cref="Meta"/> that hang or fail.</summary>
    public required DeviceHealth MetaHealth { get; init; }

    /// <summary>Requests to <see cref="Data"/> that hang or fail.</summary>
    public required DeviceHealth DataHealth { get; init; }

    /// <summary>Data device, for users that flush independently of the mount.</summary>
    public required SharedDevice SharedData { get; init; }

    /// <summary>A superblock of the volume; use only its immutable fields.</summary>
    public required SuperBlock Super { get; init; }

    /// <summary>The quorum slots.</summary>
    public required KnownSlots Quorum { get; init; }

    /// <summary>The sizes of the devices.</summary>
    public required KnownSizes Sizes { get; init; }

    /// <summary>Bit n: the volume has quorum slot n.</summary>
    public ushort Slots => Quorum.Current.Mask;

    /// <summary>Transport to the other nodes.</summary>
    public required INodeNetwork Network { get; init; }

    /// <summary>Fences other nodes.</summary>
    public required IFencing Fencing { get; init; }

    /// <summary>Which voters have sent messages.</summary>
    public VoterLiveness Heard { get; }

    /// <summary>Decides which kernel-module nodes may have sessions.</summary>
    public required LinuxAdmission Admission { get; init; }

    /// <summary>Limits of a leader.</summary>
    public required LeaderOptions Leader { get; init; }

    /// <summary>Timeouts and poll intervals.</summary>
    public required NodeTiming Timing { get; set; }

    /// <summary>Receives what the node is waiting for while it has no leader.</summary>
    public required Action<string> Waiting { get; init; }

    /// <summary>Receives elections, step-downs and recoveries.</summary>
    public required Action<ClusterEvent> Report { get; init; }

    /// <summary>Clock.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>The node's random source.</summary>
    public required Prng Prng { get; init; }

    /// <summary>Counters of the node.</summary>
    public required Counters Counters { get; init; }

    /// <summary>Detects mounts whose processes have exited.</summary>
    public ExitDetector Exits { get; }

    /// <summary>Detects that this host or the array has a storage failure.</summary>
    public StorageMonitor Storage { get; }

    /// <summary>Rewrites of this node's quorum block.</summary>
    public QuorumPulse Pulse { get; } = new();

    /// <summary>The tie-breaker; null unless this node has one of exactly two quorum slots.</summary>
    public DiskWitness? Witness { get; set; }

    /// <summary>This node's latest challenge of a leader; null if there was none. Thread-safe.</summary>
    public LeaseChallenge? Challenge { get => _challenge; set => _challenge = value; }

    /// <summary>Opens a separate accessor for the quorum blocks, so that readers never block the voter.</summary>
    public QuorumRecords OpenRecords() => new(Meta.Open(), Super.Header.Fsid, Quorum);

    /// <summary>Reads <see cref="Quorum"/> and <see cref="Sizes"/> from the superblock.</summary>
    public async ValueTask<FsError> RefreshSlotsAsync(CancellationToken cancellationToken)
    {
        var before = Quorum.Current;
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(Meta.Open(), cancellationToken);
        if (error != FsError.None)
            return error;
        Quorum.Learn(before, super);
        _ = await Sizes.FollowAsync(super.TotalMetaBlocks, super.TotalDataBlocks);
        return FsError.None;
    }
}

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
