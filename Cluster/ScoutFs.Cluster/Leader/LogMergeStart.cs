using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>
/// Decides when log trees are finalized, and starts a log merge once all of them are. Runs inside a mount's request for
/// its next transaction, when that mount has no open transaction.
/// </summary>
internal sealed class LogMergeStart
{
    private static readonly ItemKey StatusKey = new(KeyZone.MergeStatus, 0, 0);
    private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMilliseconds(100);

    // Maximum delay of a request while blocks are scarce and a merge may free some.
    private static readonly TimeSpan ScarceWait = TimeSpan.FromSeconds(5);

    // A tree with a single level of parents holds 30 to 57 MiB; a taller tree is merged.
    private const int MaxHeight = 2;

    private readonly ILeaderPeers _peers;
    private readonly TimeProvider _time;

    // Owned by the holder. Transactions opened later have not been asked to commit yet.
    private ulong _lastSyncSeq;

    /// <summary>Creates the merge starter.</summary>
    public LogMergeStart(ILeaderPeers peers, LeaderOptions options, TimeProvider time)
    {
        _peers = peers;
        Wait = options.LogMergeWait;
        _time = time;
    }

    /// <summary>Trigger: the next request finalizes its tree regardless of size. Cleared when it fires.</summary>
    public bool ForceFinalize { get; set; }

    /// <summary>Whether blocks of merged trees are still being freed.</summary>
    public Func<bool> IsFreeing { get; set; } = static () => false;

    /// <summary>How long a request waits for the next mount to finalize; may change at any time.</summary>
    public TimeSpan Wait { get; set; }

    /// <summary>Finalizes the caller's tree if that is due, and starts the merge if no other tree is active.</summary>
    /// <param name="transaction">The transaction; may be restarted.</param>
    /// <param name="rid">The mount that requests its next transaction.</param>
    /// <param name="cancellationToken">Cancels the wait for other mounts.</param>
    /// <returns>None, whether or not a merge started; or the error.</returns>
    public async ValueTask<FsError> RunAsync(
        LeaderTransaction transaction, ulong rid, CancellationToken cancellationToken)
    {
        long start = _time.GetTimestamp();
        var delay = MinBackoff;
        long progressAt = start;
        int fewestActive = int.MaxValue;
        while (true)
        {
            var (error, _) = await transaction.ReadAsync<LogMergeStatus>(LeaderTree.LogMerge, StatusKey);
            bool isHeldBack = error switch
            {
                FsError.None => IsHeldBack(transaction, rid),
                FsError.NotFound => IsFreeing() && IsHeldBack(transaction, rid),
                _ => false,
            };
            if (isHeldBack && _time.GetElapsedTime(start) < ScarceWait)
            {
                error = await transaction.PauseAsync(MaxBackoff, _time, cancellationToken);
                if (error != FsError.None)
                    return error;
                continue;
            }

            if (error != FsError.NotFound)
                return error;
            error = await FinalizeOrphansAsync(transaction, rid);
            if (error != FsError.None)
                return error;
            var (sawFinalized, _) = Scan(transaction, rid);
            if (!Wants(transaction, rid) && !sawFinalized)
                return FsError.None;
            SendSyncs(transaction, rid);

            // Other holders run only if emptying this tree takes several commits, so the scan is repeated below.
            error = await LogTreesRelease.FinalizeAsync(transaction, rid, isGone: false);
            if (error != FsError.None)
                return error;
            var (_, active) = Scan(transaction, rid);
            bool othersActive = active > 0;
            if (!othersActive)
                return await StartAsync(transaction);

            // Finalizing hundreds of mounts takes longer than the timeout. If the first gave up and opened new trees
            // before the last were done, no merge would ever start.
            if (active < fewestActive)
                (fewestActive, progressAt) = (active, _time.GetTimestamp());
            if (_time.GetElapsedTime(progressAt) > Wait)
            {
                transaction.Counters.Add(Counter.LogMergeWaitTimeout);
                return FsError.None;
            }

            error = await transaction.PauseAsync(delay, _time, cancellationToken);
            if (error != FsError.None)
                return error;
            delay = delay * 1.5 < MaxBackoff ? delay * 1.5 : MaxBackoff;
        }
    }

    /// <summary>Whether <see cref="RunAsync"/> may have work for a mount. Reads only the in-memory tables.</summary>
    public bool MayBeDue(LeaderTransaction transaction, ulong rid)
    {
        foreach (var log in LeaderState.LastOfEach(transaction.Logs))
        {
            if (log.IsFinalized ? log.Rid != LogTrees.CarriedRid : !transaction.Clients.ContainsKey(log.Rid))
                return true;
        }

        return ForceFinalize || (transaction.TryLastLogTrees(rid, out var own) && IsWorthMerging(own));
    }

