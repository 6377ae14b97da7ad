using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>
/// Holds the dirty copy-on-write metadata blocks of one transaction, merge, compaction or server commit.
/// </summary>
/// <remarks>
/// <para>Invariants: (1) a block that is reachable from a committed root is never overwritten: dirtying it copies it to
/// a new buffer, with a new blkno and a new random seq; (2) a writer copies each block at most once; (3) the caller
/// dirties the parent before the child and stores the child's new reference in it.</para>
/// <para>Dirtying a block never waits or fails, so callers must first check <see cref="DirtyCapacity"/> and their
/// allocator. Not thread-safe: the writer has one owner, although readers may lease cached blocks at any time.</para>
/// </remarks>
public sealed class BlockWriter : IDisposable
{
    // Blocks per I/O request (1 MiB) and requests in flight (enough for the latency of an array).
    private const int MaxVector = 16;
    private const int MaxInFlight = 64;

    // Constant after construction.
    private readonly IBlockDevice _device;
    private readonly BlockPool _pool;
    private readonly ulong _fsid;
    private readonly Prng _prng;

    // Accessed only by the writer's owner.
    private readonly Dictionary<ulong, CachedBlock> _dirty = [];
    private readonly List<ulong> _order = [];
    private readonly List<ReadOnlyMemory<byte>> _lastVector = [];
    private readonly Queue<Task<FsError>> _inFlight = [];

    // The originals of the dirty blocks, and those of the blocks that were cached before them.
    private readonly List<BlockRef> _replaced = [];
    private readonly List<BlockRef> _obsolete = [];
    private bool _isCached;

    /// <summary>Creates a writer.</summary>
    /// <param name="device">Metadata device, writable.</param>
    /// <param name="capacityBlocks">The maximum number of dirty blocks.</param>
    /// <param name="fsid">The volume's fsid.</param>
    /// <param name="prng">Source of block seqs.</param>
    public BlockWriter(IBlockDevice device, int capacityBlocks, ulong fsid, Prng prng)
    {
        _device = device;
        _pool = new BlockPool(capacityBlocks);
        _fsid = fsid;
        _prng = prng;
    }

    /// <summary>Blocks that can still be made dirty.</summary>
    public int DirtyCapacity => _pool.CapacityBlocks - _dirty.Count;

    /// <summary>Blocks that are dirty now.</summary>
    public int DirtyBlocks => _dirty.Count;

    /// <summary>The contents of a block that is dirty in this writer.</summary>
    public bool TryGet(scoped in BlockRef blockRef, out Span<byte> block)
    {
        if (_dirty.TryGetValue(blockRef.Blkno, out var dirty))
        {
            block = dirty.Block.GetSpan();
            Invariant.Require(Disk.Ref<BlockHeader>(block).Seq == blockRef.Seq);
            return true;
        }

        block = default;
        return false;
    }

    /// <summary>Leases one of this writer's dirty blocks for reading. It must not be modified while leased.</summary>
    public bool TryLease(in BlockRef blockRef, out BlockLease lease)
    {
        if (_dirty.TryGetValue(blockRef.Blkno, out var dirty))
        {
            Invariant.Require(Disk.Ref<BlockHeader>(dirty.Block.GetSpan()).Seq == blockRef.Seq);
            _ = Interlocked.Increment(ref dirty.LeaseCount);
            lease = new BlockLease(dirty);
            return true;
        }

        lease = default;
        return false;
    }

    /// <summary>Allocates a zeroed dirty block, initializes its header and sets the reference.</summary>
    public Span<byte> Create(scoped ref BlockRef blockRef, BlockMagic magic, IBlockAllocator allocator)
    {
        var block = Take(allocator, out ulong blkno);
        block.Clear();
        Stamp(block, ref blockRef, magic, blkno);
        return block;
    }

    /// <summary>
    /// Dirties a committed block: copies it to a new blkno, frees the old blkno and updates the reference.
    /// </summary>
    public Span<byte> Copy(
        scoped ref BlockRef blockRef, BlockMagic magic, scoped ReadOnlySpan<byte> contents, IBlockAllocator allocator)
    {
        Invariant.Require(!_dirty.ContainsKey(blockRef.Blkno));
        ulong old = blockRef.Blkno;
        _replaced.Add(blockRef);
        var block = Take(allocator, out ulong blkno);
        contents.CopyTo(block);
        Stamp(block, ref blockRef, magic, blkno);
        allocator.Free(old);
        return block;
    }

    /// <summary>Frees a dirty or committed block, which must no longer be referenced.</summary>
    public void Free(in BlockRef blockRef, IBlockAllocator allocator)
    {
        if (_dirty.Remove(blockRef.Blkno, out var dirty))
            Return(dirty);
        allocator.Free(blockRef.Blkno);
    }

