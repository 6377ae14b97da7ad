using System;
using System.Threading;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Blocks;

/// <summary>A slot of the <see cref="BlockCache"/>.</summary>
internal sealed class CachedBlock
{
    /// <summary>The owning cache, or null for a writer's dirty block. Constant after construction.</summary>
    public readonly BlockCache? Cache;

    /// <summary>The slot's memory; constant after construction.</summary>
    public readonly PooledBlock Block;

    /// <summary>Outstanding leases. Interlocked, because it is incremented under the cache's lock but decremented
    /// without it.</summary>
    public int LeaseCount;

    /// <summary>The cached blkno, or 0 if the slot is free. Guarded by the cache's lock.</summary>
    public ulong Blkno;

    /// <summary>The seq in the block header. Guarded by the cache's lock.</summary>
    public ulong Seq;

    /// <summary>The block type. Guarded by the cache's lock.</summary>
    public BlockMagic Magic;

    /// <summary>The reference bit of the clock algorithm. Guarded by the cache's lock.</summary>
    public bool IsAccessed;

    /// <summary>True while a read is in flight; the slot must not be accessed or evicted. Guarded by the cache's
    /// lock.</summary>
    public bool IsLoading;

    /// <summary>Creates an empty slot.</summary>
    public CachedBlock(BlockCache? cache, PooledBlock block)
    {
        Cache = cache;
        Block = block;
    }
}

/// <summary>Pins one verified block in the cache. Dispose it exactly once.</summary>
/// <remarks>A struct, so that leasing allocates nothing. A default lease is empty and may be disposed.</remarks>
public struct BlockLease : IDisposable
{
    private CachedBlock? _block;

    /// <summary>Takes over one reference that the cache has counted already.</summary>
    internal BlockLease(CachedBlock block) => _block = block;

    /// <summary>True while a block is held.</summary>
    public readonly bool IsHeld => _block is not null;

    /// <summary>The block's 65536 bytes; valid until disposed. Empty for a default lease.</summary>
    public readonly ReadOnlySpan<byte> Bytes => _block is null ? default : _block.Block.GetSpan();

    /// <summary>Lets the cache reuse the block.</summary>
    public void Dispose()
    {
        if (_block is null)
            return;
        if (Interlocked.Decrement(ref _block.LeaseCount) == 0)
            _block.Cache?.NotifySlotFreed();
        _block = null;
    }
}
