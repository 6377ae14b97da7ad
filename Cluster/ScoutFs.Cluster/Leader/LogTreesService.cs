using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Recovery;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Opens and commits the transactions of mounts.</summary>
internal sealed class LogTreesService
{
    /// <summary>Number of entries to which a mount's list of free metadata blocks is filled.</summary>
    public const int MetaTarget = FormatConstants.ListBlockEntries;

    /// <summary>Size in blocks at which a srch file is rotated out of its log tree.</summary>
    public const ulong SrchRotateBlocks = 16;

    /// <summary>Minimum length at which a mount's freed list is reclaimed when its next transaction is opened ahead.
    /// Reclaiming requires reading and rewriting the list.</summary>
    public const ulong GivenBlocks = 64;

    // With several mounts, those reads are not served by a shared cache, so lists are exchanged in larger batches: this
    // part of a full list.
    private const int ClusterBatchesPerList = 32;

    private readonly LeaderCommit _commit;
    private readonly LogMergeStart _mergeStart;
    private readonly SpaceRebalancer _sharing;
    private readonly GapExchange _gaps;
    private readonly RecoveryTracker _recovery;
    private readonly bool _opensAhead;

    /// <summary>Creates the service.</summary>
    public LogTreesService(
        LeaderCommit commit,
        LogMergeStart mergeStart,
        SpaceRebalancer sharing,
        GapExchange gaps,
        RecoveryTracker recovery,
        LeaderOptions options)
    {
        _opensAhead = options.OpensAhead;
        _commit = commit;
        _mergeStart = mergeStart;
        _sharing = sharing;
        _gaps = gaps;
        _recovery = recovery;
    }

    /// <summary>Returns whether there is work that requires a mount to have no open transaction.</summary>
    public Func<bool> MustPause { get; set; } = static () => false;

    /// <summary>Opens a mount's next transaction, or returns the one that is already open.</summary>
    /// <returns>None; Isolated if the mount has been reclaimed; Invalid for an inconsistent item; NoSpace; or a device
    /// or corruption error.</returns>
    public ValueTask<(FsError Error, LogTrees LogTrees)> GetAsync(ulong rid, CancellationToken cancellationToken) =>
        _commit.RunAsync<LogTrees>(transaction => GetAsync(transaction, rid, cancellationToken), cancellationToken);

    /// <summary>Commits a mount's open transaction, and opens the next one if no other work is due.</summary>
    /// <remarks>The mount requests the next transaction immediately, so opening it ahead saves a commit.</remarks>
    /// <returns>None, also if it is already committed; Io for a wrong rid or seq; NotFound; Isolated if the mount has
    /// been reclaimed; NoSpace; or a device or corruption error.</returns>
    public async ValueTask<FsError> CommitAsync(ulong rid, LogTrees logTrees, CancellationToken cancellationToken)
    {
        bool isOpening = false;
        var error = await _commit.RunAsync(
            async transaction =>
            {
                var error = await CommitAsync(transaction, rid, logTrees);
                isOpening = error == FsError.None && MayOpen(transaction, rid);
                if (isOpening)
                    (error, _, _) = await OpenPartAsync(transaction, rid, BatchBlocksOf(transaction));
                return error;
            },
            cancellationToken);

        // A failure to open the next transaction must not prevent the commit of this one.
        return error == FsError.None || !isOpening
            ? error
            : await _commit.RunAsync(transaction => CommitAsync(transaction, rid, logTrees), cancellationToken);
    }

    /// <summary>Stores the state of a mount's open transaction, and leaves its allocators and srch file to it.
    /// </summary>
    /// <remarks>The item's max_item_seq gets a new seq, by which a repair orders the versions of the item.</remarks>
    /// <returns>None and that seq; Io if the transaction is not open; otherwise as the commit.</returns>
    public ValueTask<(FsError Error, ulong Seq)> CheckpointAsync(
        ulong rid, LogTrees logTrees, CancellationToken cancellationToken) => _commit.RunAsync<ulong>(
        async transaction =>
        {
            var error = Accept(transaction, rid, ref logTrees, out bool isCommitted);
            if (error != FsError.None || isCommitted)
                return (error.Or(FsError.Io), 0);

            // During lock recovery, items can have write seqs of an earlier leader that this one does not know yet.
            _commit.RaiseSeq(logTrees.MaxItemSeq);
            logTrees.MaxItemSeq = transaction.NextSeq();
            return (await transaction.StoreLogTreesAsync(logTrees), logTrees.MaxItemSeq);
        },
        cancellationToken);

    /// <summary>Returns the seq up to which every transaction is committed; all later ones have greater seqs.</summary>
    public ValueTask<(FsError Error, ulong Seq)> GetLastSeqAsync(CancellationToken cancellationToken) =>
        _commit.InspectAsync<ulong>(
            () =>
            {
                // Check both tables: an uncommitted open may take effect at any time, and an uncommitted close may
                // still be rolled back.
                ulong seq = _commit.Seq - 1;
                LowerBelowOpen(_commit.Stable.Logs.Values, ref seq);
                LowerBelowOpen(_commit.Logs.Values, ref seq);
                return new((FsError.None, seq));
            },
            cancellationToken);

