using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>Validates the internal structure of a block that was just read, so that later accesses need no
/// checks.</summary>
/// <param name="magic">The block type. For types without internal structure, the verifier reports no
/// corruption.</param>
/// <param name="block">The block's bytes. The header and checksum have already been verified.</param>
public delegate Corruption BlockShapeVerifier(BlockMagic magic, ReadOnlySpan<byte> block);

/// <summary>Outcome of reading a block.</summary>
/// <param name="Error">None, Stale, Corrupt, Io, NoBuffers or Cancelled.</param>
/// <param name="Corruption">What did not match, for Stale, Corrupt and Io.</param>
public readonly record struct BlockReadResult(FsError Error, Corruption Corruption = default);

/// <summary>Caches large metadata blocks by reference and verifies each one before a caller can see it.</summary>
/// <remarks>
/// <para>Invariants: (1) a block that can be leased has a valid checksum, header and structure; (2) a leased block is
/// never moved, modified or evicted; (3) memory use is fixed at construction: <c>capacityBlocks</c> × 64 KiB.</para>
/// <para>Stale blocks: a cached copy that does not match the reference is evicted and the block is read again. Only the
/// result of that read is authoritative. Failed reads are never cached.</para>
/// <para>Eviction uses the second-chance clock algorithm and skips leased and loading blocks. If nothing can be
/// evicted, a load immediately returns <see cref="FsError.NoBuffers"/>, because callers that waited while holding
/// leases could deadlock. A caller that holds no leases, or only one path of a single tree, may wait with
/// <see cref="LoadOrWaitAsync"/>.</para>
/// <para>Thread-safe. A hit takes one lock and allocates nothing.</para>
/// </remarks>
public sealed class BlockCache : IDisposable
{
    // Constant after construction.
    private readonly IBlockDevice _device;
    private readonly BlockShapeVerifier _verifyShape;
    private readonly BlockPool _pool;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, CachedBlock> _byBlkno = [];
    private readonly Dictionary<ulong, (ulong Seq, BlockMagic Magic, Task<BlockReadResult> Done)> _loads = [];

    // The slots that were ever used; the rest of the capacity is still in the pool.
    private readonly List<CachedBlock> _slots = [];

    // Slots that Evict has emptied. They are used first, while their memory is still in the CPU's caches.
    private readonly Stack<CachedBlock> _emptied = [];
    private int _clockHand;
    private bool _isDisposed;
    private volatile BlockCache? _peer;

    // Non-null while a caller waits for a slot. Set under _mutex; cleared without it.
    private TaskCompletionSource<FsError>? _slotFreed;

    /// <summary>The memory used by cached blocks, in bytes.</summary>
    public long MemoryBytes
    {
        get
        {
            lock (_mutex)
                return (long)_byBlkno.Count * BlockPool.BlockBytes;
        }
    }

    /// <summary>Creates a cache over a metadata device.</summary>
    /// <param name="device">The metadata device. The caller retains ownership.</param>
    /// <param name="capacityBlocks">The capacity in blocks, at least 4.</param>
    /// <param name="fsid">The volume's fsid, which every block must carry.</param>
    /// <param name="totalMetaBlocks">The volume's metadata block count. References past it are corrupt.</param>
    /// <param name="verifyShape">The structure validator; see <see cref="BlockShapeVerifier"/>.</param>
    /// <param name="counters">The counters shared by all users of the cache; null to use a private set.</param>
    public BlockCache(
        IBlockDevice device,
        int capacityBlocks,
        ulong fsid,
        ulong totalMetaBlocks,
        BlockShapeVerifier verifyShape,
        Counters? counters = null)
    {
        Invariant.Require(capacityBlocks >= 4);
        _device = device;
        _verifyShape = verifyShape;
        Counters = counters ?? new Counters();
        Fsid = fsid;
        TotalMetaBlocks = Math.Min(totalMetaBlocks, (ulong)device.SizeBytes / FormatConstants.LargeBlockBytes);
        _pool = new BlockPool(capacityBlocks);
    }

    /// <summary>Counters of the node that the cache belongs to.</summary>
    public Counters Counters { get; }

    /// <summary>The volume's fsid.</summary>
    public ulong Fsid { get; }

