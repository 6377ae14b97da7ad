using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;

namespace ScoutFs.Volume.Transactions;

/// <summary>Changes the blocks of a mount's log tree and allocators, by copy-on-write.</summary>
/// <remarks>One commit or refill uses it at a time, without the mount lock. Other threads may read its counts, which
/// are approximate meanwhile.</remarks>
internal sealed class LogTreeWriter : IDisposable
{
    /// <summary>The most blocks that one commit can write.</summary>
    public const int CapacityBlocks = 8192;

    private readonly BlockCache _cache;
    private readonly IBlockDevice _device;
    private readonly BlockWriter _writer;

    // Extents that the last checkpoint recorded as free, and that the mount has gone on allocating from.
    private readonly List<FreeExtent> _lent = [];
    private LogTrees _log;
    private long _refillCount;
    private ListAllocator? _allocator;
    private BtreeWriter? _trees;
    private ExtentAllocator? _extents;

    /// <summary>Creates a writer that has no log tree yet.</summary>
    public LogTreeWriter(BlockCache cache, IBlockDevice device, Prng prng)
    {
        _cache = cache;
        _device = device;
        _writer = new BlockWriter(device, CapacityBlocks, cache.Fsid, prng);
    }

    /// <summary>The log trees record that the leader granted and that a commit sends back.</summary>
    public ref LogTrees Log => ref _log;

    /// <summary>An upper bound on the number of metadata blocks in the log's item tree.</summary>
    public long LogBlocks { get; private set; } = int.MaxValue;

    /// <summary>The number of blocks that are dirty.</summary>
    public int DirtyBlocks => _writer.DirtyBlocks;

    /// <summary>The number of metadata blocks that can still be allocated.</summary>
    public int AvailableBlocks => _allocator?.AvailableBlocks ?? (int)_log.MetaAvail.FirstNr.Value;

    /// <summary>The number of metadata blocks that can still be freed.</summary>
    public int FreedListSlots
    {
        get
        {
            if (_allocator is { } allocator)
                return allocator.FreedListSlots;

            // The allocator replaces a nearly full list head with an empty one when it opens.
            int slots = FormatConstants.ListBlockEntries - (int)_log.MetaFreed.FirstNr.Value;
            return slots < ListAllocator.RotateBelowSlots ? FormatConstants.ListBlockEntries - 2 : slots;
        }
    }

    /// <summary>The number of extents that must leave the data_avail tree before it is changed otherwise.</summary>
    public int LentExtents => _lent.Count;

    /// <summary>The data blocks of the data_avail tree that the mount has not taken.</summary>
    public ulong UntakenDataBlocks => (ulong)Math.Max((long)(_log.DataAvail.TotalLen.Value - LentBlocks), 0);

    /// <summary>Whether the leader has marked free metadata blocks as scarce.</summary>
    public bool IsMetaLow => (_log.MetaAvail.Flags.Value & AllocRoot.FlagLow) != 0;

    /// <summary>Increases when a transaction opens with more data blocks than the previous one left, or with the
    /// metadata low flag cleared. May be read without the mount lock.</summary>
    public long RefillCount => Interlocked.Read(ref _refillCount);

    /// <summary>Whether the leader had no more data blocks when the transaction began.</summary>
    public bool IsDataLow => (_log.DataAvail.Flags.Value & AllocRoot.FlagLow) != 0;

    /// <summary>Describes the structure that caused the last error.</summary>
    public string Fault { get; private set; } = "";

    private ulong LentBlocks { get; set; }

    /// <summary>Starts a transaction with the record that the leader granted.</summary>
    public void Begin(in LogTrees log)
    {
        if (log.DataAvail.TotalLen.Value > _log.DataAvail.TotalLen.Value
            || (IsMetaLow && (log.MetaAvail.Flags.Value & AllocRoot.FlagLow) == 0))
        {
            _ = Interlocked.Increment(ref _refillCount);
        }

        if (log.ItemRoot.Ref.IsNone)
            LogBlocks = 0;

        // The next commit needs the list first, so do not make it wait for one that the leader has refilled.
        if (!_log.MetaAvail.Ref.IsNone && log.MetaAvail.Ref.Seq != _log.MetaAvail.Ref.Seq)
            _cache.Prefetch(log.MetaAvail.Ref, BlockMagic.AllocList);
        _log = log;
        _lent.Clear();
        LentBlocks = 0;
    }

