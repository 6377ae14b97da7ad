using System;
using System.Collections.Generic;
using System.Linq;
using System.Numerics;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leases;

/// <summary>The disk's half of a lease renewal: finds the term whose leader has no successor, and makes and answers
/// challenges (docs/internals/leases.md).</summary>
/// <remarks>Not thread-safe.</remarks>
/// <param name="context">The node.</param>
/// <param name="mayWrite">Whether it has a quorum slot, and may write its block now.</param>
/// <param name="isConnected">Whether a mount has a session with this node as its leader.</param>
internal sealed class TermCheck(NodeEnvironment context, Func<bool> mayWrite, Func<ulong, bool> isConnected)
    : IDisposable
{
    // A voter that has lost its leader writes its block several times within this time.
    private static readonly TimeSpan RecentWrite = TimeSpan.FromSeconds(1);

    private readonly QuorumRecords _records = context.OpenRecords();
    private readonly IBlockDevice _meta = context.Meta.Open();
    private readonly (ulong WriteNr, long? At)[] _writes = new (ulong, long?)[FormatConstants.QuorumSlots];
    private volatile QuorumSnapshot _snapshot = new([]);
    private SlotConfiguration? _slots;

    // Write numbers only grow, so their sum changes with every write. The leader has answered all up to this sum.
    private ulong _answeredWrites;

    /// <summary>Whether this node leads, and must write its block before a check can succeed.</summary>
    public bool IsChallenged { get; private set; }

    /// <summary>Whether the last check found a node that was elected after the leader, and has stopped.</summary>
    public bool HasSeenSuccessor { get; private set; }

    /// <summary>The slots that had user-mode nodes at the last check; none if any had a kernel-module node, which
    /// could have moved since. Thread-safe.</summary>
    public IEnumerable<QuorumSlot> UserModeSlots => _snapshot.Slots is var slots
        && !slots.Any(static one => QuorumSnapshot.HasLinux(one.Block))
            ? slots.Where(static one => QuorumSnapshot.HasNode(one.Block)).Select(static one => one.Slot)
            : [];

    /// <summary>Finds the term in which a lease may start at the time of this call.</summary>
    /// <returns>The term; or 0 and a clause that says why there is none.</returns>
    public async ValueTask<(ulong Term, string Obstacle)> RunAsync(CancellationToken cancellationToken)
    {
        bool hasAnswered = IsChallenged && await WriteAsync(cancellationToken);
        if (hasAnswered)
            _answeredWrites = SumWritesOfOthers();
        var (error, snapshot) = await _records.ReadTogetherAsync(cancellationToken);
        if (error != FsError.None)
            return (0, $"the quorum blocks cannot be read ({FsErrorTable.TextOf(error)})");
        Learn(snapshot);
        bool hasLeader = snapshot.TryFindLeader(out var leader);
        bool isOwn = hasLeader && snapshot.Slots.Any(one =>
            QuorumSnapshot.Event(one.Block, QuorumEventKind.Elect) is var elect
            && elect.Term == leader.Term && elect.Rid == context.Rid);
        IsChallenged = isOwn && SumWritesOfOthers() != _answeredWrites;
        HasSeenSuccessor = snapshot.HasElectedAfter(leader.Term);
        var (metaBlocks, dataBlocks) = _records.TotalBlocks;
        if (await context.Sizes.FollowAsync(metaBlocks, dataBlocks) is { Length: > 0 } tooSmall)
            return (0, tooSmall);
        if (!hasLeader)
            return (0, "the volume has no leader");
        if (IsChallenged && !hasAnswered)
            return (0, "it cannot write its quorum block");
        if (isOwn && IsOutnumbered())
            return (0, "it leads, but a majority of the voters cannot reach it");

        // A successor that has stopped no longer counts as the leader, but it may have reclaimed this mount.
        return HasSeenSuccessor && await IsRecordedAsync(cancellationToken) != true
            ? (0, "another node was elected after its leader")
            : (leader.Term, "");
    }

    /// <summary>Challenges the leader that the last check found, unless an earlier challenge is unanswered.</summary>
    public async ValueTask ChallengeAsync(CancellationToken cancellationToken)
    {
        if (!_snapshot.TryFindLeader(out var leader) || leader.Rid == context.Rid)
            return;
        ulong writeNr = _writes[leader.Slot.Nr].WriteNr;
        if (context.Challenge is { } earlier && earlier.Rid == leader.Rid && earlier.WriteNr == writeNr)
            return;
        if (await WriteAsync(cancellationToken))
            context.Challenge = new LeaseChallenge(leader.Rid, leader.Slot.Nr, writeNr, context.Time.GetTimestamp());
    }

    /// <summary>Whether the volume records this mount; null if that is unknown.</summary>
    public ValueTask<bool?> IsRecordedAsync(CancellationToken cancellationToken) =>
        RecordedClients.HasAsync(_meta, context.Rid, cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _records.Dispose();

    private async ValueTask<bool> WriteAsync(CancellationToken cancellationToken) =>
        mayWrite() && await context.Pulse.RequestAsync().OrCancelledAsync(cancellationToken) == FsError.None;

    private void Learn(QuorumSnapshot snapshot)
    {
        // Sums over different slots cannot be compared.
        if (context.Quorum.Current is var slots && slots != _slots)
            (_slots, _answeredWrites) = (slots, 0);
        foreach (var (slot, block) in snapshot.Slots)
        {
            if (_writes[slot.Nr].WriteNr != block.WriteNr)
                _writes[slot.Nr] = (block.WriteNr, _snapshot.Slots.Count == 0 ? null : context.Time.GetTimestamp());
        }

        _snapshot = snapshot;
    }

    private ulong SumWritesOfOthers() => _snapshot.Slots.Where(one => RidOf(one.Block) != context.Rid)
        .Aggregate(0UL, static (sum, one) => sum + one.Block.WriteNr);

    // A successor of an earlier release does not wait for leases, so this one must expire before the election.
    private bool IsOutnumbered() => BitOperations.PopCount(context.Slots) > 2
        && _snapshot.Slots.Count(one => IsRunningApart(one.Slot, RidOf(one.Block)))
            >= QuorumMember.VotesNeeded(context.Slots);

    private bool IsRunningApart(QuorumSlot slot, ulong rid) => rid != context.Rid
        && _writes[slot.Nr].At is { } at && context.Time.GetElapsedTime(at) < RecentWrite
        && !isConnected(rid);

    private static ulong RidOf(in QuorumBlock block) => QuorumSnapshot.Event(block, QuorumEventKind.Begin).Rid;
}
