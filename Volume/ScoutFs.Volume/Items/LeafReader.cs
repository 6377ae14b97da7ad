using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Items;

/// <summary>Reads the forest items around a key, to fill the item cache.</summary>
/// <remarks>
/// Reads the one leaf that covers the key from fs_root and from each log tree that its bloom filter does not exclude.
/// The result is valid for the intersection of those leaves' ranges and the lock's range. While it waits for a block of
/// one tree, it starts the reads of the others. Not thread-safe.
/// </remarks>
public sealed class LeafReader
{
    private const int MaxTreesAhead = 32;
    private const int KeysPerLookup = 2;
    private const int LeavesPerLookup = 4;
    private const int MaxNewEntryLeaves = 8;

    private readonly BlockCache _cache;
    private readonly ScanDetector _scans;
    private readonly List<Source> _logs = [];
    private readonly List<BtreeRoot> _trees = [];
    private readonly List<Leaf> _leaves = [];
    private readonly PriorityQueue<Leaf, Leaf> _heap = new(Comparer<Leaf>.Create(Leaf.Compare));
    private BtreeRoot _logsRoot;
    private bool _hasLogs;

    /// <summary>Creates a reader over the metadata device's cache.</summary>
    /// <param name="cache">The cache.</param>
    /// <param name="scans">Shared by all readers of the mount.</param>
    public LeafReader(BlockCache cache, ScanDetector scans) => (_cache, _scans) = (cache, scans);

    /// <summary>Describes the corruption after Corrupt or Stale.</summary>
    public Corruption Fault { get; private set; }

    private int MaxBlocksAhead => _cache.CapacityBlocks / 8;

    private int TreesAhead => Math.Min(MaxTreesAhead, MaxBlocksAhead);

    /// <summary>Reads the items around a key.</summary>
    /// <param name="roots">Committed roots, not older than the lock's grant and the mount's last commit.</param>
    /// <param name="range">The lock's range, which contains the key.</param>
    /// <param name="key">Key to read around.</param>
    /// <param name="expectedLookups">Null to read whole leaves. Otherwise the key is a directory entry's, and the lock
    /// will be released after about this many lookups, so the neighbors are not worth caching.</param>
    /// <param name="expectsNewEntries">The key is a directory position, after which other nodes may just have added
    /// entries. A Windows node reads them all before it creates a name.</param>
    /// <param name="items">Receives the newest version of each item that exists in the returned range.</param>
    /// <param name="cancellationToken">Cancels the wait for blocks.</param>
    /// <returns>None and the range; Stale when newer roots are needed; Corrupt, Io, NoBuffers, Cancelled.</returns>
    public async ValueTask<(FsError Error, ItemKey Start, ItemKey End)> ReadAsync(
        WireRoots roots,
        LockRange range,
        ItemKey key,
        int? expectedLookups,
        bool expectsNewEntries,
        ItemBatch items,
        CancellationToken cancellationToken)
    {
        items.Clear();
        _cache.Counters.Add(Counter.ForestReadItems);
        try
        {
            var error = await LoadLogsAsync(roots.LogsRoot, cancellationToken);
            var probe = new BloomProbe(range.Start);
            _trees.Clear();
            _trees.Add(roots.FsRoot);
            for (int i = 0; i < _logs.Count && error == FsError.None; i++)
            {
                (error, bool mayHave) = await TestBloomAsync(i, probe, cancellationToken);
                if (mayHave)
                    _trees.Add(_logs[i].ItemRoot);
            }

            if (expectsNewEntries)
                PrefetchEntriesFrom(key);
            for (int i = 0; i < _trees.Count && error == FsError.None; i++)
                error = await AddLeafAsync(i, key, expectedLookups ?? 0, cancellationToken);
            if (error != FsError.None)
                return (error, default, default);
            var start = range.Start;
            var end = range.End;
            foreach (var leaf in _leaves)
            {
                start = leaf.Start > start ? leaf.Start : start;
                end = leaf.End < end ? leaf.End : end;
            }

            if (expectedLookups is not null)
                return (FsError.None, key, Merge(key, end, KeysPerLookup, items));
            ReadAhead(key, end, _scans.OnRead(start, end));
            return (FsError.None, start, Merge(start, end, int.MaxValue, items));
        }
        finally
        {
            foreach (var leaf in _leaves)
                leaf.Dispose();
            _leaves.Clear();
        }
    }

