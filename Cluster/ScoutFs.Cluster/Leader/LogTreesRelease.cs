using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Reclaims the allocators of a log tree and finalizes it.</summary>
internal static class LogTreesRelease
{
    /// <summary>Metadata blocks that moving data extents may use per commit.</summary>
    public const int DataBudgetBlocks = 250;

    /// <summary>Moves a log tree's srch file into the srch tree if it has reached a minimum size.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="log">The log tree; the caller stores it.</param>
    /// <param name="minBlocks">Minimum size in blocks; at least 1.</param>
    /// <returns>None and the log tree; NoSpace; or a read error.</returns>
    public static async ValueTask<(FsError Error, LogTrees Log)> RotateSrchAsync(
        LeaderTransaction transaction, LogTrees log, ulong minBlocks)
    {
        var file = log.SrchFile;
        if (file.Blocks < minBlocks || file.Ref.IsNone)
            return (FsError.None, log);
        transaction.Counters.Add(Counter.SrchRotateLog);
        var key = new ItemKey(KeyZone.Srch, 0, KeyType.SrchLog, file.Ref.Blkno);
        var error = await transaction.ForceAsync(LeaderTree.Srch, key, file);
        log.SrchFile = default;
        return (error, log);
    }

    /// <summary>
    /// Empties and finalizes the last log tree of a mount, over as many commits as needed. Its allocators are reclaimed
    /// no later than the commit that finalizes it.
    /// </summary>
    /// <param name="transaction">The transaction; restarted when the work is long.</param>
    /// <param name="rid">The mount.</param>
    /// <param name="isGone">The mount has unmounted or was fenced, so its zones are released.</param>
    /// <returns>None, also if there is nothing to finalize; NoSpace; or a read error.</returns>
    public static async ValueTask<FsError> FinalizeAsync(LeaderTransaction transaction, ulong rid, bool isGone)
    {
        while (transaction.TryLastLogTrees(rid, out var log) && !log.IsFinalized)
        {
            (var error, log) = await EmptyAsync(transaction, log);
            bool isEmpty = log.DataAvail.TotalLen == 0 && log.DataFreed.TotalLen == 0;
            if (error == FsError.None && isEmpty)
            {
                log.CommitTransSeq = log.GetTransSeq;
                log.Flags = log.Flags | LogTrees.FlagFinalized;
                log.FinalizeSeq = transaction.NextSeq();
                if (isGone)
                {
                    log.DataAllocZones = default;
                    log.DataAllocZoneBlocks = 0;
                }
            }

            if (error == FsError.None)
                error = await transaction.StoreLogTreesAsync(log);
            if (error == FsError.None && !isEmpty)
                error = await transaction.RestartAsync();
            if (error != FsError.None)
                return error;
        }

        return FsError.None;
    }

    private static async ValueTask<(FsError Error, LogTrees Log)> EmptyAsync(
        LeaderTransaction transaction, LogTrees log)
    {
        (var error, log) = await RotateSrchAsync(transaction, log, minBlocks: 1);
        if (error == FsError.None)
            error = await transaction.ReclaimListAsync(log.MetaFreed);
        log.MetaFreed = default;
        if (error == FsError.None)
            error = await transaction.ReclaimListAsync(log.MetaAvail);
        log.MetaAvail = default;
        if (error == FsError.None)
            (error, log.DataAvail) = await transaction.FreeDataAsync(log.DataAvail, DataBudgetBlocks);
        if (error == FsError.None && log.DataAvail.TotalLen == 0)
            (error, log.DataFreed) = await transaction.FreeDataAsync(log.DataFreed, DataBudgetBlocks);
        return (error, log);
    }
}