    private void LowerBelowOpen(IEnumerable<LogTrees> logs, ref ulong seq)
    {
        foreach (var log in logs)
        {
            if (log.GetTransSeq > log.CommitTransSeq && !log.IsFinalized && _commit.Clients.ContainsKey(log.Rid))
                seq = Math.Min(seq, log.GetTransSeq - 1);
        }
    }

    // The mount may have been fenced and reclaimed while its request waited; it then gets no transaction.
    private static FsError LastOrNew(LeaderTransaction transaction, ulong rid, out LogTrees log)
    {
        log = default;
        if (!transaction.Clients.ContainsKey(rid))
            return FsError.Isolated;
        if (!transaction.TryLastLogTrees(rid, out var last) || last.IsFinalized)
        {
            log = new LogTrees
            {
                Rid = rid,
                Nr = last.Nr + 1,
                GetTransSeq = last.GetTransSeq,
                CommitTransSeq = last.CommitTransSeq,
            };
            return FsError.None;
        }

        log = last;
        return log.CommitTransSeq > log.GetTransSeq ? FsError.Invalid : FsError.None;
    }

    private async ValueTask<(FsError Error, LogTrees LogTrees)> GetAsync(
        LeaderTransaction transaction, ulong rid, CancellationToken cancellationToken)
    {
        var error = LastOrNew(transaction, rid, out var log);
        if (error != FsError.None || log.GetTransSeq > log.CommitTransSeq)
            return (error, log);
        error = await _mergeStart.RunAsync(transaction, rid, cancellationToken);
        if (error == FsError.None)
            error = await _sharing.CollectAsync(transaction, rid, cancellationToken);
        return error == FsError.None ? await OpenAsync(transaction, rid) : (error, default);
    }

    private static ulong BatchBlocksOf(LeaderTransaction transaction) => transaction.Clients.Count > 1
        ? Math.Max(GivenBlocks, (ulong)(transaction.MountListBlocks / ClusterBatchesPerList))
        : GivenBlocks;

    // Do not open ahead while the seqs of held locks are unknown, a merge may be due, or blocks are scarce. Nor with
    // kernel-module nodes: a Linux successor fails a repeated commit with EIO once the item has a newer get_trans_seq,
    // and Linux mounts retry it forever.
    private bool MayOpen(LeaderTransaction transaction, ulong rid) =>
        _opensAhead && !_commit.MayHaveLinux() && !MustPause() && _recovery.LocksRecovered.IsCompletedSuccessfully
        && transaction.TryLastLogTrees(rid, out var log) && log.GetTransSeq == log.CommitTransSeq
        && transaction.FreeBlocks > 2 * transaction.ReservedBlocks
        && !_mergeStart.MayBeDue(transaction, rid) && !SpaceRebalancer.IsDue(transaction, rid);

    private async ValueTask<(FsError Error, LogTrees LogTrees)> OpenAsync(LeaderTransaction transaction, ulong rid)
    {
        while (true)
        {
            var (error, log, isDone) = await OpenPartAsync(transaction, rid, minGivenBlocks: 0);
            if (isDone || error != FsError.None)
                return (error, log);
            error = await transaction.RestartAsync();
            if (error != FsError.None)
                return (error, log);
        }
    }

    // Reclaims the mount's freed blocks and refills its allocators. Many data extents take several commits.
    private async ValueTask<(FsError Error, LogTrees LogTrees, bool IsDone)> OpenPartAsync(
        LeaderTransaction transaction, ulong rid, ulong minGivenBlocks)
    {
        var error = LastOrNew(transaction, rid, out var log);
        if (error == FsError.None)
            error = await transaction.OpenAsync();
        if (log.MetaFreed.TotalNr >= minGivenBlocks)
        {
            // The mount has written both lists, so read them concurrently.
            if (log.MetaAvail.FirstNr + Math.Max(minGivenBlocks, GivenBlocks) <= (ulong)transaction.MountListBlocks)
                _commit.Cache.Prefetch(log.MetaAvail.Ref, BlockMagic.AllocList);
            if (error == FsError.None)
                error = await transaction.ReclaimListAsync(log.MetaFreed);
            log.MetaFreed = default;
        }

        if (error == FsError.None)
            (error, log.DataFreed) = await transaction.FreeDataAsync(log.DataFreed, LogTreesRelease.DataBudgetBlocks);
        bool isDone = log.DataFreed.TotalLen == 0;
        var limits = DataLimits.Of(transaction.Super, _commit.MayHaveLinux());
        if (error == FsError.None && isDone)
            (error, log, isDone) = await RefillAsync(transaction, log, limits, minGivenBlocks);
        if (error == FsError.None && isDone)
            log.GetTransSeq = transaction.NextSeq();
        if (error == FsError.None)
            error = await transaction.StoreLogTreesAsync(log);
        return (error, log, isDone);
    }