    /// <summary>Checksums and writes every dirty block. Adjacent blocks are combined into vectored writes.</summary>
    /// <remarks>Several writes are in flight at a time. The last one, usually the only one, blocks the calling thread
    /// (<see cref="IBlockDevice.Blocking"/>).</remarks>
    /// <returns>None if every block was written; the blocks are not flushed and stay dirty until <see cref="Forget"/>.
    /// Otherwise Io or ReadOnly; no write remains in flight, and the call may be retried.</returns>
    public ValueTask<FsError> WriteAllAsync(CancellationToken cancellationToken) =>
        WriteAllAsync(mayBlock: true, cancellationToken);

    /// <summary>Like the other overload, but blocks the calling thread only if that is allowed.</summary>
    public async ValueTask<FsError> WriteAllAsync(bool mayBlock, CancellationToken cancellationToken)
    {
        _order.Clear();
        _order.AddRange(_dirty.Keys);
        _order.Sort();
        foreach (var dirty in _dirty.Values)
            Seal(dirty.Block.GetSpan());
        var result = FsError.None;
        for (int i = 0; i < _order.Count && result == FsError.None;)
        {
            ulong first = _order[i];
            int end = i + 1;
            while (end < _order.Count && end - i < MaxVector && _order[end] == first + (ulong)(end - i))
                end++;
            bool isLast = end == _order.Count;
            var vector = isLast ? _lastVector : new List<ReadOnlyMemory<byte>>(end - i);
            vector.Clear();
            for (; i < end; i++)
                vector.Add(_dirty[_order[i]].Block.Memory);
            long offset = (long)(first * FormatConstants.LargeBlockBytes);
            if (isLast && mayBlock)
                result = await _device.Blocking.WriteAsync(offset, vector, cancellationToken);
            else
                _inFlight.Enqueue(_device.WriteAsync(offset, vector, cancellationToken).AsTask());
            if (_inFlight.Count == MaxInFlight)
                result = await _inFlight.Dequeue();
        }

        while (_inFlight.TryDequeue(out var write))
        {
            var error = await write;
            result = result == FsError.None ? error : result;
        }

        return result;
    }

    /// <summary>Copies all dirty blocks into a cache and drops them. They must have been written already.</summary>
    public void MoveTo(BlockCache cache)
    {
        CopyTo(cache);
        Forget();
    }

    /// <summary>Copies all dirty blocks into a cache. Their write must have started, and they must not change
    /// again.</summary>
    /// <remarks>They take the slots of the blocks that the previous commit has replaced, so that frequent commits do
    /// not fill the cache with old versions. Readers still need the blocks that this commit replaces.</remarks>
    public void CopyTo(BlockCache cache)
    {
        foreach (var obsolete in _obsolete)
            cache.Evict(obsolete);
        _obsolete.Clear();
        _isCached = true;
        foreach (var dirty in _dirty.Values)
            cache.Adopt(dirty.Block.GetSpan());
    }

    /// <summary>Drops all dirty blocks, either after a commit or to abort.</summary>
    public void Forget()
    {
        foreach (var dirty in _dirty.Values)
            Return(dirty);
        _dirty.Clear();
        if (_isCached)
            _obsolete.AddRange(_replaced);
        _replaced.Clear();
        _isCached = false;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Forget();
        _pool.Dispose();
    }

    private static void Seal(Span<byte> block) => Disk.Ref<BlockHeader>(block).Crc = Crc32C.Compute(block[4..]);

    private void Return(CachedBlock dirty)
    {
        Invariant.Require(Volatile.Read(ref dirty.LeaseCount) == 0);
        _pool.Return(dirty.Block);
    }

    private Span<byte> Take(IBlockAllocator allocator, out ulong blkno)
    {
        var pooled = _pool.TryRent();
        Invariant.Require(pooled is not null);
        blkno = allocator.Allocate();

        // A corrupt allocator list must not cause a write to the super block or outside the valid range.
        Invariant.Require(blkno >= FormatConstants.FirstMetaBlkno
            && blkno < (ulong)_device.SizeBytes / FormatConstants.LargeBlockBytes);
        _dirty.Add(blkno, new CachedBlock(null, pooled));
        return pooled.GetSpan();
    }

    private void Stamp(Span<byte> block, scoped ref BlockRef blockRef, BlockMagic magic, ulong blkno)
    {
        ref var header = ref Disk.Ref<BlockHeader>(block);
        header.Magic = (uint)magic;
        header.Fsid = _fsid;
        header.Blkno = blkno;
        header.Seq = _prng.NextUInt64();
        blockRef = new BlockRef(blkno, header.Seq);
    }
}
