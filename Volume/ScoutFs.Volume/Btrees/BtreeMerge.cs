using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Btrees;

/// <summary>The result of a merge.</summary>
/// <param name="Error">None on success. On any error, the caller must discard the destination.</param>
/// <param name="Root">The destination's new root.</param>
/// <param name="Remain">The first unmerged key, or null if the whole range was merged.</param>
public readonly record struct MergeResult(FsError Error, BtreeRoot Root, ItemKey? Remain);

/// <summary>Merges finalized log trees into fs_root or one of its subtrees (format §9.6).</summary>
/// <remarks>
/// <para>Inputs are read in windows. Each tree in turn contributes its share of items and may lower the window's end
/// key, so only one leaf is leased and about <see cref="WindowBytes"/> are buffered, regardless of the number of
/// inputs. Within a window, the versions of a key are combined: totals are summed, and otherwise the greatest seq
/// wins.</para>
/// <para>An instance runs one merge at a time and reuses its buffers.</para>
/// </remarks>
public sealed class BtreeMerge : IDisposable
{
    /// <summary>The number of item bytes at which a window is trimmed.</summary>
    public const int WindowBytes = 2 << 20;

    private const int MinShareBytes = 64 << 10;
    private const int ReadAheadBlocks = 2;

    private readonly Counters _counters;
    private readonly BtreeCursor _cursor;
    private readonly BtreeWriter _trees;
    private readonly int _windowBytes;
    private readonly Window _window = new();
    private readonly List<Input> _inputs = [];

    /// <summary>Creates a merge.</summary>
    /// <param name="cache">Cache of the metadata device.</param>
    /// <param name="writer">Dirty blocks of the merge.</param>
    /// <param name="allocator">The merge's block allocator.</param>
    /// <param name="windowBytes">See <see cref="WindowBytes"/>. Tests use smaller values.</param>
    public BtreeMerge(
        BlockCache cache, BlockWriter writer, IBlockAllocator allocator, int windowBytes = WindowBytes)
    {
        _counters = cache.Counters;
        _cursor = new BtreeCursor(cache, ReadAheadBlocks);
        _trees = new BtreeWriter(cache, writer, allocator);
        _windowBytes = windowBytes;
    }

    /// <summary>Describes the corruption after an error.</summary>
    public Corruption Fault { get; private set; }

    /// <summary>Number of descents to a leaf of the destination in the last merge.</summary>
    public long Descents => _trees.MergeDescents;

    /// <summary>Merges the inputs' items of a range of keys.</summary>
    /// <param name="inputs">Roots of log trees; all their items are newer than the destination's.</param>
    /// <param name="root">Root of the destination, whose range of keys contains the range to merge.</param>
    /// <param name="start">First key.</param>
    /// <param name="end">Last key, inclusive.</param>
    /// <param name="limits">When to stop early.</param>
    /// <param name="cancellationToken">Checked between blocks. Cancellation fails the merge.</param>
    /// <returns>None and the new root; NoSpace, Corrupt, Stale, Io, NoBuffers or Cancelled.</returns>
    public async ValueTask<MergeResult> MergeAsync(
        IReadOnlyList<BtreeRoot> inputs,
        BtreeRoot root,
        ItemKey start,
        ItemKey end,
        MergeLimits limits,
        CancellationToken cancellationToken)
    {
        _counters.Add(Counter.BtreeMerge);
        _trees.MergeDescents = 0;
        SetInputs(inputs);
        while (true)
        {
            var (error, windowEnd) = await ReadWindowAsync(start, end, cancellationToken);
            if (error != FsError.None)
                return new MergeResult(error, root, start);
            if (!_window.Combine(windowEnd, _counters))
            {
                Fault = new Corruption(CorruptionSite.BtreeMergeDelta, root.Ref.Blkno);
                return new MergeResult(FsError.Corrupt, root, start);
            }

            (error, root, bool isStopped) = await _trees.MergeManyAsync(root, _window, limits, cancellationToken);
            if (error != FsError.None)
            {
                Fault = _trees.Fault;
                return new MergeResult(error, root, start);
            }

            if (isStopped)
                return new MergeResult(FsError.None, root, _window.NextKey);
            if (windowEnd == end)
                return new MergeResult(FsError.None, root, null);
            start = windowEnd.Next();
        }
    }

