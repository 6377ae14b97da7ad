using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Withholds the last blocks of a transaction from its holders, because the commit needs some.</summary>
/// <param name="inner">The transaction's lists.</param>
/// <remarks>Without it a holder that overran its budget could leave a volume on which no commit succeeds.</remarks>
internal sealed class ReservingAllocator(IBlockAllocator inner) : IBlockAllocator
{
    /// <summary>Blocks withheld in each of the two lists.</summary>
    public int ReserveBlocks { get; set; }

    /// <inheritdoc/>
    public int AvailableBlocks => inner.AvailableBlocks - ReserveBlocks;

    /// <inheritdoc/>
    public int FreedListSlots => inner.FreedListSlots - ReserveBlocks;

    /// <inheritdoc/>
    public ulong Allocate()
    {
        Invariant.Require(AvailableBlocks > 0);
        return inner.Allocate();
    }

    /// <inheritdoc/>
    public void Free(ulong blkno)
    {
        Invariant.Require(FreedListSlots > 0);
        inner.Free(blkno);
    }
}