    /// <summary>The exclusive upper bound of valid large-block blknos. The lowest valid blkno is 2.</summary>
    public ulong TotalMetaBlocks { get; private set; }

    /// <summary>Blocks the cache can hold.</summary>
    public int CapacityBlocks => _pool.CapacityBlocks;

    /// <summary>Blocks read from the device so far.</summary>
    public long BlocksRead { get; private set; }

    /// <summary>The number of outstanding leases.</summary>
    public int LeasesOut
    {
        get
        {
            lock (_mutex)
            {
                int count = 0;
                foreach (var slot in _slots)
                    count += Volatile.Read(ref slot.LeaseCount);
                return count;
            }
        }
    }

    /// <summary>Leases a block if it is cached and matches the reference.</summary>
    /// <returns>False on a miss; the caller awaits <see cref="LoadAsync"/> and retries.</returns>
    public bool TryGet(in BlockRef blockRef, BlockMagic magic, out BlockLease lease)
    {
        lock (_mutex)
        {
            if (_byBlkno.TryGetValue(blockRef.Blkno, out var slot) && Matches(slot, blockRef, magic))
            {
                _ = Interlocked.Increment(ref slot.LeaseCount);
                if (!slot.IsAccessed)
                    Counters.Add(Counter.BlockCacheAccessUpdate);
                slot.IsAccessed = true;
                lease = new BlockLease(slot);
                return true;
            }
        }

        lease = default;
        return false;
    }

    /// <summary>Reads a block into the cache. Concurrent callers with the same reference share one read.</summary>
    /// <remarks>Cancellation is checked only before the read starts, because other callers may share it.</remarks>
    /// <returns>None, or the reason that the block could not be loaded.</returns>
    public ValueTask<BlockReadResult> LoadAsync(
        BlockRef blockRef, BlockMagic magic, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return new(new BlockReadResult(FsError.Cancelled));
        ulong blkno = blockRef.Blkno;
        if (blkno < FormatConstants.FirstMetaBlkno || blkno >= TotalMetaBlocks)
        {
            return new(new BlockReadResult(
                FsError.Corrupt,
                new Corruption(CorruptionSite.BlockOutsideDevice, blkno, TotalMetaBlocks, blkno)));
        }

        return new(StartLoadAsync(blockRef, magic));
    }

    /// <summary>Like <see cref="LoadAsync"/>, but waits if all slots are in use. The caller must not hold anything that
    /// prevents other callers from releasing their leases.</summary>
    /// <returns>None, or the reason that the block could not be loaded; never NoBuffers.</returns>
    public async ValueTask<BlockReadResult> LoadOrWaitAsync(
        BlockRef blockRef, BlockMagic magic, CancellationToken cancellationToken)
    {
        while (true)
        {
            var result = await LoadAsync(blockRef, magic, cancellationToken);
            if (result.Error != FsError.NoBuffers)
                return result;
            if (await WaitForSlotAsync(cancellationToken) is var error and not FsError.None)
                return new BlockReadResult(error);
        }
    }

    /// <summary>Waits until a slot is neither leased nor loading. Another caller may take the slot first.</summary>
    /// <remarks>While reads are in flight, it also waits for the next of them if less than a quarter of the slots is
    /// free: a caller that needs several would fail again at once.</remarks>
    /// <returns>None or Cancelled.</returns>
    public async ValueTask<FsError> WaitForSlotAsync(CancellationToken cancellationToken)
    {
        Task<FsError> waiting;
        lock (_mutex)
        {
            Invariant.Require(!_isDisposed);
            var slotFreed = Volatile.Read(ref _slotFreed);
            if (slotFreed is null)
            {
                slotFreed = new TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously);

                // Publish the waiter before scanning the slots, so that a lease released after the scan wakes it.
                _ = Interlocked.Exchange(ref _slotFreed, slotFreed);
            }

            if (HasFreeSlots(_loads.Count == 0 ? 1 : CapacityBlocks / 4))
                return FsError.None;
            waiting = slotFreed.Task;
        }

