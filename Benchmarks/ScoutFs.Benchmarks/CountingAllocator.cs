using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Benchmarks;

/// <summary>Allocates consecutive blocks and ignores frees.</summary>
internal sealed class CountingAllocator : IBlockAllocator
{
    /// <summary>The next block to allocate.</summary>
    public ulong Next { get; set; } = FormatConstants.FirstMetaBlkno;

    /// <inheritdoc/>
    public int AvailableBlocks => int.MaxValue;

    /// <inheritdoc/>
    public int FreedListSlots => int.MaxValue;

    /// <inheritdoc/>
    public ulong Allocate() => Next++;

    /// <inheritdoc/>
    public void Free(ulong blkno)
    {
    }
}