    // The list of log trees changes only when logs_root does.
    private async ValueTask<FsError> LoadLogsAsync(BtreeRoot logsRoot, CancellationToken cancellationToken)
    {
        if (_hasLogs && _logsRoot.Ref.SameAs(logsRoot.Ref))
            return FsError.None;
        _hasLogs = false;
        _logs.Clear();
        using var cursor = new BtreeCursor(_cache);
        cursor.SetRoot(logsRoot);
        var status = await cursor.SeekAsync(ItemKey.Min, cancellationToken);
        for (; status == BtreeStatus.Found; status = await cursor.MoveNextAsync(cancellationToken))
        {
            if (cursor.Value.Length != Disk.SizeOf<LogTrees>())
            {
                Fault = new Corruption(CorruptionSite.LogTreesValueLength, cursor.LeafBlkno);
                return FsError.Corrupt;
            }

            ref readonly var log = ref Disk.Ref<LogTrees>(cursor.Value);
            if (!log.ItemRoot.IsEmpty && !log.BloomRef.IsNone)
                _logs.Add(new Source(log.ItemRoot, log.BloomRef));
        }

        Fault = cursor.Fault;
        if (status == BtreeStatus.Corrupt)
            return cursor.Error;
        _logsRoot = logsRoot;
        _hasLogs = true;
        return FsError.None;
    }

    private async ValueTask<(FsError Error, bool MayHave)> TestBloomAsync(
        int index, BloomProbe probe, CancellationToken cancellationToken)
    {
        var bloomRef = _logs[index].BloomRef;
        BlockLease lease;
        while (!_cache.TryGet(bloomRef, BlockMagic.Bloom, out lease))
        {
            // Each mount has a bloom block, and all of them are needed, so they are read concurrently.
            var loading = _cache.LoadAsync(bloomRef, BlockMagic.Bloom, cancellationToken);
            int end = Math.Min(_logs.Count, index + TreesAhead);
            for (int next = index + 1; next < end; next++)
                _cache.Prefetch(_logs[next].BloomRef, BlockMagic.Bloom);
            var result = await loading;
            Fault = result.Corruption;
            if (result.Error != FsError.None)
                return (result.Error, false);
        }

        bool mayHave = probe.MayBeIn(lease.Bytes);
        lease.Dispose();
        _cache.Counters.Add(mayHave ? Counter.ForestBloomPass : Counter.ForestBloomFail);
        return (FsError.None, mayHave);
    }

    // Starts to read the first missing block on the path to the key, and the leaves after the key's.
    private void Prefetch(in BtreeRoot root, in ItemKey key, int leavesAhead)
    {
        var status = BtreeDescent.Descend(
            _cache, null, root, key, leavesAhead, out var lease, out _, out _, out var needed, out _);
        if (status == BtreeStatus.Found)
            lease.Dispose();
        else if (status == BtreeStatus.NeedBlock)
            _cache.Prefetch(needed, BlockMagic.Btree);
    }

    // Only trees whose leaf a scan is about to leave need their next leaves.
    private void ReadAhead(in ItemKey key, in ItemKey end, int leaves)
    {
        leaves = Math.Min(leaves, MaxBlocksAhead / _trees.Count);
        foreach (var leaf in _leaves)
        {
            if (leaves > 0 && leaf.End == end)
                Prefetch(leaf.Root, key, leaves);
        }
    }

    // Names are ordered by hash, so the last lock holder has changed leaves all over the directory, and the next
    // lookups would wait for them one at a time.
    private void PrefetchDirectory(in BtreeRoot root, in ItemKey key, int expectedLookups) =>
        BtreeDescent.PrefetchSiblings(
            _cache,
            root,
            key,
            (Keys.Dirent(key.First, 0, 0), Keys.Dirent(key.First, ulong.MaxValue, ulong.MaxValue)),
            Math.Min(LeavesPerLookup * expectedLookups, MaxBlocksAhead));