    // IsDone is false if the budget moved so few data blocks that the mount would consider the volume full.
    private async ValueTask<(FsError Error, LogTrees Log, bool IsDone)> RefillAsync(
        LeaderTransaction transaction, LogTrees log, DataLimits limits, ulong minMetaBlocks)
    {
        var error = FsError.None;
        int listBlocks = transaction.MountListBlocks;
        if (SpaceRebalancer.HasSurplusMeta(transaction, log))
        {
            error = await transaction.ReclaimListAsync(log.MetaAvail);
            log.MetaAvail = default;
        }

        if (error == FsError.None && log.MetaAvail.FirstNr + minMetaBlocks <= (ulong)listBlocks)
            (error, log.MetaAvail) = await transaction.FillListAsync(log.MetaAvail, listBlocks);
        log.MetaAvail.Flags = transaction.IsMetaLow ? AllocRoot.FlagLow : 0;
        ulong limit = _sharing.DataLimitOf(transaction, log);

        // Zones have their own placement.
        var (exchanges, ration) = limit == ulong.MaxValue && !transaction.IsMetaLow
            && DataPlacement.ZoneBlocksOf(transaction.Super.VolumeOptions) == 0
            ? _gaps.Plan(transaction, log, limits.Target, _commit.MayHaveLinux())
            : (false, ulong.MaxValue);
        limit = Math.Min(limit, ration);
        if (error == FsError.None && exchanges)
            (error, log.DataAvail) = await GapExchange.MoveAsync(transaction, log.DataAvail, isToMount: false);
        if (error == FsError.None && exchanges && log.DataAvail.TotalLen <= limits.Target)
            (error, log.DataAvail) = await GapExchange.MoveAsync(transaction, log.DataAvail, isToMount: true, ration);
        bool hasSurplus = log.DataAvail.TotalLen > limit;
        bool isDue = hasSurplus || log.DataAvail.TotalLen < limits.RefillBelow;
        if (error == FsError.None && hasSurplus)
        {
            (error, log.DataAvail) = await transaction.FreeDataAsync(
                log.DataAvail, LogTreesRelease.DataBudgetBlocks, keptBlocks: limit);
        }
        else if (error == FsError.None && isDue)
        {
            (error, log) = await DataPlacement.FillAsync(
                transaction, log, Math.Min(limits.Target, limit), LogTreesRelease.DataBudgetBlocks);
        }

        if (error == FsError.None && (isDue || IsOtherZoneSize(transaction, log)))
            (error, log) = await DataPlacement.RecordZonesAsync(transaction, log);
        _gaps.OnRefilled(transaction, log);
        bool isLow = log.DataAvail.TotalLen < limits.LowBelow
            && (log.DataAvail.TotalLen < ration || transaction.Super.DataAlloc.TotalLen == 0);
        log.DataAvail.Flags = isLow ? AllocRoot.FlagLow : 0;
        return (error, log, !isLow || transaction.Super.DataAlloc.TotalLen == 0 || log.DataAvail.TotalLen >= limit);
    }

    private static bool IsOtherZoneSize(LeaderTransaction transaction, in LogTrees log) =>
        log.DataAllocZoneBlocks != DataPlacement.ZoneBlocksOf(transaction.Super.VolumeOptions);

    private static async ValueTask<FsError> CommitAsync(LeaderTransaction transaction, ulong rid, LogTrees logTrees)
    {
        var error = Accept(transaction, rid, ref logTrees, out bool isCommitted);
        if (error != FsError.None || isCommitted)
            return error;
        (error, var log) = await LogTreesRelease.RotateSrchAsync(transaction, logTrees, SrchRotateBlocks);
        log.CommitTransSeq = log.GetTransSeq;
        return error == FsError.None ? await transaction.StoreLogTreesAsync(log) : error;
    }

    // Checks a record that a mount has sent, and restores the fields that belong to the leader.
    private static FsError Accept(LeaderTransaction transaction, ulong rid, ref LogTrees logTrees, out bool isCommitted)
    {
        isCommitted = false;
        if (logTrees.Rid != rid)
            return FsError.Io;

        // The open transaction of a reclaimed mount is lost, regardless of its item.
        if (!transaction.Clients.ContainsKey(rid))
            return FsError.Isolated;
        if (!transaction.Logs.TryGetValue(new LogTreesKey(rid, logTrees.Nr), out var stored))
            return FsError.NotFound;
        isCommitted = stored.CommitTransSeq == logTrees.GetTransSeq;
        if (isCommitted)
            return FsError.None;
        if (stored.GetTransSeq != logTrees.GetTransSeq || stored.IsFinalized)
            return FsError.Io;
        logTrees.Flags = stored.Flags;
        logTrees.FinalizeSeq = stored.FinalizeSeq;
        logTrees.DataAllocZones = stored.DataAllocZones;
        logTrees.DataAllocZoneBlocks = stored.DataAllocZoneBlocks;
        logTrees.CommitTransSeq = stored.CommitTransSeq;
        return FsError.None;
    }
}
