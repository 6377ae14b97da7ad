using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Takes a mount's short free extents back, so that they merge with their neighbors, and gives it others for
/// its small files. Owned by the holder of the leader's transaction.</summary>
/// <param name="time">Clock.</param>
internal sealed class GapExchange(TimeProvider time)
{
    // For each size class: at most so many gaps, and 32 MiB.
    private const int MaxGaps = 512;
    private const ulong MaxGivenBlocks = 8192;

    // Metadata blocks for the refill that follows.
    private const int KeptBlocks = LogTreesRelease.DataBudgetBlocks + 100;

    // An exchange can take milliseconds, which a series of fsyncs must not pay each time.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<ulong, long> _lastTimes = [];

    /// <summary>Whether a mount's next transaction should begin with an exchange. If so, it counts as done.</summary>
    public bool TryBegin(ulong rid)
    {
        foreach (var (other, last) in _lastTimes)
        {
            if (time.GetElapsedTime(last) >= Interval)
                _ = _lastTimes.Remove(other);
        }

        return _lastTimes.TryAdd(rid, time.GetTimestamp());
    }

    /// <summary>Moves gaps from a mount's tree to the volume's, or the other way.</summary>
    /// <returns>None and the mount's tree; NoSpace; or a read error.</returns>
    public static async ValueTask<(FsError Error, AllocRoot Avail)> MoveAsync(
        LeaderTransaction transaction, AllocRoot avail, bool isToMount)
    {
        var (from, into) = isToMount ? (transaction.Super.DataAlloc, avail) : (avail, transaction.Super.DataAlloc);
        var (extents, error) = (transaction.Extents, FsError.None);
        for (ulong order = 0; order < Keys.FreeOrder(ExtentAllocator.LargeBlocks); order++)
        {
            // A mount returns more than it gets, or its gaps would pile up.
            ulong limit = into.TotalLen + (isToMount ? MaxGivenBlocks : 16 * MaxGivenBlocks);
            for (int left = isToMount ? MaxGaps : 2 * MaxGaps;
                left > 0 && error == FsError.None && into.TotalLen < limit && transaction.RemainingBlocks > KeptBlocks;
                left--)
            {
                (error, var gap) = await extents.FindOfSizeAsync(from, order, CancellationToken.None);
                if (gap.Count == 0 || Keys.FreeOrder(gap.Count) != order)
                    break;
                (error, from, _) = await extents.TakeFoundAsync(from, gap, gap.Count, CancellationToken.None);
                if (error == FsError.None)
                    (error, into) = await extents.InsertAsync(into, gap, CancellationToken.None);
                if (!isToMount)
                    transaction.NoteFreedData(gap);
            }
        }

        transaction.Super.DataAlloc = isToMount ? from : into;
        return (error, isToMount ? into : from);
    }
}