    private static (bool SawFinalized, int OthersActive) Scan(LeaderTransaction transaction, ulong rid)
    {
        bool sawFinalized = false;
        int othersActive = 0;
        foreach (var log in LeaderState.LastOfEach(transaction.Logs))
        {
            sawFinalized |= log.IsFinalized && log.Rid != LogTrees.CarriedRid;
            othersActive += !log.IsFinalized && log.Rid != rid ? 1 : 0;
        }

        return (sawFinalized, othersActive);
    }

    private static async ValueTask<FsError> StartAsync(LeaderTransaction transaction)
    {
        // Other holders may have run while trees were emptied, and one of them may have started the merge.
        var (error, _) = await transaction.ReadAsync<LogMergeStatus>(LeaderTree.LogMerge, StatusKey);
        if (error != FsError.NotFound)
            return error;
        var range = new LogMergeRange { Start = ItemKey.Min, End = ItemKey.Max };
        error = await transaction.ForceAsync(LeaderTree.LogMerge, new ItemKey(KeyZone.MergeRange, 0, 0), range);
        if (error != FsError.None)
            return error;
        transaction.Counters.Add(Counter.LogMergeStart);
        var status = new LogMergeStatus { Seq = transaction.NextSeq() };
        return await transaction.ForceAsync(LeaderTree.LogMerge, StatusKey, status);
    }

    // An unfinalized tree of a mount that no longer exists would block every merge.
    private static async ValueTask<FsError> FinalizeOrphansAsync(LeaderTransaction transaction, ulong rid)
    {
        while (true)
        {
            ulong orphan = 0;
            bool isFound = false;
            foreach (var log in LeaderState.LastOfEach(transaction.Logs))
            {
                if (log.IsFinalized || log.Rid == rid || transaction.Clients.ContainsKey(log.Rid))
                    continue;
                orphan = log.Rid;
                isFound = true;
                break;
            }

            if (!isFound)
                return FsError.None;
            transaction.Counters.Add(Counter.ReclaimedOpenLogs);
            var error = await LogTreesRelease.FinalizeAsync(transaction, orphan, isGone: true);
            if (error == FsError.None)
                error = await transaction.RestartAsync();
            if (error != FsError.None)
                return error;
        }
    }

    // Throttles a mount during a merge, in two cases. If blocks are low, the mount would fail with ENOSPC although the
    // merge may be about to free some. Before that point, a merge needs as many blocks as its inputs occupy: logs that
    // grow faster than they are merged would starve it, and no space would ever be freed.
    private static bool IsHeldBack(LeaderTransaction transaction, ulong rid)
    {
        _ = transaction.TryLastLogTrees(rid, out var own);
        return transaction.WillBeMetaLow(own)
            || (transaction.FreeBlocks <= 2 * transaction.ReservedBlocks && !own.IsFinalized && IsWorthMerging(own));
    }

    private bool Wants(LeaderTransaction transaction, ulong rid)
    {
        if (!transaction.TryLastLogTrees(rid, out var log) || log.IsFinalized)
            return false;
        if (ForceFinalize)
        {
            ForceFinalize = false;
            return true;
        }

        return IsWorthMerging(log) || HoldsDeletedSpace(transaction, log);
    }

    // Users see a full volume before its blocks are low. Space from files that they then delete is freed only by a
    // merge.
    private static bool HoldsDeletedSpace(LeaderTransaction transaction, in LogTrees log) =>
        log.InodeCountDelta.Value < 0 && !log.ItemRoot.IsEmpty
        && transaction.FreeBlocks <= MetaReserve.UnusableOf(transaction.Super.TotalMetaBlocks);

    // Merging an empty tree would free nothing.
    private static bool IsWorthMerging(in LogTrees log)
    {
        bool isLow = (log.MetaAvail.Flags & AllocRoot.FlagLow) != 0;
        return log.ItemRoot.Height > MaxHeight || (isLow && !log.ItemRoot.IsEmpty);
    }

    private void SendSyncs(LeaderTransaction transaction, ulong rid)
    {
        ulong before = _lastSyncSeq;
        _lastSyncSeq = transaction.Seq;
        foreach (var log in LeaderState.LastOfEach(transaction.Logs))
        {
            bool isOpen = !log.IsFinalized && log.GetTransSeq > log.CommitTransSeq;
            if (isOpen && log.Rid != rid && log.GetTransSeq > before)
                _peers.SendSyncLogTrees(log.Rid);
        }
    }
}