        return await waiting.OrCancelledAsync(cancellationToken);
    }

    /// <summary>Whether a block is cached, or its block number is being read.</summary>
    public bool Has(in BlockRef blockRef, BlockMagic magic)
    {
        lock (_mutex)
        {
            return _loads.ContainsKey(blockRef.Blkno)
                || (_byBlkno.TryGetValue(blockRef.Blkno, out var slot) && Matches(slot, blockRef, magic));
        }
    }

    /// <summary>Starts readahead of a block. Errors are reported only when the block is later loaded.</summary>
    public void Prefetch(in BlockRef blockRef, BlockMagic magic)
    {
        ulong blkno = blockRef.Blkno;
        if (blkno < FormatConstants.FirstMetaBlkno || blkno >= TotalMetaBlocks)
            return;
        lock (_mutex)
        {
            // Loading blocks cannot be evicted, so readahead must leave slots for demand reads.
            if (Has(blockRef, magic) || _loads.Count >= CapacityBlocks / 2)
                return;
        }

        _ = StartLoadAsync(blockRef, magic);
    }

    /// <summary>Caches a copy of a block that was just written, to avoid reading it back.</summary>
    /// <param name="block">All 65536 bytes, checksum included, as written.</param>
    /// <remarks>Does nothing if no slot is available or the same blkno is being read.</remarks>
    public void Adopt(ReadOnlySpan<byte> block)
    {
        ref readonly var header = ref Disk.Ref<BlockHeader>(block);
        Invariant.Require(header.Fsid == Fsid && block.Length == FormatConstants.LargeBlockBytes);
        ulong blkno = header.Blkno;
        lock (_mutex)
        {
            Invariant.Require(!_isDisposed);
            if (_loads.ContainsKey(blkno))
                return;
            if (_byBlkno.Remove(blkno, out var old))
            {
                Counters.Add(Counter.BlockCacheForget);
                if (Volatile.Read(ref old.LeaseCount) == 0)
                    Forget(old);
            }

            var slot = TakeSlot();
            if (slot is null)
                return;
            block.CopyTo(slot.Block.GetSpan());
            slot.Blkno = blkno;
            slot.Seq = header.Seq;
            slot.Magic = (BlockMagic)header.Magic.Value;
            slot.IsAccessed = true;
            _byBlkno.Add(blkno, slot);
        }
    }

    /// <summary>Evicts a block that is unlikely to be read again, unless it is leased.</summary>
    public void Evict(in BlockRef blockRef)
    {
        lock (_mutex)
        {
            if (_byBlkno.TryGetValue(blockRef.Blkno, out var slot) && slot.Seq == blockRef.Seq
                && Volatile.Read(ref slot.LeaseCount) == 0)
            {
                Forget(slot);
                _emptied.Push(slot);
            }
        }
    }

    /// <summary>Makes two caches of one device copy missing blocks from each other before they read the device.
    /// </summary>
    public void ShareWith(BlockCache peer) => (_peer, peer._peer) = (peer, this);

    /// <summary>Raises the limit on valid blknos after the volume has grown.</summary>
    public void Grow(ulong totalMetaBlocks)
    {
        lock (_mutex)
        {
            totalMetaBlocks = Math.Min(totalMetaBlocks, (ulong)_device.SizeBytes / FormatConstants.LargeBlockBytes);
            TotalMetaBlocks = Math.Max(TotalMetaBlocks, totalMetaBlocks);
        }
    }

    /// <summary>Evicts every block that is not leased, so that later lookups read from the device.</summary>
    public void DropClean()
    {
        DropOwn();
        _peer?.DropOwn();
    }

    /// <summary>Frees the memory. All leases must have been released. Reads in flight free their slots on
    /// completion.</summary>
    public void Dispose()
    {
        lock (_mutex)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
            foreach (var slot in _slots)
            {
                Invariant.Require(Volatile.Read(ref slot.LeaseCount) == 0);
                if (!slot.IsLoading)
                    _pool.Return(slot.Block);
            }

            if (_loads.Count == 0)
                _pool.Dispose();
        }
    }

    /// <summary>Wakes the callers that wait for a slot, because one may have become free.</summary>
    internal void NotifySlotFreed()
    {
        if (Volatile.Read(ref _slotFreed) is not null)
            Interlocked.Exchange(ref _slotFreed, null)?.SetResult(FsError.None);
    }

    private void DropOwn()
    {
        lock (_mutex)
        {
            foreach (var slot in _slots)
            {
                if (!slot.IsLoading && Volatile.Read(ref slot.LeaseCount) == 0)
                    Forget(slot);
            }
        }
    }

    private bool HasFreeSlots(int count)
    {
        count -= CapacityBlocks - _slots.Count;
        if (count <= 0)
            return true;
        foreach (var slot in _slots)
        {
            if (!slot.IsLoading && Volatile.Read(ref slot.LeaseCount) == 0 && --count == 0)
                return true;
        }

        return false;
    }

    private static bool Matches(CachedBlock slot, in BlockRef blockRef, BlockMagic magic) =>
        !slot.IsLoading && slot.Seq == blockRef.Seq && slot.Magic == magic;

    private Task<BlockReadResult> StartLoadAsync(BlockRef blockRef, BlockMagic magic)
    {
        CachedBlock? slot;
        TaskCompletionSource<BlockReadResult> done;
        lock (_mutex)
        {
            Invariant.Require(!_isDisposed);
            if (_loads.TryGetValue(blockRef.Blkno, out var running))
            {
                return running.Seq == blockRef.Seq && running.Magic == magic
                    ? running.Done
                    : LoadAfterAsync(running.Done, blockRef, magic);
            }

            if (_byBlkno.TryGetValue(blockRef.Blkno, out slot))
            {
                if (Matches(slot, blockRef, magic))
                    return Task.FromResult(default(BlockReadResult));

                // The cached copy does not match this reference. The device is authoritative, so read it again.
                Counters.Add(Counter.BlockCacheRemoveStale);
                if (Volatile.Read(ref slot.LeaseCount) == 0)
                    Forget(slot);
                else
                    _ = _byBlkno.Remove(blockRef.Blkno);
            }

            slot = TakeSlot();
            if (slot is null)
            {
                Counters.Add(Counter.BlockCacheAllocFailure);
                return Task.FromResult(new BlockReadResult(FsError.NoBuffers));
            }

            slot.IsLoading = true;
            done = new TaskCompletionSource<BlockReadResult>();
            _loads.Add(blockRef.Blkno, (blockRef.Seq, magic, done.Task));
        }

        _ = LoadSlotAsync(slot, blockRef, magic, done);
        return done.Task;
    }

    // The read in flight is for another generation of a reused blkno, so its result says nothing about this reference.
    private async Task<BlockReadResult> LoadAfterAsync(Task<BlockReadResult> other, BlockRef blockRef, BlockMagic magic)
    {
        _ = await other;
        return Volatile.Read(ref _isDisposed) ? new(FsError.Cancelled) : await StartLoadAsync(blockRef, magic);
    }

    private async Task LoadSlotAsync(
        CachedBlock slot,
        BlockRef blockRef,
        BlockMagic magic,
        TaskCompletionSource<BlockReadResult> done)
    {
        if (_peer?.TryCopy(blockRef, magic, slot.Block.GetSpan()) == true)
        {
            Complete(slot, blockRef, magic, isValid: true, isRead: false);
            done.SetResult(default);
            return;
        }

        BlockReadResult result;
        try
        {
            var error = await _device.ReadAsync(
                (long)(blockRef.Blkno * FormatConstants.LargeBlockBytes), slot.Block.Memory, CancellationToken.None);
            result = error == FsError.None
                ? Verify(slot.Block.GetSpan(), blockRef, magic)
                : new BlockReadResult(error, new Corruption(CorruptionSite.BlockUnreadable, blockRef.Blkno));
        }
        catch (Exception exception)
        {
            Complete(slot, blockRef, magic, isValid: false);
            done.SetException(exception);
            return;
        }

        CountFailure(result.Error, magic);
        Complete(slot, blockRef, magic, result.Error == FsError.None);
        done.SetResult(result);
    }

    private bool TryCopy(in BlockRef blockRef, BlockMagic magic, Span<byte> target)
    {
        lock (_mutex)
        {
            if (_isDisposed || !_byBlkno.TryGetValue(blockRef.Blkno, out var slot) || !Matches(slot, blockRef, magic))
                return false;
            slot.Block.GetSpan().CopyTo(target);
            return true;
        }
    }

    private void CountFailure(FsError error, BlockMagic magic)
    {
        if (error is FsError.None or FsError.Corrupt)
            return;
        Counters.Add(error != FsError.Stale ? Counter.BlockCacheEndIoError : magic switch
        {
            BlockMagic.AllocList => Counter.AllocStaleListBlock,
            BlockMagic.Bloom => Counter.ForestBloomStale,
            BlockMagic.SrchLeaf or BlockMagic.SrchParent => Counter.SrchReadStale,
            _ => Counter.BtreeStaleRead,
        });
    }

    private void Complete(CachedBlock slot, in BlockRef blockRef, BlockMagic magic, bool isValid, bool isRead = true)
    {
        lock (_mutex)
        {
            BlocksRead += isRead ? 1 : 0;
            slot.IsLoading = false;
            _ = _loads.Remove(blockRef.Blkno);
            NotifySlotFreed();
            if (_isDisposed)
            {
                // Readahead completed after Dispose, which left this slot to be freed here.
                _pool.Return(slot.Block);
                if (_loads.Count == 0)
                    _pool.Dispose();
                return;
            }

            if (!isValid)
                return;
            slot.Blkno = blockRef.Blkno;
            slot.Seq = blockRef.Seq;
            slot.Magic = magic;
            slot.IsAccessed = true;
            _byBlkno[slot.Blkno] = slot;
        }
    }

    private BlockReadResult Verify(ReadOnlySpan<byte> block, in BlockRef blockRef, BlockMagic magic)
    {
        var corruption = VerifyHeader(block, blockRef, magic, Fsid);
        if (corruption.IsFound)
            return new BlockReadResult(FsError.Stale, corruption);
        corruption = _verifyShape(magic, block);
        return corruption.IsFound
            ? new BlockReadResult(FsError.Corrupt, corruption)
            : default;
    }

    /// <summary>Checks checksum and header of a large block against its reference (format §3).</summary>
    public static Corruption VerifyHeader(
        ReadOnlySpan<byte> block, in BlockRef blockRef, BlockMagic magic, ulong fsid)
    {
        ref readonly var header = ref Disk.Ref<BlockHeader>(block);
        ulong blkno = blockRef.Blkno;
        uint crc = Crc32C.Compute(block[4..]);
        if (header.Crc != crc)
            return new Corruption(CorruptionSite.BlockCrc, blkno, crc, header.Crc);
        if (header.Magic != (uint)magic)
            return new Corruption(CorruptionSite.BlockMagic, blkno, (uint)magic, header.Magic);
        if (header.Fsid != fsid)
            return new Corruption(CorruptionSite.BlockFsid, blkno, fsid, header.Fsid);
        if (header.Blkno != blkno)
            return new Corruption(CorruptionSite.BlockBlkno, blkno, blkno, header.Blkno);
        return header.Seq != blockRef.Seq
            ? new Corruption(CorruptionSite.BlockSeq, blkno, blockRef.Seq, header.Seq)
            : default;
    }

    // The caller holds _mutex.
    private CachedBlock? TakeSlot()
    {
        if (_emptied.TryPop(out var emptied))
            return emptied;
        if (_slots.Count < CapacityBlocks)
        {
            _slots.Add(new CachedBlock(this, _pool.TryRent()!));
            return _slots[^1];
        }

        for (int step = 0; step < 2 * _slots.Count; step++)
        {
            var slot = _slots[_clockHand];
            _clockHand = (_clockHand + 1) % _slots.Count;
            if (slot.IsLoading || Volatile.Read(ref slot.LeaseCount) != 0)
            {
                Counters.Add(Counter.BlockCacheIsolateSkip);
                continue;
            }

            if (slot.Blkno != 0 && slot.IsAccessed)
            {
                Counters.Add(Counter.BlockCacheIsolateRotate);
                slot.IsAccessed = false;
                continue;
            }

            if (slot.Blkno != 0)
                Counters.Add(Counter.BlockCacheIsolateRemoved);
            Forget(slot);
            return slot;
        }

        return null;
    }

    // The caller holds _mutex. A slot that was superseded by a newer version of its blkno is no longer in the
    // dictionary.
    private void Forget(CachedBlock slot)
    {
        if (slot.Blkno != 0)
            Counters.Add(Counter.BlockCacheFree);
        if (slot.Blkno != 0 && _byBlkno.TryGetValue(slot.Blkno, out var current) && current == slot)
            _ = _byBlkno.Remove(slot.Blkno);
        slot.Blkno = 0;
        slot.IsAccessed = false;
    }
}
