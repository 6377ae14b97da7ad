using System;
using System.Buffers;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>A preallocated pool of 64 KiB native blocks, aligned to 4096 bytes.</summary>
/// <remarks>
/// Rented blocks are not zeroed. The pool never grows: when it is empty, <c>TryRent</c> returns null and the caller
/// either evicts or reports <see cref="FsError.NoBuffers"/>. Native memory keeps the managed heap small. Returning a
/// block twice violates an invariant. Thread-safe.
/// </remarks>
public sealed unsafe class BlockPool : IDisposable
{
    /// <summary>Size of every block in bytes.</summary>
    public const int BlockBytes = 65536;

    private const int AlignmentBytes = 4096;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Stack<PooledBlock> _free = [];
    private byte* _slab;

    // Blocks at the start of the slab that were ever rented. Most pools use only a few of their thousands.
    private int _usedBlocks;

    /// <summary>Allocates the pool.</summary>
    /// <param name="capacityBlocks">Number of blocks, at least 1; reserves 64 KiB of address space each.</param>
    /// <param name="advise">Receives the address and size of the memory before its first use.</param>
    public BlockPool(int capacityBlocks, Action<nint, long>? advise = null)
    {
        Invariant.Require(capacityBlocks > 0);
        CapacityBlocks = capacityBlocks;
        _slab = (byte*)NativeMemory.AlignedAlloc(checked((nuint)capacityBlocks * BlockBytes), AlignmentBytes);
        advise?.Invoke((nint)_slab, (long)capacityBlocks * BlockBytes);
    }

    /// <summary>Frees the slab if the pool was not disposed.</summary>
    ~BlockPool() => FreeSlab();

    /// <summary>Blocks in the pool, rented or not.</summary>
    public int CapacityBlocks { get; }

    /// <summary>Blocks rented now; a test fixture asserts that it returns to zero.</summary>
    public int RentedBlocks
    {
        get
        {
            lock (_mutex)
                return _usedBlocks - _free.Count;
        }
    }

    /// <summary>Takes a block with undefined contents, or null when all are rented.</summary>
    public PooledBlock? TryRent()
    {
        lock (_mutex)
        {
            if (!_free.TryPop(out var block))
            {
                if (_usedBlocks == CapacityBlocks)
                    return null;
                block = new PooledBlock(this, _slab + ((nint)_usedBlocks++ * BlockBytes));
            }

            block.IsRented = true;
            return block;
        }
    }

    /// <summary>Returns a block to the pool. Its memory must not be accessed afterward.</summary>
    public void Return(PooledBlock block)
    {
        lock (_mutex)
        {
            Invariant.Require(block.IsRented && block.Pool == this);
            block.IsRented = false;
            _free.Push(block);
        }
    }

    /// <summary>Frees the memory. Every block must have been returned.</summary>
    public void Dispose()
    {
        Invariant.Require(RentedBlocks == 0);
        FreeSlab();
        GC.SuppressFinalize(this);
    }

    private void FreeSlab()
    {
        NativeMemory.AlignedFree(_slab);
        _slab = null;
    }
}

/// <summary>One 64 KiB block of a <see cref="BlockPool"/>.</summary>
public sealed unsafe class PooledBlock : MemoryManager<byte>
{
    private readonly byte* _address;

    /// <summary>Wraps one block of the pool's slab.</summary>
    internal PooledBlock(BlockPool pool, byte* address)
    {
        Pool = pool;
        _address = address;
    }

    /// <summary>The owning pool. This reference keeps the slab from being finalized while any of its blocks is
    /// reachable, for example from in-flight I/O.</summary>
    internal BlockPool Pool { get; }

    /// <summary>Whether the block is rented. Guarded by the pool's lock.</summary>
    internal bool IsRented { get; set; }

    /// <inheritdoc/>
    public override Span<byte> GetSpan() => new(_address, BlockPool.BlockBytes);

    /// <inheritdoc/>
    public override MemoryHandle Pin(int elementIndex = 0) => new(_address + elementIndex);

    /// <inheritdoc/>
    public override void Unpin()
    {
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
    }
}
