using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Testing.Synthetic;

/// <summary>The used blocks of a device: groups that are each followed by a free hole, then the remainder.</summary>
/// <param name="FirstBlkno">The first used block.</param>
/// <param name="GroupBlocks">Used blocks before each hole.</param>
/// <param name="HoleBlocks">Blocks of a hole, fewer than 64.</param>
/// <param name="Holes">Number of holes. At least one used block follows the last.</param>
internal sealed record FragmentedLayout(ulong FirstBlkno, ulong GroupBlocks, ulong HoleBlocks, ulong Holes)
{
    /// <summary>The space that a free extent takes in a leaf.</summary>
    public const int ItemBytes = 56;

    public ulong BlknoOf(ulong used) => FirstBlkno + used + (Math.Min(Holes, used / GroupBlocks) * HoleBlocks);

    /// <summary>The inverse of <see cref="BlknoOf"/>; false for a block in a hole or before the first.</summary>
    public bool TryFindUsed(ulong blkno, out ulong used)
    {
        var (group, within) = Math.DivRem(blkno - FirstBlkno, GroupBlocks + HoleBlocks);
        used = blkno - FirstBlkno - (Math.Min(Holes, group) * HoleBlocks);
        return blkno >= FirstBlkno && (group >= Holes || within < GroupBlocks);
    }

    /// <summary>The allocator tree of all holes and of one extent of 64 blocks or more that follows them.</summary>
    public ComputedTree FreeTree(int fillPercent, Func<(ulong Start, ulong Count)> tail)
    {
        ulong perLeaf = ItemRun.PerLeaf(ItemBytes, fillPercent);
        return new ComputedTree(fillPercent, new ItemRun(2 * (Holes + 1), perLeaf, Item));

        // By location the tail is last, and by size it is first.
        int Item(ulong slot, out ItemKey key, Span<byte> value)
        {
            ulong hole = slot < Holes ? slot : slot - Holes - 2;
            var (start, count) = slot == Holes || slot == Holes + 1
                ? tail()
                : (BlknoOf((hole + 1) * GroupBlocks) - HoleBlocks, HoleBlocks);
            ulong last = start + count - 1;
            key = slot <= Holes ? Keys.FreeByLocation(last, count) : Keys.FreeBySize(last, count);
            return 0;
        }
    }
}
