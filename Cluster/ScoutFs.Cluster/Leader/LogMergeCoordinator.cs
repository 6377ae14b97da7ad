using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Assigns the parts of a log merge to mounts and splices their results into fs_root.</summary>
/// <remarks>
/// <para>All state is in items of the log merge tree. A sweep assigns disjoint subtrees of fs_root, one parent of
/// leaves each. When no request is outstanding, the results are spliced in and the next sweep covers the remaining
/// ranges. When no range is left, the inputs are deleted in one commit, because readers must never see only some of
/// them.</para>
/// <para>A long splice restarts its transaction. All items are then reread, so any later request can continue the
/// splice.</para>
/// <para>A request costs three commits and a list of free blocks, however little it merges. On a large volume,
/// scattered changes each have a parent of their own, so the leader merges such sparse parts itself, many in one
/// commit. It does so only while no request or result exists, because it may split or join any parent.</para>
/// </remarks>
internal sealed class LogMergeCoordinator : ILeaderJobs
{
    /// <summary>Free metadata blocks given to each merge request.</summary>
    public const int RequestBlocks = 1028;

    /// <summary>Number of requests and completions after which a sweep pauses for splicing.</summary>
    public const ulong Batch = 8;

    // With fewer blocks a request could make almost no progress.
    private const uint MinRequestBlocks = 64;

    // Blocks that one step of splicing may need: two paths of fs_root, two lists, and items.
    private const int StepBlocks = 160;

    // A part that dirties more blocks than this is worth a request.
    private const int SparseBlocks = 32;

    // The same for blocks allocated or freed. A join frees a dirty block, so deletions do not add dirty blocks.
    private const int SparseUsedBlocks = 2 * SparseBlocks;

    // The same for descents, because deletions of absent items only read. The leader also commits after this many.
    private const int SparseDescents = 128;

    // The leader commits after merging this many blocks itself, because other requests wait while it reads them.
    private const int SparseCommitBlocks = 64;

    // After this many commits it responds, so that the mount can stop.
    private const int MaxSparseCommits = 64;

    private const int SparseWindowBytes = 32 << 10;

    private static readonly ItemKey StatusKey = new(KeyZone.MergeStatus, 0, 0);

    private readonly LeaderCommit _commit;
    private readonly LogTreeFreer _freeing;
    private readonly bool _mergesSparse;
    private readonly Action<ItemKey> _corruptLeaf;

    // Owned by the holder. The second is the seq of a merge in which the leader failed to merge a part itself.
    private readonly MergeInputs _inputs = new();
    private ulong _failedSeq;

    // Owned by the holder.
    private readonly CarriedItems _carried = new();

    // Owned by the holder: its descents for sparse parts since it was admitted.
    private long _descents;

    // A caller is between two commits of sparse parts. Others get no work, so that they do not queue up to do the same.
    private volatile bool _isMergingSparse;

    /// <summary>Creates the coordinator.</summary>
    /// <param name="commit">Runs transactions on the leader's trees.</param>
    /// <param name="freeing">Started when merged trees are ready to be freed.</param>
    /// <param name="options">The leader's options.</param>
    public LogMergeCoordinator(LeaderCommit commit, LogTreeFreer freeing, LeaderOptions options)
    {
        _mergesSparse = options.MergesSparseParts;
        _corruptLeaf = options.CorruptLeaf;
        _commit = commit;
        _freeing = freeing;
    }

    /// <summary>Assigns a part of the merge to a mount. A repeated request returns the same part.</summary>
    /// <returns>None and the request; NotFound if there is no work; Isolated if the mount has been reclaimed; NoSpace;
    /// Cancelled; or a device or corruption error.</returns>
    public async ValueTask<(FsError Error, LogMergeRequest Request)> GetAsync(
        ulong rid, CancellationToken cancellationToken)
    {
        var (error, request) = await _commit.RunAsync<LogMergeRequest>(
            transaction => GetAsync(transaction, rid), cancellationToken);

        // The body reports "no work" as success, because an error would roll back what it spliced.
        if (error == FsError.None && request.Seq == 0)
        {
            _freeing.Start();
            return (FsError.NotFound, default);
        }

        return (error, request);
    }

