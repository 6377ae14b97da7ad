using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Searches the unreachable blocks for leaves that can fill the gaps of the item trees.</summary>
internal sealed class LeafSearch
{
    private readonly SourceBlocks _blocks;
    private readonly VolumeSurvey _survey;
    private readonly ulong _firstSeq;
    private readonly BlockSet _candidates;
    private readonly BlockSet _current;

    // Blocks that are neither reachable nor free, and hold what a lost subtree consists of.
    private readonly BlockSet _explained;

    // The block number and last key of each such leaf, by its first key. Only valid until the scan has ended.
    private readonly RecordSorter _unclaimed;

    // The leaves of logs_root, and the items of the newest.
    private readonly BlockSet _logLeaves;

    // The seq of each log tree's latest checkpoint.
    private readonly Dictionary<(ulong Rid, ulong Nr), ulong> _checkpoints = [];
    private IReadOnlyList<LogTrees> _newestLogs = [];
    private bool _hasLogsParent;

    // The seq of the last freeing item, which is when the last known merge ended.
    private ulong _mergeEndSeq;

    // The union of the bloom filters, and of the keys in leaves that unknown log trees may have.
    private readonly byte[] _bloom = new byte[FormatConstants.LargeBlockBytes];
    private bool _hasBloom;

    private LeafSearch(SourceBlocks blocks, VolumeSurvey survey, ulong firstSeq, RecordSorter unclaimed)
    {
        (_blocks, _survey, _firstSeq, _unclaimed) = (blocks, survey, firstSeq, unclaimed);
        _candidates = new BlockSet(blocks.TotalBlocks);
        _current = new BlockSet(blocks.TotalBlocks);
        _explained = new BlockSet(blocks.TotalBlocks);
        _logLeaves = new BlockSet(blocks.TotalBlocks);
    }

    /// <summary>The seq of the latest transaction or checkpoint that the unreachable versions of logs_root show as
    /// committed.</summary>
    public ulong MaxCommitSeq { get; private set; }

    /// <summary>The greatest item seq in an unreachable leaf.</summary>
    public ulong MaxItemSeq { get; private set; }

    /// <summary>The number of current leaves that were found below lost parents.</summary>
    public long FoundLeaves { get; private set; }

    /// <summary>The number of leaves that may fill a gap, or show that an extent was reused.</summary>
    public long Candidates { get; private set; }