    private void PrefetchEntriesFrom(in ItemKey key)
    {
        int maxBlocks = Math.Min(MaxNewEntryLeaves, MaxBlocksAhead / _trees.Count);
        foreach (var root in _trees)
            BtreeDescent.PrefetchSiblings(_cache, root, key, (key, Keys.Readdir(key.First, ulong.MaxValue)), maxBlocks);
    }

    private async ValueTask<FsError> AddLeafAsync(
        int index, ItemKey key, int expectedLookups, CancellationToken cancellationToken)
    {
        var root = _trees[index];
        while (true)
        {
            var status = BtreeDescent.Descend(
                _cache, null, root, key, 0, out var lease, out var start, out var end, out var needed, out var fault);
            switch (status)
            {
                case BtreeStatus.Found:
                    _leaves.Add(new Leaf(root, lease, start, end, _leaves.Count));
                    return FsError.None;
                case BtreeStatus.End:
                    return FsError.None;
                case BtreeStatus.Corrupt:
                    Fault = fault;
                    return FsError.Corrupt;
                default:
                    var loading = _cache.LoadAsync(needed, BlockMagic.Btree, cancellationToken);
                    for (int next = index + 1; next < Math.Min(_trees.Count, index + TreesAhead); next++)
                        Prefetch(_trees[next], key, 0);
                    if (expectedLookups > 0)
                        PrefetchDirectory(root, key, expectedLookups);
                    var result = await loading;
                    Fault = result.Corruption;
                    if (result.Error != FsError.None)
                        return result.Error;
                    break;
            }
        }
    }

    // In an inode index, every mount's log tree has a leaf. The newest version of a key leaves the heap first.
    // Returns the last key that the items cover.
    private ItemKey Merge(in ItemKey start, in ItemKey end, int maxItems, ItemBatch items)
    {
        _heap.Clear();
        foreach (var leaf in _leaves)
        {
            leaf.Seek(start, end);
            if (leaf.Offset != 0)
                _heap.Enqueue(leaf, leaf);
        }

        bool isFirst = true;
        var previous = default(ItemKey);
        while (_heap.TryPeek(out var best, out _))
        {
            ref readonly var item = ref best.Item;
            if ((isFirst || item.Key != previous) && (item.Flags & BtreeItem.FlagDeletion) == 0)
                items.Add(item.Key, item.Seq, best.Value);
            if (items.Count == maxItems)
                return item.Key;
            (isFirst, previous) = (false, item.Key);
            _ = _heap.Dequeue();
            best.Advance(end);
            if (best.Offset != 0)
                _heap.Enqueue(best, best);
        }

        return end;
    }

    private readonly record struct Source(BtreeRoot ItemRoot, BlockRef BloomRef);

    private sealed class Leaf(BtreeRoot root, BlockLease lease, ItemKey start, ItemKey end, int rank) : IDisposable
    {
        private readonly int _rank = rank;
        private BlockLease _lease = lease;

        public BtreeRoot Root { get; } = root;

        public ItemKey Start { get; } = start;

        public ItemKey End { get; } = end;

        public int Offset { get; private set; }

        public ref readonly BtreeItem Item => ref new BtreeBlock(_lease.Bytes).Item(Offset);

        public ReadOnlySpan<byte> Value => new BtreeBlock(_lease.Bytes).Value(Item);

        // By key, then newest first. Among equal seqs, fs_root comes first.
        public static int Compare(Leaf left, Leaf right)
        {
            ref readonly var one = ref left.Item;
            ref readonly var other = ref right.Item;
            int order = ItemKey.Compare(one.Key, other.Key);
            if (order == 0)
                order = other.Seq.Value.CompareTo(one.Seq.Value);
            return order != 0 ? order : left._rank - right._rank;
        }

        public void Seek(in ItemKey first, in ItemKey last)
        {
            Offset = new BtreeBlock(_lease.Bytes).LowerBound(first);
            StopBehind(last);
        }

        public void Advance(in ItemKey last)
        {
            Offset = new BtreeBlock(_lease.Bytes).Next(Offset);
            StopBehind(last);
        }

        public void Dispose() => _lease.Dispose();

        private void StopBehind(in ItemKey last)
        {
            if (Offset != 0 && Item.Key > last)
                Offset = 0;
        }
    }
}
