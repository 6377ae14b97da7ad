using System;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Storage;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Liveness;

/// <summary>A leader's proof, in its quorum block, that it has isolated itself and needs no fence.</summary>
/// <remarks>Corrupt metadata isolates one leader after another. Without this proof each successor would fence its
/// predecessor, and a fence program would power off healthy hosts. The proof is the END event, which a user-mode mount
/// writes only after its last other write.</remarks>
internal static class IsolationRecord
{
    // A node whose I/O takes longer records nothing, and is fenced.
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Waits for the node's I/O in flight, then records that its term and its mount have ended.</summary>
    /// <param name="context">The node.</param>
    /// <param name="cut">The isolation switch of its devices.</param>
    /// <param name="meta">The metadata device, bypassing that switch.</param>
    /// <param name="slot">The node's quorum slot.</param>
    public static async Task WriteAsync(NodeEnvironment context, IsolationSwitch cut, IBlockDevice meta, int slot)
    {
        cut.Trip();
        long start = context.Time.GetTimestamp();
        while (!cut.IsDrained)
        {
            if (context.Time.GetElapsedTime(start) >= DrainTimeout)
                return;
            _ = await context.Time.DelayAsync(context.Timing.Connect, default);
        }

        using var records = new QuorumRecords(meta, context.Super);
        var (error, block) = await records.ReadAsync(slot, default);
        ulong term = QuorumSnapshot.Event(block, QuorumEventKind.Elect).Term;
        var now = context.Time.GetElapsedTime(0);
        if (error == FsError.None)
            error = await records.WriteAsync(slot, context.Rid, QuorumEventKind.Stop, term, now);
        if (error == FsError.None)
            _ = await records.WriteAsync(slot, context.Rid, QuorumEventKind.End, term, now);
    }

    /// <summary>Whether a mount has recorded that it will never write again.</summary>
    public static bool Exists(QuorumSnapshot snapshot, ulong rid) => snapshot.Slots.Any(slot =>
        QuorumSnapshot.Event(slot.Block, QuorumEventKind.End) is var end
        && end.Rid == rid && end.Pad == QuorumEvent.MarkOf(rid, isStandalone: false));
}