    /// <summary>Whether the blocks that the next commits would use show that the super block may be stale.</summary>
    public static async ValueTask<bool> HasLaterCommitsAsync(SourceBlocks blocks, VolumeSurvey survey, ulong superSeq)
    {
        var block = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
        foreach (ulong blkno in survey.NextBlocks)
        {
            if (await blocks.ReadAtAsync(blkno, block) == BlockState.Lost)
                continue;
            if (LogVersions.In(block.Span).Any(log => IsLater(log, superSeq))
                || (LeafSummary.IsItemLeaf(block.Span) && LeafSummary.Of(new BtreeBlock(block.Span)).MaxSeq > superSeq))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Scans the device.</summary>
    /// <param name="blocks">The device.</param>
    /// <param name="survey">What is reachable.</param>
    /// <param name="scratch">Where to sort. Nothing is left in it.</param>
    /// <param name="firstSeq">Blocks with lower seqs are from before the last repair.</param>
    /// <param name="adoptsLeaves">If all free blocks are known, take the leaves that are neither reachable nor free for
    /// current, and close or narrow the survey's gaps accordingly.</param>
    public static async ValueTask<LeafSearch> RunAsync(
        SourceBlocks blocks, VolumeSurvey survey, ScratchSpace scratch, ulong firstSeq, bool adoptsLeaves)
    {
        using var unclaimed = new RecordSorter(scratch);
        var search = new LeafSearch(blocks, survey, firstSeq, unclaimed);
        await blocks.ScanAsync(survey.Reachable, search.Visit, [unclaimed]);
        if (survey.UnknownLogs is { } unknown && await search.HasAllBloomsAsync(unknown.FloorSeq))
            unknown.Bloom = search._bloom;
        if (adoptsLeaves && survey.KnowsFreeBlocks)
            await search.AdoptLeavesAsync(scratch);
        return search;
    }

    /// <summary>Sorts the items of the leaves that were found, each with its <see cref="ItemVersion"/>.</summary>
    /// <param name="context">The repair.</param>
    /// <param name="scratch">Where to sort.</param>
    /// <param name="into">Receives the items that can fill a gap.</param>
    /// <param name="witnesses">Receives the leaves that may be below a lost parent of the fs root.</param>
    /// <param name="extents">Receives all extents of leaves that may be outdated.</param>
    public async ValueTask LoadAsync(
        RepairContext context, ScratchSpace scratch, RecordSorter into, LeafWitnesses witnesses, IExtentHistory extents)
    {
        using var history = new LogHistory(_blocks, _survey, scratch);
        if (!_survey.Gaps.IsEmpty)
            await history.LoadAsync(context, _logLeaves, ListLogs(), extents);
        var block = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
        long done = 0;
        foreach (ulong location in _candidates.List())
        {
            context.Progress("reading the leaves found", done++, Candidates);
            bool isCurrent = _current.Contains(location);
            if (_survey.Gaps.IsEmpty && !isCurrent)
                continue;
            if (await _blocks.ReadAtAsync(location, block) == BlockState.Lost || !LeafSummary.IsItemLeaf(block.Span))
            {
                if (isCurrent)
                    throw SalvagedItems.Unstable(_blocks, location);
                continue;
            }

            var header = Disk.Ref<BlockHeader>(block.Span);
            var past = isCurrent || header.Blkno != location
                ? LeafPast.Unknown
                : await history.FindAsync(new BlockRef(location, header.Seq));
            var leaf = new BtreeBlock(block.Span);
            var origin = isCurrent ? ItemOrigin.Found : Classify(leaf, past, history.MergedSeq, witnesses);
            Load(leaf, origin, into, extents);
            await into.SpillAsync();
            await witnesses.SpillAsync();
            await extents.Sorter.SpillAsync();
        }
    }

    // Without its parent, the newest leaf may be only a part of logs_root.
    private LogList ListLogs() => _survey.KnowsLogs
        ? new LogList(_survey.Logs, IsWhole: true, MergeEndSeq: ulong.MaxValue)
        : new LogList(
            _newestLogs,
            IsWhole: !_hasLogsParent && (_survey.LogsHeight == 1 || _survey.UnknownLogs is null),
            MergeEndSeq: _hasLogsParent ? 0 : _mergeEndSeq);

    // A leaf that no allocator lists may be current, but only if it fits a tree that has lost a parent.
    private ItemOrigin Classify(BtreeBlock leaf, LeafPast past, ulong mergedSeq, LeafWitnesses witnesses)
    {
        if (past == LeafPast.Freed || _survey.IsAccounted(leaf.Header.Header.Blkno))
            return ItemOrigin.Freed;
        var (range, summary) = (LeafSummary.RangeOf(leaf), LeafSummary.Of(leaf));
        if (past == LeafPast.Unknown && _survey.Gaps.FitsLostFsParent(range, summary))
        {
            witnesses.Add(leaf);
            return ItemOrigin.Unaccounted;
        }

        return summary.MinSeq > mergedSeq && _survey.Gaps.FitsLostLogParent(range, summary)
            ? ItemOrigin.Unaccounted
            : ItemOrigin.Freed;
    }

    private void Load(BtreeBlock leaf, ItemOrigin origin, RecordSorter into, IExtentHistory extents)
    {
        ulong leafSeq = LeafSummary.Of(leaf).MaxSeq;
        for (int at = leaf.First(); at != 0; at = leaf.Next(at))
        {
            ref readonly var item = ref leaf.Item(at);
            if (origin == ItemOrigin.Found || _survey.Gaps.Admits(item.Key, item.Seq))
                into.AddStruct(item.Key, ItemVersion.Of(item, leafSeq, origin), leaf.Value(item));
            if (origin != ItemOrigin.Found && item.Key.Zone == KeyZone.Fs && item.Key.Type == KeyType.DataExtent)
                extents.AddFormerOwner(item.Key, item.Seq, leaf.Value(item));
        }
    }

    private void Visit(ulong location, ReadOnlySpan<byte> bytes, BlockState state)
    {
        var header = Disk.Ref<BlockHeader>(bytes);
        bool isUnclaimed = !_survey.Free.Contains(location) && header.Blkno == location;
        if (header.Magic == (uint)BlockMagic.Bloom && isUnclaimed && _survey.UnknownLogs is not null)
            AddBloom(bytes);
        if (header.Magic != (uint)BlockMagic.Btree)
            return;
        var block = new BtreeBlock(bytes);
        if (block.NrItems > 0 && LeafSummary.RangeOf(block).First.Zone == KeyZone.LogTrees)
            VisitLogs(location, block);
        foreach (var freeing in LogVersions.FreeingsIn(bytes))
            _mergeEndSeq = Math.Max(_mergeEndSeq, freeing.Seq);
        if (isUnclaimed && (block.Level > 0 || block.NrItems == 0))
            _explained.Add(location);
        if (!LeafSummary.IsItemLeaf(bytes))
            return;
        var summary = LeafSummary.Of(block);
        var range = LeafSummary.RangeOf(block);
        MaxItemSeq = Math.Max(MaxItemSeq, summary.MaxSeq);
        if (summary.MinSeq < _firstSeq || summary.MaxSeq > _survey.CommittedSeq || _survey.Gaps.IsEmpty)
            return;
        _candidates.Add(location);
        Candidates++;
        if (summary.MinSeq > _survey.UnknownLogs?.FloorSeq)
            AddToBloom(block);
        if (isUnclaimed && state == BlockState.Valid && _survey.KnowsFreeBlocks
            && (_survey.Gaps.FitsLostFsParent(range, summary) || _survey.Gaps.FitsLostLogParent(range, summary)))
        {
            _explained.Add(location);
            _unclaimed.AddStruct(range.First, new Unclaimed(location, range.Last));
        }
    }

    private static bool IsLater(in LogTrees log, ulong superSeq) =>
        log.CommitTransSeq > superSeq || (LogVersions.IsCheckpoint(log) && log.MaxItemSeq > superSeq);

    private void VisitLogs(ulong location, BtreeBlock block)
    {
        _hasLogsParent |= block.Level > 0;
        var logs = block.Level > 0 ? [] : LogVersions.In(block);
        foreach (var log in logs)
            MaxCommitSeq = Math.Max(MaxCommitSeq, Math.Max(log.CommitTransSeq, FindDurableCheckpoint(log)));
        if (logs.Count == 0 || LogVersions.SeqOf(logs) < _firstSeq)
            return;
        _logLeaves.Add(location);
        if (LogVersions.IsNewer(LogVersions.SumOf(logs), LogVersions.SumOf(_newestLogs)))
            _newestLogs = logs;
    }

    // A mount sends a checkpoint only when the one before is durable. Returns the seq of the earlier of two, or 0.
    private ulong FindDurableCheckpoint(in LogTrees log)
    {
        if (!LogVersions.IsCheckpoint(log))
            return 0;
        ulong other = _checkpoints.GetValueOrDefault(LogVersions.IdentityOf(log));
        _checkpoints[LogVersions.IdentityOf(log)] = Math.Max(other, log.MaxItemSeq);
        return other == log.MaxItemSeq ? 0 : Math.Min(other, log.MaxItemSeq);
    }

    private void AddBloom(ReadOnlySpan<byte> bloom)
    {
        _hasBloom = true;
        for (int i = 0; i < bloom.Length; i++)
            _bloom[i] |= bloom[i];
    }

    private void AddToBloom(BtreeBlock leaf)
    {
        ItemKey last = default;
        for (int at = leaf.First(); at != 0; at = leaf.Next(at))
        {
            var start = Keys.LockStart(leaf.Item(at).Key);
            if (start != last)
                new BloomProbe(start).AddTo(_bloom);
            last = start;
        }
    }

    // Older filters rule out too much if the last one of a log tree is lost.
    private async ValueTask<bool> HasAllBloomsAsync(ulong floorSeq)
    {
        var block = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
        foreach (var log in _newestLogs.Where(log => log.MaxItemSeq > floorSeq && !log.BloomRef.IsNone))
        {
            if (await _blocks.ProbeAsync(log.BloomRef, BlockMagic.Bloom, block) == BlockState.Lost)
                return false;
            AddBloom(block.Span);
        }

        return _hasBloom;
    }

    private async ValueTask AdoptLeavesAsync(ScratchSpace scratch)
    {
        var trees = _survey.Gaps.Trees.Where(static tree => tree.HasLostParent).ToList();
        if (trees.Count == 0)
            return;
        bool areAllFound = true;
        for (ulong blkno = FormatConstants.FirstMetaBlkno; blkno < _blocks.TotalBlocks && areAllFound; blkno++)
            areAllFound = _explained.Contains(blkno) || _survey.IsAccounted(blkno);
        if (trees.Count > 1 && !areAllFound)
            return;
        using (var leaves = await RecordReader.OpenAsync(scratch, _unclaimed))
            await MarkCurrentAsync(leaves, areOfOneTree: trees.Count == 1);
        if (areAllFound && FoundLeaves == _unclaimed.Count)
        {
            trees.ForEach(static tree => tree.CloseParents());
        }
        else
        {
            var ranges = new Queue<KeyRange>();
            using var leaves = await RecordReader.OpenAsync(scratch, _unclaimed);
            for (; leaves.HasRecord; await leaves.AdvanceAsync())
            {
                if (_current.Contains(leaves.Head<Unclaimed>().Blkno))
                    ranges.Enqueue(new KeyRange(leaves.Key, leaves.Head<Unclaimed>().Last));
            }

            trees[0].Narrow(ranges);
        }

        _ = _survey.Gaps.Logs.RemoveAll(static tree => tree.IsEmpty);
    }

    // The leaves of one tree are disjoint, so one of two that overlap is not what was last written there.
    private async ValueTask MarkCurrentAsync(RecordReader leaves, bool areOfOneTree)
    {
        while (leaves.HasRecord)
        {
            var (blkno, last) = leaves.Head<Unclaimed>();
            bool overlaps = false;
            await leaves.AdvanceAsync();
            for (; areOfOneTree && leaves.HasRecord && leaves.Key <= last; await leaves.AdvanceAsync())
            {
                overlaps = true;
                if (leaves.Head<Unclaimed>().Last > last)
                    last = leaves.Head<Unclaimed>().Last;
            }

            if (overlaps)
                continue;
            _current.Add(blkno);
            FoundLeaves++;
        }
    }

    private readonly record struct Unclaimed(ulong Blkno, ItemKey Last);
}
