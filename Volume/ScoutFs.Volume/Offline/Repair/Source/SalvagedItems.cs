using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Merges the readable item trees and the leaves that were found: for each key in order, the best version,
/// which may be a deletion.</summary>
internal sealed class SalvagedItems
{
    private readonly SourceBlocks _blocks;
    private readonly VolumeSurvey _survey;
    private readonly RecordReader _found;
    private readonly PriorityQueue<Tree, ItemKey> _waiting = new();
    private readonly byte[] _value = new byte[FormatConstants.MaxValueBytes];
    private readonly byte[] _committedValue = new byte[FormatConstants.MaxValueBytes];

    // The tree with the least key, kept out of the queue because it is usually next again.
    private Tree? _first;
    private ItemKey _key;
    private ItemVersion _version;
    private int _valueBytes;
    private ItemVersion? _committed;
    private int _committedBytes;
    private bool _hasVersion;
    private bool _isLogged;

    private SalvagedItems(SourceBlocks blocks, VolumeSurvey survey, RecordReader found) =>
        (_blocks, _survey, _found) = (blocks, survey, found);

    /// <summary>The current key.</summary>
    public ref readonly ItemKey Key => ref _key;

    /// <summary>Its best version.</summary>
    public ref readonly ItemVersion Version => ref _version;

    /// <summary>The value of that version.</summary>
    public ReadOnlySpan<byte> Value => _value.AsSpan(0, _valueBytes);

    /// <summary>The value of the version that <see cref="TryFallBack"/> would choose; empty if there is none.</summary>
    public ReadOnlySpan<byte> CommittedValue => _committedValue.AsSpan(0, _committed is null ? 0 : _committedBytes);

    /// <summary>The number of versions read so far.</summary>
    public long Position { get; private set; }

    /// <summary>Starts before the first item.</summary>
    /// <param name="blocks">The device.</param>
    /// <param name="survey">The trees and their gaps.</param>
    /// <param name="found">The output of <see cref="LeafSearch.LoadAsync"/>.</param>
    public static async ValueTask<SalvagedItems> OpenAsync(SourceBlocks blocks, VolumeSurvey survey, RecordReader found)
    {
        var items = new SalvagedItems(blocks, survey, found);
        for (int i = 0; i < survey.ItemTrees.Count; i++)
        {
            var tree = new Tree(new LeafCursor(blocks, survey.ItemTrees[i]), isLog: i > 0);
            if (await items.NextLeafAsync(tree))
                items._waiting.Enqueue(tree, tree.Key);
        }

        items._first = items._waiting.Count > 0 ? items._waiting.Dequeue() : null;
        return items;
    }

    /// <summary>The error for a block that could be read a moment ago.</summary>
    public static VolumeException Unstable(SourceBlocks blocks, ulong blkno) => new(
        FsError.Io,
        $"Block {blkno} of {blocks.Name} changed or became unreadable during the repair. Make sure that no node has "
        + "the volume mounted. If the device is failing, copy it with a tool such as ddrescue and repair the copy.");

    /// <summary>Moves to the next key.</summary>
    /// <returns>False at the end.</returns>
    public async ValueTask<bool> MoveNextAsync()
    {
        (_hasVersion, _isLogged, _committed) = (false, false, null);
        while (!_hasVersion)
        {
            if (_first is null && !_found.HasRecord)
                return false;
            _key = _first is null || (_found.HasRecord && _found.Key < _first.Key) ? _found.Key : _first.Key;
            while (_first is { } tree && tree.Key == _key)
            {
                if (TakeAndAdvance(tree) || await NextLeafAsync(tree))
                    _first = _waiting.Count == 0 ? tree : _waiting.EnqueueDequeue(tree, tree.Key);
                else
                    _first = _waiting.Count > 0 ? _waiting.Dequeue() : null;
            }

            for (; _found.HasRecord && _found.Key == _key; await _found.AdvanceAsync())
                TakeFound();
        }

        Judge();
        return true;
    }

