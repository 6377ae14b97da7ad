using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Context;

/// <summary>Dependencies shared by all components of a node.</summary>
internal abstract class NodeEnvironment
{
    private volatile LeaseChallenge? _challenge;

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

    /// <summary>Rewrites of this node's quorum block.</summary>
    public QuorumPulse Pulse { get; } = new();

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