    /// <summary>Takes free data blocks from the data_avail tree.</summary>
    /// <param name="want">The maximum number of blocks.</param>
    /// <param name="start">The first block of the range to take them from; 0 for any place.</param>
    /// <returns>None and the extent, which is empty if there is none; NoSpace if too few metadata blocks are left; or
    /// a read error.</returns>
    public async ValueTask<(FsError Error, FreeExtent Taken)> TakeDataAsync(ulong want, ulong start = 0)
    {
        var error = await OpenAsync();
        if (error != FsError.None)
            return (error, default);
        (error, var root, var taken) = start == 0
            ? await _extents!.TakeEarlyAsync(_log.DataAvail, want, CancellationToken.None)
            : await _extents!.TakeWithinAsync(_log.DataAvail, start, start + want, want, CancellationToken.None);
        if (error == FsError.None)
            _log.DataAvail = root;
        return (Describe(error), taken);
    }

    /// <summary>Finds the free extent that starts at a goal, or else the one that best fits a need.</summary>
    public async ValueTask<(FsError Error, FreeExtent Found)> FindDataAsync(ulong need, ulong goal = 0)
    {
        var (error, found) = (await OpenAsync(), default(FreeExtent));
        if (error != FsError.None)
            return (error, found);
        if (goal != 0)
            (error, found) = await _extents!.NextAsync(_log.DataAvail, goal, CancellationToken.None);
        if (error == FsError.None && (goal == 0 || found.Start != goal))
            (error, found) = await _extents!.FindFitAsync(_log.DataAvail, need, CancellationToken.None);
        return (Describe(error), found);
    }

    /// <summary>Puts unused blocks of <see cref="TakeDataAsync"/> back. NoSpace changes nothing.</summary>
    public async ValueTask<FsError> PutDataAsync(FreeExtent extent)
    {
        var error = await OpenAsync();
        if (error == FsError.None)
            (error, _log.DataAvail) = await _extents!.InsertAsync(_log.DataAvail, extent, CancellationToken.None);
        return Describe(error);
    }

    /// <summary>Stores the changes of a generation in dirty blocks and in the record. An error leaves both partly
    /// changed.</summary>
    /// <param name="changes">The changes.</param>
    /// <param name="isCheckpoint">Whether the mount continues to allocate from the unused data extents.</param>
    public async ValueTask<FsError> PrepareAsync(FrozenChanges changes, bool isCheckpoint)
    {
        var error = await OpenAsync();
        if (error != FsError.None)
            return error;
        if (changes.Items.Count > 0)
            error = await WriteItemsAsync(changes.Items);
        if (error == FsError.None && changes.SrchEntries.Count > 0)
            error = await WriteSrchEntriesAsync(changes.SrchEntries);
        if (error == FsError.None)
            error = await ReturnDataAsync(changes, isCheckpoint);
        _log.MetaAvail = _allocator!.Avail;
        _log.MetaFreed = _allocator.Freed;
        return Describe(error);
    }

    /// <summary>Makes the dirty blocks durable, and caches them. May be repeated after an error.</summary>
    /// <param name="mayBlock">Whether the calling thread has nothing else to do meanwhile.</param>
    public async Task<FsError> WriteAsync(bool mayBlock)
    {
        var writing = _writer.WriteAllAsync(mayBlock, CancellationToken.None);

        // Before the leader learns of the blocks: one in this process copies them from the cache.
        _writer.CopyTo(_cache);
        var error = await writing;
        return error == FsError.None ? await _device.Blocking.FlushOwnWritesAsync(CancellationToken.None) : error;
    }

    /// <summary>Drops the written blocks. The leader may reference them, so later changes copy them.</summary>
    public void Seal()
    {
        _writer.Forget();
        _allocator = null;
    }

    /// <inheritdoc/>
    public void Dispose() => _writer.Dispose();

    private FsError Describe(FsError error)
    {
        if (error != FsError.None)
            Fault = $"{_trees?.Fault}{_extents?.Fault}";
        return error;
    }