    /// <summary>Goes back to the best committed version, because the better one may never have been committed.
    /// </summary>
    /// <returns>False if there is none.</returns>
    public bool TryFallBack()
    {
        if (_committed is not { } committed)
            return false;
        (_version, _valueBytes, _committed) = (committed, _committedBytes, null);
        _committedValue.AsSpan(0, _valueBytes).CopyTo(_value);
        Judge();
        return true;
    }

    private void Judge()
    {
        var range = new KeyRange(_key, _key);
        _version.IsCertain = _version.IsCommitted && (_survey.Gaps.IsEmpty
            || ((_isLogged || !_survey.Gaps.Fs.Overlaps(range)) && _survey.Gaps.LostLogSeq(range) <= _version.Seq));
    }

    private bool TakeAndAdvance(Tree tree)
    {
        var leaf = tree.Cursor.Block;
        ref readonly var item = ref leaf.Item(tree.Offset);
        Take(ItemVersion.Of(item, tree.LeafSeq, tree.Origin), leaf.Value(item));
        _isLogged |= tree.IsLog;
        tree.Offset = leaf.Next(tree.Offset);
        if (tree.Offset != 0)
            tree.Key = leaf.Item(tree.Offset).Key;
        return tree.Offset != 0;
    }

    private void TakeFound()
    {
        // A log item is newer than whatever the fs root had, so only another log tree can replace it.
        var version = _found.Head<ItemVersion>();
        if (version.IsCommitted || !_isLogged || _survey.Gaps.LogAdmits(_key, version.Seq))
            Take(version, _found.Tail<ItemVersion>());
    }

    private void Take(in ItemVersion version, ReadOnlySpan<byte> value)
    {
        Position++;
        ulong seenSeq = version.SeenSeq;
        if (version.IsCommitted && _hasVersion && !_version.IsCommitted && version.Seq >= (_committed?.Seq ?? 0))
        {
            _committed = version.Seq < _version.Seq ? version : null;
            _committedBytes = value.Length;
            value.CopyTo(_committedValue);
        }

        if (_hasVersion && version.Seq <= _version.Seq)
        {
            if (version.Seq < _version.Seq)
                return;
            _version.SeenSeq = seenSeq = Math.Max(seenSeq, _version.SeenSeq);
            if (version.Origin >= _version.Origin)
                return;
        }

        if (_hasVersion && _version.IsCommitted && !version.IsCommitted)
        {
            (_committed, _committedBytes) = (_version, _valueBytes);
            Value.CopyTo(_committedValue);
        }

        (_version, _hasVersion, _valueBytes) = (version with { SeenSeq = seenSeq }, true, value.Length);
        value.CopyTo(_value);
    }

    private async ValueTask<bool> NextLeafAsync(Tree tree)
    {
        var cursor = tree.Cursor;
        while (await cursor.MoveNextAsync())
        {
            if (cursor.State == BlockState.Lost && !_survey.Free.Contains(cursor.Blkno)
                && _survey.Reachable.Contains(cursor.Blkno))
            {
                throw Unstable(_blocks, cursor.Blkno);
            }

            if (!cursor.IsAtLeaf || cursor.Block.NrItems == 0)
                continue;
            tree.Offset = cursor.Block.First();
            tree.Key = cursor.Block.Item(tree.Offset).Key;
            tree.LeafSeq = _survey.Gaps.IsEmpty ? 0 : LeafSummary.Of(cursor.Block).MaxSeq;
            tree.Origin = _survey.IsGuessed || cursor.State == BlockState.Corrected
                ? ItemOrigin.Found
                : ItemOrigin.Reachable;
            return true;
        }

        return false;
    }

    private sealed class Tree(LeafCursor cursor, bool isLog)
    {
        public LeafCursor Cursor => cursor;

        public bool IsLog => isLog;

        public int Offset { get; set; }

        public ItemKey Key { get; set; }

        public ulong LeafSeq { get; set; }

        public ItemOrigin Origin { get; set; }
    }
}
