using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Receives an extent item.</summary>
/// <param name="key">Its key.</param>
/// <param name="seq">Its seq.</param>
/// <param name="value">Its value.</param>
internal delegate void ExtentVisitor(in ItemKey key, ulong seq, ReadOnlySpan<byte> value);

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
    private readonly List<(KeyRange Range, ulong Blkno)> _unclaimed = [];
    private byte[]? _blooms;

    private LeafSearch(SourceBlocks blocks, VolumeSurvey survey, ulong firstSeq)
    {
        (_blocks, _survey, _firstSeq) = (blocks, survey, firstSeq);
        _candidates = new BlockSet(blocks.TotalBlocks);
        _current = new BlockSet(blocks.TotalBlocks);
        _explained = new BlockSet(blocks.TotalBlocks);
    }

    /// <summary>The seq of the latest transaction that any unreachable version of logs_root shows as
    /// committed.</summary>
    public ulong MaxCommitSeq { get; private set; }

    /// <summary>The leaves that <see cref="LoadAsync"/> found below lost parents without knowing their age.</summary>
    public LeafWitnesses Witnesses { get; } = new();

    /// <summary>The greatest item seq in an unreachable leaf.</summary>
    public ulong MaxItemSeq { get; private set; }

    /// <summary>The number of current leaves that were found below lost parents.</summary>
    public int FoundLeaves { get; private set; }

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
            if (RootSearch.LogsIn(block.Span).Any(log => log.CommitTransSeq > superSeq)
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
    /// <param name="firstSeq">Blocks with lower seqs are from before the last repair.</param>
    public static async ValueTask<LeafSearch> RunAsync(SourceBlocks blocks, VolumeSurvey survey, ulong firstSeq)
    {
        var search = new LeafSearch(blocks, survey, firstSeq);
        await blocks.ScanAsync(survey.Reachable, search.Visit);
        if (survey.UnknownLogs is { } unknown)
            unknown.Bloom = search._blooms;
        return search;
    }

    /// <summary>Sorts the items of the leaves that were found, each with its <see cref="ItemVersion"/>.</summary>
    /// <param name="context">The repair.</param>
    /// <param name="into">Receives the items that can fill a gap.</param>
    /// <param name="onExtent">Receives all extents of leaves that may be outdated.</param>
    /// <param name="extents">The sorter that it fills.</param>
    public async ValueTask LoadAsync(
        RepairContext context, RecordSorter into, ExtentVisitor onExtent, RecordSorter extents)
    {
        var block = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
        long done = 0;
        foreach (ulong location in _candidates.List())
        {
            context.Progress("reading the leaves found", done++, Candidates);
            if (_survey.Gaps.IsEmpty && !_current.Contains(location))
                continue;
            if (await _blocks.ReadAtAsync(location, block) != BlockState.Lost && LeafSummary.IsItemLeaf(block.Span))
                Load(location, new BtreeBlock(block.Span), into, onExtent);
            else if (_current.Contains(location))
                throw SalvagedItems.Unstable(_blocks, location);
            await into.SpillAsync();
            await extents.SpillAsync();
        }
    }

    private void Load(ulong location, BtreeBlock leaf, RecordSorter into, ExtentVisitor onExtent)
    {
        var origin = _current.Contains(location) ? ItemOrigin.Found
            : !_survey.IsAccounted(leaf.Header.Header.Blkno)
                && _survey.Gaps.IsBelowLostParent(LeafSummary.RangeOf(leaf)) ? ItemOrigin.Unaccounted
            : ItemOrigin.Freed;
        ulong leafSeq = LeafSummary.Of(leaf).MaxSeq;
        if (origin == ItemOrigin.Unaccounted && _survey.Gaps.Fs.IsBelowLostParent(LeafSummary.RangeOf(leaf)))
            Witnesses.Add(leaf);
        for (int at = leaf.First(); at != 0; at = leaf.Next(at))
        {
            ref readonly var item = ref leaf.Item(at);
            if (origin == ItemOrigin.Found || _survey.Gaps.Admits(item.Key, item.Seq))
                into.AddStruct(item.Key, ItemVersion.Of(item, leafSeq, origin), leaf.Value(item));
            if (origin != ItemOrigin.Found && item.Key.Zone == KeyZone.Fs && item.Key.Type == KeyType.DataExtent)
                onExtent(item.Key, item.Seq, leaf.Value(item));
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
        foreach (var log in RootSearch.LogsIn(bytes))
            MaxCommitSeq = Math.Max(MaxCommitSeq, log.CommitTransSeq);
        var block = new BtreeBlock(bytes);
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
        if (isUnclaimed && state == BlockState.Valid && _survey.KnowsFreeBlocks
            && _survey.Gaps.IsBelowLostParent(range))
        {
            _explained.Add(location);
            _unclaimed.Add((range, location));
        }
    }

    private void AddBloom(ReadOnlySpan<byte> bloom)
    {
        _blooms ??= new byte[bloom.Length];
        for (int i = 0; i < bloom.Length; i++)
            _blooms[i] |= bloom[i];
    }

    /// <summary>Takes the leaves that are neither reachable nor free for current, and closes or narrows the survey's
    /// gaps accordingly. All free blocks must be known.</summary>
    public void AdoptLeaves()
    {
        var trees = _survey.Gaps.Trees.Where(static tree => tree.HasLostParent).ToList();
        if (trees.Count == 0)
            return;
        bool areAllFound = true;
        for (ulong blkno = FormatConstants.FirstMetaBlkno; blkno < _blocks.TotalBlocks && areAllFound; blkno++)
            areAllFound = _explained.Contains(blkno) || _survey.IsAccounted(blkno);
        if (trees.Count == 1)
            areAllFound &= RemoveOverlapping() == 0;
        if (areAllFound)
            trees.ForEach(static tree => tree.CloseParents());
        else if (trees.Count == 1)
            trees[0].Narrow(_unclaimed.Select(static leaf => leaf.Range));
        else
            return;
        _unclaimed.ForEach(leaf => _current.Add(leaf.Blkno));
        FoundLeaves = _unclaimed.Count;
        _ = _survey.Gaps.Logs.RemoveAll(static tree => tree.IsEmpty);
    }

    // The leaves of one tree are disjoint, so one of two that overlap is not what was last written there.
    private int RemoveOverlapping()
    {
        _unclaimed.Sort(static (left, right) => left.Range.First.CompareTo(right.Range.First));
        var overlapping = new HashSet<ulong>();
        for (int i = 1, farthest = 0; i < _unclaimed.Count; i++)
        {
            if (_unclaimed[i].Range.Overlaps(_unclaimed[farthest].Range))
                overlapping.UnionWith([_unclaimed[i].Blkno, _unclaimed[farthest].Blkno]);
            if (_unclaimed[i].Range.Last > _unclaimed[farthest].Range.Last)
                farthest = i;
        }

        return _unclaimed.RemoveAll(leaf => overlapping.Contains(leaf.Blkno));
    }
}