    /// <summary>Adds the inputs' combined items of a range of keys to a log tree, including the deletions.</summary>
    /// <param name="inputs">Roots of the finalized log trees.</param>
    /// <param name="root">The log tree, which has no item in the range.</param>
    /// <param name="range">The keys.</param>
    /// <param name="adding">Receives each key.</param>
    public async ValueTask<(FsError Error, BtreeRoot Root)> CopyAsync(
        IEnumerable<BtreeRoot> inputs, BtreeRoot root, LogMergeRange range, Action<ItemKey> adding)
    {
        SetInputs(inputs);
        for (var start = range.Start; ;)
        {
            var (error, end) = await ReadWindowAsync(start, range.End, CancellationToken.None);
            if (error != FsError.None || !_window.Combine(end, _counters))
                return (error.Or(FsError.Corrupt), root);
            _window.ForEachKey(adding);
            (error, root) = await _trees.ForceManyAsync(root, _window, CancellationToken.None);
            if (error != FsError.None || end == range.End)
                return (error, root);
            start = end.Next();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _cursor.Dispose();
        _trees.Dispose();
    }

    private void SetInputs(IEnumerable<BtreeRoot> inputs)
    {
        _inputs.Clear();
        foreach (var input in inputs)
            _inputs.Add(new Input(input, ItemKey.Min, _inputs.Count));
    }

    // Fills the window with all items from start to the end that is returned.
    private async ValueTask<(FsError Error, ItemKey End)> ReadWindowAsync(
        ItemKey start, ItemKey end, CancellationToken cancellationToken)
    {
        _window.Clear();
        int share = Math.Max(Math.Min(MinShareBytes, _windowBytes), _windowBytes / Math.Max(1, _inputs.Count));

        // Mounts mostly change different keys, so the first trees lower the end below the items of all others.
        _inputs.Sort();
        for (int i = 0; i < _inputs.Count && _inputs[i].Next <= end; i++)
        {
            _cursor.SetRoot(_inputs[i].Root);
            int limit = _window.Bytes + share;
            var status = await _cursor.SeekAsync(start, cancellationToken);
            _inputs[i] = _inputs[i] with { Next = status == BtreeStatus.Found ? _cursor.Key : ItemKey.Max };
            while (status == BtreeStatus.Found && _cursor.Key <= end)
            {
                _window.Add(_cursor.Item, _cursor.Value);
                if (_window.Bytes >= limit)
                {
                    end = _cursor.Key;
                    break;
                }

                status = await _cursor.MoveNextAsync(cancellationToken);
            }

            if (status == BtreeStatus.Corrupt)
            {
                Fault = _cursor.Fault;
                return (_cursor.Error, end);
            }

            if (_window.Bytes > 2 * _windowBytes)
                end = _window.Cut(end, _windowBytes);
        }

        _cursor.Release();
        return (FsError.None, end);
    }

    /// <summary>Buffers item versions from several trees and combines them into one sorted version per key.</summary>
    private sealed class Window : IItemSource
    {
        private const int EntryBytes = 56;

        private readonly List<Entry> _entries = [];
        private byte[] _values = [];
        private int _valueBytes;
        private int _next;
        private bool _isSorted;

        /// <summary>Bytes held.</summary>
        public int Bytes => (_entries.Count * EntryBytes) + _valueBytes;

        /// <summary>The key of the first version that has not been consumed.</summary>
        public ItemKey NextKey => _entries[_next].Key;

        public void Clear()
        {
            _entries.Clear();
            _valueBytes = 0;
            _next = 0;
            _isSorted = true;
        }

        public void Add(in BtreeItem item, ReadOnlySpan<byte> value)
        {
            if (_valueBytes + value.Length > _values.Length)
                Array.Resize(ref _values, Math.Max(64 << 10, 2 * _values.Length));
            value.CopyTo(_values.AsSpan(_valueBytes));
            _isSorted &= _entries.Count == 0 || _entries[^1].Key < item.Key;
            _entries.Add(new Entry(item.Key, item.Seq, _valueBytes, (ushort)value.Length, item.Flags));
            _valueBytes += value.Length;
        }

        /// <summary>Drops the greatest keys until the window fits. At least one key remains.</summary>
        /// <returns>The window's new end.</returns>
        public ItemKey Cut(in ItemKey end, int bytes)
        {
            Sort();
            int kept = 0;
            int keptBytes = 0;
            for (; kept < _entries.Count && keptBytes < bytes; kept++)
                keptBytes += EntryBytes + _entries[kept].Length;
            var last = _entries[kept - 1].Key;
            if (last >= end)
                last = end;
            while (kept < _entries.Count && _entries[kept].Key <= last)
                kept++;
            _entries.RemoveRange(kept, _entries.Count - kept);
            CompactValues();
            return last;
        }

        /// <summary>Combines the versions of each key up to the window's end into one.</summary>
        /// <returns>False if a totals item has the wrong length.</returns>
        public bool Combine(in ItemKey end, Counters counters)
        {
            Sort();
            int kept = 0;
            var entries = CollectionsMarshal.AsSpan(_entries);
            for (int i = 0; i < entries.Length && entries[i].Key <= end;)
            {
                int after = i + 1;
                while (after < entries.Length && entries[after].Key == entries[i].Key)
                    after++;
                if (!TryCombine(entries[i..after], out var combined, out bool isNothing))
                    return false;
                bool isTotal = combined.Key.Zone == KeyZone.XattrTotal;
                if (after - i > 1)
                    counters.Add(isTotal ? Counter.BtreeMergeDeltaCombined : Counter.BtreeMergeDropOld, after - i - 1);
                if (isNothing)
                    counters.Add(Counter.BtreeMergeDeltaNull);
                else
                    entries[kept++] = combined;
                i = after;
            }

            _entries.RemoveRange(kept, _entries.Count - kept);
            _next = 0;
            return true;
        }

        public bool TryPeek(out SourceItem item)
        {
            item = default;
            if (_next == _entries.Count)
                return false;
            ref readonly var entry = ref CollectionsMarshal.AsSpan(_entries)[_next];
            item = new SourceItem(entry.Key, entry.Seq, entry.Flags, _values.AsSpan(entry.Offset, entry.Length));
            return true;
        }

        public void Advance() => _next++;

        public void ForEachKey(Action<ItemKey> action) => _entries.ForEach(entry => action(entry.Key));

        private void Sort()
        {
            if (!_isSorted)
                CollectionsMarshal.AsSpan(_entries).Sort(default(EntryOrder));
            _isSorted = true;
        }

        private bool TryCombine(ReadOnlySpan<Entry> versions, out Entry combined, out bool isNothing)
        {
            combined = versions[0];
            isNothing = false;
            foreach (ref readonly var version in versions[1..])
            {
                if (version.Seq > combined.Seq)
                    combined = version;
            }

            if (combined.Key.Zone != KeyZone.XattrTotal)
                return true;

            var sum = default(XattrTotalItem);
            foreach (ref readonly var version in versions)
            {
                if (version.Length != Disk.SizeOf<XattrTotalItem>())
                    return false;
                ref readonly var delta = ref Disk.Ref<XattrTotalItem>(_values.AsSpan(), version.Offset);
                sum.Total = sum.Total + delta.Total;
                sum.Count = sum.Count + delta.Count;
            }

            Disk.Ref<XattrTotalItem>(_values.AsSpan(), combined.Offset) = sum;
            isNothing = sum.Total == 0 && sum.Count == 0;
            return true;
        }

        // Values of dropped entries leave holes.
        private void CompactValues()
        {
            var entries = CollectionsMarshal.AsSpan(_entries);
            entries.Sort(static (left, right) => left.Offset.CompareTo(right.Offset));
            _isSorted = false;
            _valueBytes = 0;
            foreach (ref var entry in entries)
            {
                _values.AsSpan(entry.Offset, entry.Length).CopyTo(_values.AsSpan(_valueBytes));
                entry = entry with { Offset = _valueBytes };
                _valueBytes += entry.Length;
            }
        }
    }

    // The tree has no unmerged item before Next.
    private readonly record struct Input(BtreeRoot Root, ItemKey Next, int Index) : IComparable<Input>
    {
        public int CompareTo(Input other) => Next != other.Next ? Next.CompareTo(other.Next) : Index - other.Index;
    }

    private readonly record struct Entry(ItemKey Key, ulong Seq, int Offset, ushort Length, byte Flags);

    private readonly struct EntryOrder : IComparer<Entry>
    {
        public int Compare(Entry x, Entry y) => ItemKey.Compare(x.Key, y.Key);
    }
}