    private async ValueTask<FsError> OpenAsync()
    {
        if (_allocator is null)
        {
            var (error, allocator, fault) = await ListAllocator.OpenAsync(
                _cache, _writer, _log.MetaAvail, _log.MetaFreed, CancellationToken.None);
            if (allocator is null)
            {
                Fault = $"metadata allocator lists: {fault}";
                return error;
            }

            _trees = new BtreeWriter(_cache, _writer, allocator);
            _extents = new ExtentAllocator(_cache, _writer, allocator);
            _allocator = allocator;
        }

        while (_lent.Count > 0)
        {
            var extent = _lent[^1];
            var (error, root, taken) = await _extents!.TakeWithinAsync(
                _log.DataAvail, extent.Start, extent.End, extent.Count, CancellationToken.None);
            if (error != FsError.None)
                return Describe(error);
            Invariant.Require(taken == extent);
            _lent.RemoveAt(_lent.Count - 1);
            LentBlocks -= extent.Count;
            _log.DataAvail = root;
        }

        return FsError.None;
    }

    private async ValueTask<FsError> WriteItemsAsync(DirtyItems items)
    {
        var error = await WriteBloomAsync(items);
        if (error != FsError.None)
            return error;
        long owned = OwnedBlocks();
        (error, _log.ItemRoot) = await _trees!.ForceManyAsync(_log.ItemRoot, items, CancellationToken.None);
        LogBlocks += owned - OwnedBlocks();
        _log.MaxItemSeq = items.MaxSeq;
        return error;
    }

    // The mount's free blocks, including those that are not yet reusable. A tree grows by exactly the amount that this
    // drops.
    private long OwnedBlocks() => (long)(_allocator!.Avail.TotalNr.Value + _allocator.Freed.TotalNr.Value);

    // Sets the bloom bits of every lock range that has dirty items.
    private async ValueTask<FsError> WriteBloomAsync(DirtyItems items)
    {
        var lease = default(BlockLease);
        if (!_log.BloomRef.IsNone)
        {
            while (!_cache.TryGet(_log.BloomRef, BlockMagic.Bloom, out lease))
            {
                var result = await _cache.LoadOrWaitAsync(_log.BloomRef, BlockMagic.Bloom, CancellationToken.None);
                if (result.Error != FsError.None)
                    return result.Error;
            }
        }

        using (lease)
            SetBloomBits(items, lease.Bytes);
        return FsError.None;
    }

    private void SetBloomBits(DirtyItems items, ReadOnlySpan<byte> present)
    {
        Span<byte> dirty = default;
        var range = default(LockRange);
        for (int i = 0; i < items.Count; i++)
        {
            if (i > 0 && range.Contains(items.Key(i)))
                continue;
            range = LockRange.Covering(items.Key(i));
            _cache.Counters.Add(Counter.ForestSetBloomBits);
            var probe = new BloomProbe(range.Start);
            if (dirty.IsEmpty && !present.IsEmpty && probe.MayBeIn(present))
                continue;
            if (dirty.IsEmpty)
            {
                dirty = present.IsEmpty
                    ? _writer.Create(ref _log.BloomRef, BlockMagic.Bloom, _allocator!)
                    : _writer.Copy(ref _log.BloomRef, BlockMagic.Bloom, present, _allocator!);
            }

            probe.AddTo(dirty);
        }
    }

    private async ValueTask<FsError> ReturnDataAsync(FrozenChanges changes, bool isCheckpoint)
    {
        foreach (var extent in changes.UnusedData)
        {
            (var error, _log.DataAvail) = await _extents!.InsertAsync(_log.DataAvail, extent, CancellationToken.None);
            if (error != FsError.None)
                return error;
            if (!isCheckpoint)
                continue;
            _lent.Add(extent);
            LentBlocks += extent.Count;
        }

        foreach (var extent in changes.FreedData)
        {
            (var error, _log.DataFreed) = await _extents!.InsertAsync(_log.DataFreed, extent, CancellationToken.None);
            if (error != FsError.None)
                return error;
        }

        return FsError.None;
    }

    private async ValueTask<FsError> WriteSrchEntriesAsync(List<SrchEntry> entries)
    {
        var log = new SrchLog(_cache, _writer, _allocator!, _log.SrchFile);
        foreach (var entry in entries)
        {
            if (log.PreparedEntries == 0)
            {
                var error = await log.PrepareAsync(1, CancellationToken.None);
                if (error != FsError.None)
                    return error;
            }

            log.Append(entry);
        }

        _log.SrchFile = log.File;
        return FsError.None;
    }
}
