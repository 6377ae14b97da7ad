using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Quorum;

/// <summary>A leader as recorded in its slot's quorum block.</summary>
/// <param name="Slot">The slot in which it was elected.</param>
/// <param name="Rid">Its mount.</param>
/// <param name="Term">Its term.</param>
/// <param name="Time">Its host's clock at the election, which may count from the host's boot.</param>
public readonly record struct QuorumLeader(QuorumSlot Slot, ulong Rid, ulong Term, TimeSpan Time)
{
    /// <summary>It is a user-mode node in cluster mode: neither a kernel-module node, which uses another transport, nor
    /// a standalone mount.</summary>
    public bool IsInCluster { get; init; }

    /// <summary>It is a user-mode node in standalone mode.</summary>
    public bool IsStandalone { get; init; }
}

/// <summary>The contents of a volume's quorum blocks at the time they were read.</summary>
/// <param name="Slots">Configured slots with their blocks, ascending.</param>
public sealed record QuorumSnapshot(IReadOnlyList<(QuorumSlot Slot, QuorumBlock Block)> Slots)
{
    /// <summary>Greatest term of any event; 0: none yet.</summary>
    public ulong MaxTerm => Slots.Select(slot => QuorumLiveness.MaxTerm(slot.Block)).DefaultIfEmpty().Max();

    /// <summary>The last term whose leader recorded that all earlier leaders are fenced; 0: none.</summary>
    public ulong FencedTerm => QuorumLiveness.FencedTerm(Slots.Select(slot => slot.Block));

    /// <summary>Finds the leader that mounts should connect to. It may have crashed.</summary>
    /// <returns>False if there is none. A leader that a successor has fenced is ignored, even without a STOP
    /// event.</returns>
    public bool TryFindLeader(out QuorumLeader leader)
    {
        leader = default;
        ulong fenced = FencedTerm;
        foreach (var (slot, block) in Slots)
        {
            var elect = block.Events[(int)QuorumEventKind.Elect];
            if (elect.Term > block.Events[(int)QuorumEventKind.Stop].Term && elect.Term > leader.Term
                && elect.Term >= fenced)
            {
                leader = LeaderOf(slot, elect);
            }
        }

        return leader.Term != 0;
    }

    /// <summary>Finds the earlier leaders that a new leader must fence before it reads the volume.</summary>
    /// <param name="rid">The new leader.</param>
    /// <param name="term">Its term.</param>
    public IReadOnlyList<QuorumLeader> FindOldLeaders(ulong rid, ulong term)
    {
        // A FENCE event means that all leaders of earlier terms are fenced.
        ulong fenced = FencedTerm;
        var leaders = new List<QuorumLeader>();
        foreach (var (slot, block) in Slots)
        {
            var elect = Event(block, QuorumEventKind.Elect);
            var fence = Event(block, QuorumEventKind.Fence);
            ulong stopped = Event(block, QuorumEventKind.Stop).Term;
            if (elect.Term > stopped)
                Add(slot, elect);

            // A server whose ELECT a later mount of the slot has overwritten.
            if (fence.Term > stopped && fence.Term < elect.Term.Value)
                Add(slot, fence);
        }

        return leaders;

        void Add(QuorumSlot slot, QuorumEvent found)
        {
            bool isOld = found.Term != 0 && found.Term >= fenced && found.Term <= term;
            if (isOld && found.Rid != rid && leaders.All(leader => leader.Rid != found.Rid))
                leaders.Add(LeaderOf(slot, found));
        }
    }

    /// <summary>Finds the last transfer of leadership; null if there was none, or if any leader but its successor has
    /// been elected or any leader has stopped since.</summary>
    public Handover? FindHandover()
    {
        var last = Slots.Select(static one => Handover.Of(one.Slot.Nr, one.Block)).MaxBy(static one => one?.Term);
        return last is { } found && Slots.All(one => found.Term
            >= Event(one.Block, one.Slot.Nr == found.To ? QuorumEventKind.Stop : QuorumEventKind.Elect).Term)
            ? found
            : null;
    }

    /// <summary>Whether another mount was elected in a term, even if it has stopped since.</summary>
    public bool HasElectedAnother(ulong rid, ulong term) => Slots.Any(slot =>
        Event(slot.Block, QuorumEventKind.Elect) is var elect && elect.Term == term && elect.Rid != rid);

    /// <summary>Whether any mount was elected in a later term, even if it has stopped since.</summary>
    public bool HasElectedAfter(ulong term) =>
        Slots.Any(slot => Event(slot.Block, QuorumEventKind.Elect).Term > term);

    /// <summary>Whether a user-mode cluster node occupies a slot. It may have crashed.</summary>
    public static bool HasNode(in QuorumBlock block)
    {
        var begin = Event(block, QuorumEventKind.Begin);
        return QuorumLiveness.IsTaken(block) && begin.Pad == QuorumEvent.MarkOf(begin.Rid, isStandalone: false);
    }

    /// <summary>Whether a kernel-module node occupies a slot. It may have crashed.</summary>
    public static bool HasLinux(in QuorumBlock block) => QuorumLiveness.IsTaken(block) && WasLastUsedByLinux(block);

    /// <summary>Whether the last member that used a slot ran the kernel module; it may have unmounted.</summary>
    public static bool WasLastUsedByLinux(in QuorumBlock block)
    {
        var begin = Event(block, QuorumEventKind.Begin);
        return begin.WriteNr != 0UL && begin.Pad != QuorumEvent.MarkOf(begin.Rid, isStandalone: false)
            && begin.Pad != QuorumEvent.MarkOf(begin.Rid, isStandalone: true);
    }

    /// <summary>An event of a block.</summary>
    public static QuorumEvent Event(in QuorumBlock block, QuorumEventKind kind) => block.Events[(int)kind];

    /// <summary>The timestamp of an event.</summary>
    public static TimeSpan TimeOf(in QuorumEvent found) =>
        new((long)(found.Sec % ((ulong)long.MaxValue / TimeSpan.TicksPerSecond)) * TimeSpan.TicksPerSecond
            + (found.Nsec / TimeSpan.NanosecondsPerTick));

    private static QuorumLeader LeaderOf(QuorumSlot slot, in QuorumEvent found) =>
        new(slot, found.Rid, found.Term, TimeOf(found))
        {
            IsInCluster = found.Pad == QuorumEvent.MarkOf(found.Rid, isStandalone: false),
            IsStandalone = found.Pad == QuorumEvent.MarkOf(found.Rid, isStandalone: true),
        };
}
