using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Shows that an item was deleted, although a merge has removed its deletion item.</summary>
/// <remarks>Items with one seq were written to one log tree and merged together. A leaf that has one of them therefore
/// has, or had, all others in its range.</remarks>
internal sealed class LeafWitnesses(ScratchSpace scratch) : IDisposable
{
    // So many fit in the value of a record.
    private const int MaxSeqs = 240;

    private readonly RecordSorter _leaves = new(scratch);
    private readonly List<(Leaf Leaf, ulong[] Seqs)> _active = [];
    private readonly HashSet<ulong> _seqs = [];
    private RecordReader? _reader;

    /// <summary>Remembers the range and the seqs of a leaf that has items.</summary>
    public void Add(BtreeBlock block)
    {
        _seqs.Clear();
        for (int i = 0; i < block.NrItems; i++)
            _ = _seqs.Add(block.Item(BtreeBlock.OffsetOf(i)).Seq);
        var range = LeafSummary.RangeOf(block);
        var leaf = new Leaf(range.Last, _seqs.Max());
        foreach (ulong[] seqs in _seqs.Order().Chunk(MaxSeqs))
            _leaves.AddStruct(range.First, leaf, MemoryMarshal.AsBytes(seqs.AsSpan()));
    }

    /// <summary>Bounds the memory; call it after every few leaves.</summary>
    public ValueTask SpillAsync() => _leaves.SpillAsync();

    /// <summary>Ends the input, and moves to a key. Keys must ascend from call to call.</summary>
    public async ValueTask MoveToAsync(ItemKey key)
    {
        if (_leaves.Count == 0)
            return;
        _reader ??= await RecordReader.OpenAsync(scratch, _leaves);
        for (int i = _active.Count - 1; i >= 0; i--)
        {
            if (_active[i].Leaf.Last < key)
                _active.RemoveAt(i);
        }

        for (; _reader.HasRecord && _reader.Key <= key; await _reader.AdvanceAsync())
        {
            if (_reader.Head<Leaf>().Last < key)
                continue;
            var seqs = _reader.Tail<Leaf>();
            _active.Add((_reader.Head<Leaf>(), Disk.Slice<ulong>(seqs, 0, seqs.Length / sizeof(ulong)).ToArray()));
        }
    }

    /// <summary>Whether a leaf that is later than all that have the item at the current key should have it too.
    /// </summary>
    public bool ShowsDeletion(ItemVersion version) => _active.Exists(
        witness => witness.Leaf.MaxSeq > version.SeenSeq && Array.BinarySearch(witness.Seqs, version.Seq) >= 0);

    /// <inheritdoc/>
    public void Dispose()
    {
        _reader?.Dispose();
        _leaves.Dispose();
    }

    private readonly record struct Leaf(ItemKey Last, ulong MaxSeq);
}
