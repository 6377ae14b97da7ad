using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Cluster.Leader;

/// <summary>Takes a mount's short free extents back, so that they merge with their neighbors, and gives it others for
/// its small files. Owned by the holder of the leader's transaction.</summary>
/// <remarks>When free space is scarce, an exchange also sets the mount's ration, so that idle mounts do not hold the
/// few good extents (docs/internals/storage.md).</remarks>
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
    private static readonly TimeSpan ScarceInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ulong, Usage> _mounts = [];

    /// <summary>Decides whether a mount's next transaction begins with an exchange, which then counts as done.
    /// </summary>
    /// <returns>That, and the most data blocks that the mount may hold.</returns>
    public (bool Exchanges, ulong Limit) Plan(
        LeaderTransaction transaction, in LogTrees log, ulong target, bool mayHaveLinux)
    {
        ulong held = log.DataAvail.TotalLen, free = held + transaction.Super.DataAlloc.TotalLen;
        if (!_mounts.TryGetValue(log.Rid, out var usage))
            return (free > target, ulong.MaxValue);

        if (held < usage.GrantedBlocks)
            (usage.UsedBlocks, usage.UsedAt) = (usage.UsedBlocks + usage.GrantedBlocks - held, time.GetTimestamp());
        var age = time.GetElapsedTime(usage.ExchangedAt);
        bool isWriter = usage.UsedBlocks >= DataSpace.WriterBlocks
            && time.GetElapsedTime(usage.UsedAt) < ScarceInterval;

        // The kernel module cannot work with a small grant, and the last blocks are left to SpaceRebalancer.
        bool isScarce = transaction.Clients.Count > 1 && !mayHaveLinux
            && free >= 4 * DataSpace.IdleBlocks && free < target + (target / 2);
        bool isDue = !isScarce ? age >= Interval && free > target
            : age >= ScarceInterval || usage.UsedBlocks >= DataSpace.BlocksBetweenExchanges
                || held < (isWriter ? free / 2 : 2 * DataSpace.RefillThreshold);
        if (isDue)
            (usage.UsedBlocks, usage.ExchangedAt) = (0, time.GetTimestamp());
        return (isDue, !isScarce ? ulong.MaxValue : !isDue ? held : isWriter ? free / 4 * 3 : DataSpace.IdleBlocks);
    }

    /// <summary>Records the free blocks with which a mount's transaction begins.</summary>
    public void OnRefilled(LeaderTransaction transaction, in LogTrees log)
    {
        if (!_mounts.TryGetValue(log.Rid, out var usage))
        {
            foreach (ulong rid in _mounts.Keys)
                _ = !transaction.Clients.ContainsKey(rid) && _mounts.Remove(rid);
            _mounts.Add(log.Rid, usage = new Usage { ExchangedAt = time.GetTimestamp() });
        }

        usage.GrantedBlocks = log.DataAvail.TotalLen;
    }

    /// <summary>Moves gaps from a mount's tree to the volume's, or the other way.</summary>
    /// <returns>None and the mount's tree; NoSpace; or a read error.</returns>
    public static async ValueTask<(FsError Error, AllocRoot Avail)> MoveAsync(
        LeaderTransaction transaction, AllocRoot avail, bool isToMount, ulong ration = ulong.MaxValue)
    {
        var (from, into) = isToMount ? (transaction.Super.DataAlloc, avail) : (avail, transaction.Super.DataAlloc);
        var (extents, error) = (transaction.Extents, FsError.None);
        for (ulong order = 0; order < Keys.FreeOrder(ExtentAllocator.LargeBlocks); order++)
        {
            // A mount returns more than it gets, or its gaps would pile up.
            ulong limit = into.TotalLen + (isToMount ? Math.Min(MaxGivenBlocks, ration / 6) : 16 * MaxGivenBlocks);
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

    private sealed class Usage
    {
        public ulong GrantedBlocks;
        public long ExchangedAt;
        public long UsedAt;

        // Since the last exchange.
        public ulong UsedBlocks;
    }
}
