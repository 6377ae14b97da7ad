namespace ScoutFs.Volume.Blocks;

/// <summary>Allocates and frees large metadata blocks for one transaction. Never waits.</summary>
/// <remarks>
/// Implemented by the Allocation layer. A block that is freed in a transaction is not reallocated in the same
/// transaction (format §8.3). Not thread-safe: one writer owns the instance.
/// </remarks>
public interface IBlockAllocator
{
    /// <summary>The number of blocks that <see cref="Allocate"/> can still return.</summary>
    int AvailableBlocks { get; }

    /// <summary>The number of blocks that <see cref="Free"/> can still accept.</summary>
    int FreedListSlots { get; }

    /// <summary>Allocates a block. <see cref="AvailableBlocks"/> must not be 0.</summary>
    ulong Allocate();

    /// <summary>Frees a block. <see cref="FreedListSlots"/> must not be 0.</summary>
    void Free(ulong blkno);
}
