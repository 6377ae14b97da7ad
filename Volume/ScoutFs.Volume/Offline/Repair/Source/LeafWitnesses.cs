using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Shows that an item was deleted, although a merge has removed its deletion item.</summary>
/// <remarks>Items with one seq were written to one log tree and merged together. A leaf that has one of them therefore
/// has, or had, all others in its range.</remarks>
internal sealed class LeafWitnesses
{
    private readonly PriorityQueue<Leaf, ItemKey> _waiting = new();
    private readonly List<Leaf> _active = [];
    private readonly HashSet<ulong> _seqs = [];

    /// <summary>Remembers the range and the seqs of a leaf that has items.</summary>
    public void Add(BtreeBlock block)
    {
        _seqs.Clear();
        for (int i = 0; i < block.NrItems; i++)
            _ = _seqs.Add(block.Item(BtreeBlock.OffsetOf(i)).Seq);
        var range = LeafSummary.RangeOf(block);
        _waiting.Enqueue(new Leaf(range.Last, [.. _seqs.Order()]), range.First);
    }

    /// <summary>Whether a leaf that is later than all that have an item should have it too. Keys must ascend from call
    /// to call.</summary>
    public bool ShowsDeletion(ItemKey key, ItemVersion version)
    {
        while (_waiting.TryPeek(out _, out var first) && first <= key)
            _active.Add(_waiting.Dequeue());
        _ = _active.RemoveAll(leaf => leaf.Last < key);
        return _active.Exists(
            leaf => leaf.Seqs[^1] > version.SeenSeq && Array.BinarySearch(leaf.Seqs, version.Seq) >= 0);
    }

    private sealed record Leaf(ItemKey Last, ulong[] Seqs);
}