    /// <summary>Accepts the result of a merge request.</summary>
    /// <returns>None; NotFound if there is no such request, which is harmless; Invalid if the result does not match its
    /// request; NoSpace; Cancelled; or a device or corruption error.</returns>
    public ValueTask<FsError> CommitAsync(
        ulong rid, LogMergeComplete complete, CancellationToken cancellationToken) =>
        _commit.RunAsync(transaction => CommitAsync(transaction, rid, complete), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<FsError> ReclaimAsync(LeaderTransaction transaction, ulong rid)
    {
        while (true)
        {
            var (error, request) = await FindRequestAsync(transaction, rid);
            if (error != FsError.None)
                return error == FsError.NotFound ? FsError.None : error;
            error = await UndoRequestAsync(transaction, request);
            if (error != FsError.None)
                return error;
        }
    }

    private static ItemKey RequestKey(ulong rid, ulong seq) => new(KeyZone.MergeRequest, rid, 0, seq);

    private static ItemKey CompleteKey(ulong seq) => new(KeyZone.MergeComplete, seq, 0);

    // The key overwrites the zone of the start, so range items are not sorted by their starts.
    private static ItemKey RangeKey(ItemKey start)
    {
        start.Zone = KeyZone.MergeRange;
        return start;
    }

    private static ItemKey After(in ItemKey key) => key == ItemKey.Max ? ItemKey.Max : key.Next();

    private static async ValueTask<(FsError Error, LogMergeRequest Request)> FindRequestAsync(
        LeaderTransaction transaction, ulong rid)
    {
        var (error, key, request) = await transaction.ReadNextAsync<LogMergeRequest>(
            LeaderTree.LogMerge, RequestKey(rid, 0));
        bool isFound = error == FsError.None && key.Zone == KeyZone.MergeRequest && key.First == rid;
        if (!isFound)
            return (error == FsError.None ? FsError.NotFound : error, default);
        return (request.Rid == rid && request.Seq == key.Second ? FsError.None : FsError.Corrupt, request);
    }

    private async ValueTask<(FsError Error, LogMergeRequest Request)> GetAsync(
        LeaderTransaction transaction, ulong rid)
    {
        _descents = 0;
        for (int sparseCommits = 0; ;)
        {
            if (!transaction.Clients.ContainsKey(rid))
                return (FsError.Isolated, default);
            var (error, request) = await FindRequestAsync(transaction, rid);
            if (error != FsError.NotFound)
                return (error, request);
            (error, var status) = await transaction.ReadAsync<LogMergeStatus>(LeaderTree.LogMerge, StatusKey);
            if (error == FsError.NotFound)
            {
                if (!transaction.Logs.Values.Any(static log => log.IsFinalized))
                    transaction.Counters.Add(Counter.LogMergeNoFinalized);
                return (FsError.None, default);
            }

            if (error != FsError.None || _isMergingSparse)
                return (error, default);
            bool mayMerge = _mergesSparse && sparseCommits < MaxSparseCommits;
            (error, var step, request) = await SweepAsync(transaction, rid, status, mayMerge);
            if (error != FsError.None || step == Step.Done)
                return (error, request);
            if (step == Step.Restart)
            {
                error = await transaction.RestartAsync();
            }
            else if (step == Step.Merged && (_descents >= SparseDescents
                || transaction.RemainingBlocks <= LeaderCommit.HoldBlocks - SparseCommitBlocks))
            {
                sparseCommits++;
                _isMergingSparse = true;
                error = await transaction.RestartAsync();
                _isMergingSparse = false;
            }
            else
            {
                continue;
            }

            if (error != FsError.None)
                return (error, default);
            _descents = 0;
        }
    }

    // Performs one step of the sweep: a range, a request or a splice.
    private async ValueTask<(FsError Error, Step Step, LogMergeRequest Request)> SweepAsync(
        LeaderTransaction transaction, ulong rid, LogMergeStatus status, bool mayMerge)
    {
        _carried.Select(status.Seq);
        var (error, isFound, range) = await FindRangeAsync(transaction, status.NextRangeKey);
        if (error != FsError.None)
            return (error, Step.Done, default);

        // Results hold many free blocks until they are spliced, so waiting for more results could block forever.
        bool isScarce = status.NrComplete > 0 && transaction.MetaAvail.TotalLen < 2 * RequestBlocks;
        if (status.NrRequests == 0 && (!isFound || status.NrComplete >= Batch || isScarce))
        {
            (error, var step) = await SpliceAsync(transaction, status);
            return (error, step, default);
        }

        if (!isFound || status.NrRequests + status.NrComplete >= Batch || isScarce)
            return (FsError.None, Step.Done, default);

        // A part that turns out not to be sparse still needs its request.
        if (transaction.RemainingBlocks < StepBlocks + (mayMerge ? SparseUsedBlocks : 0))
            return (FsError.None, Step.Restart, default);
        (error, bool hasItems, var start) = await _inputs.FindItemAsync(transaction, status.Seq, range);
        if (error == FsError.None)
            error = await transaction.RemoveAsync(LeaderTree.LogMerge, RangeKey(range.Start));
        if (error != FsError.None || !hasItems)
            return (error, Step.Again, default);
        if (await TrySkipLeafAsync(transaction, status.Seq, start, range.End) is { } skipped)
            return (skipped, Step.Again, default);
        if (mayMerge && status.NrRequests + status.NrComplete == 0 && status.Seq != _failedSeq
            && transaction.Super.FsRoot.Height > 2 && transaction.FreeBlocks > 2 * transaction.ReservedBlocks)
        {
            (error, var remain) = await MergeSparseAsync(transaction, status.Seq, range, start);
            if (error != FsError.None || remain is null)
                return (error, Step.Merged, default);
            start = remain.Value;
            if (await TrySkipLeafAsync(transaction, status.Seq, start, range.End) is { } skippedRest)
                return (skippedRest, Step.Merged, default);
        }

        (error, var request) = await RequestAsync(transaction, rid, status, range, start);
        return (error, Step.Done, request);
    }

    // If the first leaf of a range is corrupt, requeues its keys and the rest separately. Otherwise returns null.
    private async ValueTask<FsError?> TrySkipLeafAsync(
        LeaderTransaction transaction, ulong inputSeq, ItemKey start, ItemKey end)
    {
        if (await transaction.Trees.FindCorruptLeafAsync(transaction.Super.FsRoot, start) is not { } last)
            return null;
        _corruptLeaf(start);
        _carried.Add(new LogMergeRange { Start = start, End = last });
        var error = await AddRangeAsync(transaction, inputSeq, start, last < end ? last : end);
        return error == FsError.None && last < end
            ? await AddRangeAsync(transaction, inputSeq, After(last), end)
            : error;
    }

    // Merges the part of the range that is under one parent of leaves, and requeues the rest. If the part turns out not
    // to be sparse, returns its first unmerged key instead.
    private async ValueTask<(FsError Error, ItemKey? Remain)> MergeSparseAsync(
        LeaderTransaction transaction, ulong inputSeq, LogMergeRange range, ItemKey start)
    {
        var root = transaction.Super.FsRoot;
        var (error, subtree) = await transaction.Trees.FindSubtreeAsync(root, start, CancellationToken.None);
        if (error != FsError.None)
            return (transaction.FailTrees(error), null);
        var end = range.End < subtree.End ? range.End : subtree.End;
        int usableBlocks = Math.Min(transaction.Allocator.AvailableBlocks, transaction.Allocator.FreedListSlots);
        int minBlocks = Math.Max((2 * root.Height) + 4, usableBlocks - SparseUsedBlocks);
        var limits = new MergeLimits(false, transaction.Writer.DirtyBlocks + SparseBlocks, minBlocks, SparseDescents);
        using var merge = new BtreeMerge(
            transaction.Cache, transaction.Writer, transaction.Allocator, SparseWindowBytes);
        var result = await merge.MergeAsync(_inputs.RootsUpTo(end), root, start, end, limits, CancellationToken.None);
        if (result.Error != FsError.None)
        {
            // The error rolls back other holders too, so mounts get the rest of this merge.
            _failedSeq = inputSeq;
            return (result.Error, null);
        }

        _descents += merge.Descents;
        transaction.Super.FsRoot = result.Root;
        if (result.Remain is null && range.End > end)
            error = await AddRangeAsync(transaction, inputSeq, After(end), range.End);
        return (error, result.Remain);
    }

    // Creates a request for the part of the range that is under one parent of leaves.
    private async ValueTask<(FsError Error, LogMergeRequest Request)> RequestAsync(
        LeaderTransaction transaction, ulong rid, LogMergeStatus status, LogMergeRange range, ItemKey start)
    {
        var (error, subtree) = await transaction.Trees.FindSubtreeAsync(
            transaction.Super.FsRoot, start, CancellationToken.None);
        if (error != FsError.None)
            return (transaction.FailTrees(error), default);
        var request = new LogMergeRequest
        {
            LogsRoot = transaction.Super.LogsRoot,
            Root = subtree.Root,
            Start = start,
            End = range.End < subtree.End ? range.End : subtree.End,
            InputSeq = status.Seq,
            Rid = rid,
            Seq = transaction.NextSeq(),
            Flags = subtree.IsWhole ? 0 : LogMergeRequest.FlagSubtree,
        };
        if (range.End > request.End)
            error = await AddRangeAsync(transaction, status.Seq, After(request.End), range.End);
        if (error == FsError.None)
            (error, request.MetaAvail) = await transaction.FillListAsync(default, RequestBlocks);

        if (error == FsError.None && request.MetaAvail.FirstNr < MinRequestBlocks)
            error = FsError.NoSpace;
        if (error == FsError.None)
            error = await transaction.ForceAsync(LeaderTree.LogMerge, RequestKey(rid, request.Seq), request);
        status.NextRangeKey = After(subtree.End);
        status.NrRequests = status.NrRequests + 1;
        if (error == FsError.None)
            error = await transaction.ForceAsync(LeaderTree.LogMerge, StatusKey, status);
        return (error, request);
    }

    private async ValueTask<FsError> CommitAsync(
        LeaderTransaction transaction, ulong rid, LogMergeComplete complete)
    {
        if (!transaction.Clients.ContainsKey(rid))
            return FsError.Isolated;
        var (error, request) = await transaction.ReadAsync<LogMergeRequest>(
            LeaderTree.LogMerge, RequestKey(rid, complete.Seq));
        if (error != FsError.None)
            return error;
        if ((complete.Flags.Value & LogMergeComplete.FlagError) != 0)
        {
            // A cached copy would hide a corrupt leaf that the mount has met.
            transaction.Cache.DropClean();
            return await UndoRequestAsync(transaction, request);
        }

        bool hasRemain = (complete.Flags.Value & LogMergeComplete.FlagRemain) != 0;
        bool isPart = (request.Flags.Value & LogMergeRequest.FlagSubtree) != 0;
        bool fits = complete.Rid == rid
            && complete.Start == request.Start
            && complete.End == request.End
            && (!hasRemain || (complete.Remain >= request.Start && complete.Remain <= request.End))
            && (!isPart || complete.Root.Height == request.Root.Height);
        if (!fits)
            return FsError.Invalid;
        complete.Flags = hasRemain ? LogMergeComplete.FlagRemain : 0;
        (error, var status) = await transaction.ReadAsync<LogMergeStatus>(LeaderTree.LogMerge, StatusKey);
        if (error == FsError.None)
            error = await transaction.RemoveAsync(LeaderTree.LogMerge, RequestKey(rid, request.Seq));
        if (error == FsError.None)
            error = await transaction.ForceAsync(LeaderTree.LogMerge, CompleteKey(request.Seq), complete);
        status.NrRequests = status.NrRequests - 1;
        status.NrComplete = status.NrComplete + 1;
        return error == FsError.None
            ? await transaction.ForceAsync(LeaderTree.LogMerge, StatusKey, status)
            : error;
    }

    // Undoes a request: requeues its range and frees its blocks.
    private async ValueTask<FsError> UndoRequestAsync(LeaderTransaction transaction, LogMergeRequest request)
    {
        var (error, status) = await transaction.ReadAsync<LogMergeStatus>(LeaderTree.LogMerge, StatusKey);
        if (error == FsError.None)
            error = await transaction.RemoveAsync(LeaderTree.LogMerge, RequestKey(request.Rid, request.Seq));
        if (error == FsError.None)
            error = await AddRangeAsync(transaction, status.Seq, request.Start, request.End);
        if (error == FsError.None)
            error = await transaction.ReclaimListAsync(request.MetaAvail);
        if (error == FsError.None)
            error = await transaction.ReclaimListAsync(request.MetaFreed);
        status.NrRequests = status.NrRequests - 1;
        return error == FsError.None
            ? await transaction.ForceAsync(LeaderTree.LogMerge, StatusKey, status)
            : error;
    }

    // Splices the results into fs_root one by one. No request may be outstanding.
    private async ValueTask<(FsError Error, Step Step)> SpliceAsync(
        LeaderTransaction transaction, LogMergeStatus status)
    {
        var (error, completes) = await ReadCompletesAsync(transaction);
        foreach (var complete in completes)
        {
            if (error != FsError.None || complete.IsSpliced)
                continue;
            if (transaction.RemainingBlocks < StepBlocks)
                return (FsError.None, Step.Restart);
            error = await SpliceOneAsync(transaction, complete);
        }

        // Block new requests until the last of these completions has been removed.
        if (error == FsError.None && completes.Count > 0 && status.NrComplete < Batch)
        {
            status.NrComplete = Batch;
            error = await transaction.ForceAsync(LeaderTree.LogMerge, StatusKey, status);
        }

        foreach (var complete in completes)
        {
            if (error != FsError.None)
                break;
            if (transaction.RemainingBlocks < StepBlocks)
                return (FsError.None, Step.Restart);
            error = await EndOneAsync(transaction, status.Seq, complete);
        }

        if (error != FsError.None)
            return (error, Step.Done);
        var skipped = new List<LogMergeRange>();
        (error, bool isFound, _) = await FindRangeAsync(transaction, ItemKey.Min, skipped);
        if (error != FsError.None)
            return (error, Step.Done);
        if (!isFound)
            return _carried.HasOverflowed ? (FsError.None, Step.Done) : await FinishAsync(transaction, status, skipped);
        status.NextRangeKey = ItemKey.Min;
        status.NrComplete = 0;
        return (await transaction.ForceAsync(LeaderTree.LogMerge, StatusKey, status), Step.Again);
    }

    private static async ValueTask<FsError> SpliceOneAsync(LeaderTransaction transaction, LogMergeComplete complete)
    {
        var error = await transaction.OpenAsync();
        if (error != FsError.None)
            return error;
        (error, var fsRoot) = await transaction.Trees.ReplaceSubtreeAsync(
            transaction.Super.FsRoot, complete.Start, complete.Root, CancellationToken.None);
        transaction.Super.FsRoot = fsRoot;
        if (error != FsError.None)
            return transaction.FailTrees(error);
        error = await transaction.ReclaimListAsync(complete.MetaAvail);
        if (error == FsError.None)
            error = await transaction.ReclaimListAsync(complete.MetaFreed);
        complete.MetaAvail = default;
        complete.MetaFreed = default;
        return error == FsError.None
            ? await transaction.ForceAsync(LeaderTree.LogMerge, CompleteKey(complete.Seq), complete)
            : error;
    }

    private async ValueTask<FsError> EndOneAsync(
        LeaderTransaction transaction, ulong inputSeq, LogMergeComplete complete)
    {
        var error = await transaction.RemoveAsync(LeaderTree.LogMerge, CompleteKey(complete.Seq));
        if (error != FsError.None || (complete.Flags.Value & LogMergeComplete.FlagRemain) == 0)
            return error;

        // The worker may have stopped because the parent block became too full or too empty.
        (error, var fsRoot) = await transaction.Trees.RebalanceAsync(
            transaction.Super.FsRoot, complete.Start, CancellationToken.None);
        transaction.Super.FsRoot = fsRoot;
        return error == FsError.None
            ? await AddRangeAsync(transaction, inputSeq, complete.Remain, complete.End)
            : transaction.FailTrees(error);
    }

    // The merge is complete: removes all inputs in one commit, because readers still consult them.
    private async ValueTask<(FsError Error, Step Step)> FinishAsync(
        LeaderTransaction transaction, LogMergeStatus status, List<LogMergeRange> skipped)
    {
        var inputs = Inputs(transaction, status.Seq);
        bool isFresh = transaction.RemainingBlocks >= LeaderCommit.HoldBlocks - StepBlocks;
        if (!isFresh && (skipped.Count > 0 || transaction.RemainingBlocks < inputs.Count + StepBlocks))
            return (FsError.None, Step.Restart);
        var error = await transaction.OpenAsync();
        for (int i = 0; i < skipped.Count && error == FsError.None; i++)
            error = await transaction.RemoveAsync(LeaderTree.LogMerge, RangeKey(skipped[i].Start));
        if (error == FsError.None && skipped.Count > 0)
            error = await _carried.StoreAsync(transaction, inputs, skipped);
        foreach (var log in inputs)
        {
            if (error == FsError.None && !log.ItemRoot.IsEmpty)
            {
                ulong seq = transaction.NextSeq();
                error = await transaction.ForceAsync(
                    LeaderTree.LogMerge,
                    LogTreeFreer.KeyOf(seq),
                    new LogMergeFreeing { Root = log.ItemRoot, Seq = seq });
            }

            if (error == FsError.None && !log.BloomRef.IsNone && transaction.Allocator.FreedListSlots < 1)
                error = FsError.NoSpace;
            if (error != FsError.None)
                return (error, Step.Done);
            if (!log.BloomRef.IsNone)
                transaction.Writer.Free(log.BloomRef, transaction.Allocator);
            transaction.Super.InodeCount = transaction.Super.InodeCount + (ulong)log.InodeCountDelta.Value;
            error = await transaction.RemoveLogTreesAsync(log.Rid, log.Nr);
        }

        if (error == FsError.None)
            error = await transaction.RemoveAsync(LeaderTree.LogMerge, StatusKey);
        if (error == FsError.None)
            transaction.Counters.Add(Counter.LogMergeComplete);
        return (error, Step.Again);
    }

    private static List<LogTrees> Inputs(LeaderTransaction transaction, ulong inputSeq)
    {
        var inputs = new List<LogTrees>();
        foreach (var log in transaction.Logs.Values)
        {
            if (log.IsInputOf(inputSeq))
                inputs.Add(log);
        }

        return inputs;
    }

    private static async ValueTask<(FsError Error, List<LogMergeComplete> Completes)> ReadCompletesAsync(
        LeaderTransaction transaction)
    {
        var completes = new List<LogMergeComplete>();
        using var cursor = transaction.CursorOf(LeaderTree.LogMerge);
        var status = await cursor.SeekAsync(CompleteKey(0), CancellationToken.None);
        while (status == BtreeStatus.Found && cursor.Key.Zone == KeyZone.MergeComplete)
        {
            if (cursor.Value.Length != Disk.SizeOf<LogMergeComplete>())
                return (transaction.FailItem(CorruptionSite.LogMergeComplete, cursor), completes);
            completes.Add(Disk.Ref<LogMergeComplete>(cursor.Value));
            status = await cursor.MoveNextAsync(CancellationToken.None);
        }

        return (transaction.ErrorOf(cursor, status), completes);
    }

    // Finds the range with the lowest start at or after a key, by scanning all ranges. Skips corrupt leaves.
    private async ValueTask<(FsError Error, bool IsFound, LogMergeRange Range)> FindRangeAsync(
        LeaderTransaction transaction, ItemKey from, List<LogMergeRange>? skipped = null)
    {
        var best = default(LogMergeRange);
        bool isFound = false;
        using var cursor = transaction.CursorOf(LeaderTree.LogMerge);
        var status = await cursor.SeekAsync(RangeKey(ItemKey.Min), CancellationToken.None);
        while (status == BtreeStatus.Found && cursor.Key.Zone == KeyZone.MergeRange)
        {
            if (cursor.Value.Length != Disk.SizeOf<LogMergeRange>())
                return (transaction.FailItem(CorruptionSite.LogMergeRange, cursor), false, best);
            var range = Disk.Ref<LogMergeRange>(cursor.Value);
            if (_carried.Contains(range))
            {
                skipped?.Add(range);
            }
            else if (range.Start >= from && (!isFound || range.Start < best.Start))
            {
                best = range;
                isFound = true;
            }

            status = await cursor.MoveNextAsync(CancellationToken.None);
        }

        return (transaction.ErrorOf(cursor, status), isFound, best);
    }

    // Ranges whose starts differ only in the zone have the same item key. On a collision, the start advances to the
    // first input item; a range without items needs no merge.
    private async ValueTask<FsError> AddRangeAsync(
        LeaderTransaction transaction, ulong inputSeq, ItemKey start, ItemKey end)
    {
        var range = new LogMergeRange { Start = start, End = end };
        if (await IsTakenAsync(transaction, range.Start))
        {
            var (error, isFound, first) = await _inputs.FindItemAsync(transaction, inputSeq, range);
            if (error != FsError.None || !isFound)
                return error;
            range.Start = first;
            if (await IsTakenAsync(transaction, range.Start))
                return FsError.Exists;
        }

        return await transaction.ForceAsync(LeaderTree.LogMerge, RangeKey(range.Start), range);
    }

    private static async ValueTask<bool> IsTakenAsync(LeaderTransaction transaction, ItemKey start)
    {
        var (error, _) = await transaction.ReadAsync<LogMergeRange>(LeaderTree.LogMerge, RangeKey(start));
        return error != FsError.NotFound;
    }

    private enum Step
    {
        // Reread the items.
        Again,

        // The leader has merged a part itself; reread the items.
        Merged,

        // Commit, then reread the items.
        Restart,

        // Respond to the mount.
        Done,
    }
}
