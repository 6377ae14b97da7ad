using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Quorum;

/// <summary>A leader as its slot's quorum block shows it.</summary>
/// <param name="Slot">Where it was elected.</param>
/// <param name="Rid">Its mount.</param>
/// <param name="Term">Its term.</param>
/// <param name="Time">Its machine's clock at that time, which may have started at the machine's boot.</param>
public readonly record struct QuorumLeader(QuorumSlot Slot, ulong Rid, ulong Term, TimeSpan Time)
{
    /// <summary>It is a node of a cluster of this product: no node of Linux scoutfs, which speaks another protocol, and
    /// none that has the volume alone.</summary>
    public bool IsInCluster { get; init; }

    /// <summary>It is a node of this product that has the volume alone.</summary>
    public bool IsAlone { get; init; }
}

/// <summary>What the quorum blocks of a volume said when they were read.</summary>
/// <param name="Slots">Configured slots with their blocks, ascending.</param>
public sealed record QuorumSnapshot(IReadOnlyList<(QuorumSlot Slot, QuorumBlock Block)> Slots)
{
    /// <summary>Greatest term of any event; 0: none yet.</summary>
    public ulong MaxTerm => Slots.Select(slot => QuorumLiveness.MaxTerm(slot.Block)).DefaultIfEmpty().Max();

    /// <summary>The last term whose leader had all earlier ones fenced; 0: none.</summary>
    public ulong FencedTerm => QuorumLiveness.FencedTerm(Slots.Select(slot => slot.Block));

    /// <summary>The leader that mounts should talk to, dead or alive (cluster §2.6).</summary>
    /// <returns>False: nobody leads. Who was fenced by a later leader does not either, whatever his record says.
    /// </returns>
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

    /// <summary>The earlier leaders that a new one must know dead before it reads the volume (cluster §2.5).</summary>
    /// <param name="rid">The new leader.</param>
    /// <param name="term">Its term.</param>
    public IReadOnlyList<QuorumLeader> FindOldLeaders(ulong rid, ulong term)
    {
        // Who recorded FENCE has fenced everybody of earlier terms.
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

    /// <summary>True when somebody else was elected in a term, whatever has become of him.</summary>
    public bool HasElectedAnother(ulong rid, ulong term) => Slots.Any(slot =>
        Event(slot.Block, QuorumEventKind.Elect) is var elect && elect.Term == term && elect.Rid != rid);

    /// <summary>True when somebody was elected in a later term, whatever has become of him.</summary>
    public bool HasElectedAfter(ulong term) =>
        Slots.Any(slot => Event(slot.Block, QuorumEventKind.Elect).Term > term);

    /// <summary>Whether a node of a cluster of this product has a slot at present; perhaps it has crashed.</summary>
    public static bool HasNode(in QuorumBlock block)
    {
        var begin = Event(block, QuorumEventKind.Begin);
        return QuorumLiveness.IsTaken(block) && begin.Pad == QuorumEvent.MarkOf(begin.Rid, isAlone: false);
    }

    /// <summary>Whether a member with the Linux module has a slot at present; perhaps it has crashed.</summary>
    public static bool HasLinux(in QuorumBlock block) => QuorumLiveness.IsTaken(block) && WasLastUsedByLinux(block);

    /// <summary>Whether the last member that used a slot ran the kernel module; it may have unmounted.</summary>
    public static bool WasLastUsedByLinux(in QuorumBlock block)
    {
        var begin = Event(block, QuorumEventKind.Begin);
        return begin.WriteNr != 0UL && begin.Pad != QuorumEvent.MarkOf(begin.Rid, isAlone: false)
            && begin.Pad != QuorumEvent.MarkOf(begin.Rid, isAlone: true);
    }

    /// <summary>An event of a block.</summary>
    public static QuorumEvent Event(in QuorumBlock block, QuorumEventKind kind) => block.Events[(int)kind];

    /// <summary>The clock of an event.</summary>
    public static TimeSpan TimeOf(in QuorumEvent found) =>
        new((long)(found.Sec % ((ulong)long.MaxValue / TimeSpan.TicksPerSecond)) * TimeSpan.TicksPerSecond
            + (found.Nsec / TimeSpan.NanosecondsPerTick));

    private static QuorumLeader LeaderOf(QuorumSlot slot, in QuorumEvent found) =>
        new(slot, found.Rid, found.Term, TimeOf(found))
        {
            IsInCluster = found.Pad == QuorumEvent.MarkOf(found.Rid, isAlone: false),
            IsAlone = found.Pad == QuorumEvent.MarkOf(found.Rid, isAlone: true),
        };
}
