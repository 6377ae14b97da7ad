using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Synthetic;

/// <summary>Computes the item in one slot of a run. Keys ascend with the slot.</summary>
/// <returns>The length of the value, or -1 if the slot is vacant; its key is then only a bound.</returns>
internal delegate int ItemFormula(ulong slot, out ItemKey key, Span<byte> value);

/// <summary>Consecutive items of a tree that one formula computes. A run starts a new leaf.</summary>
internal sealed record ItemRun(ulong Slots, ulong SlotsPerLeaf, ItemFormula Formula)
{
    public ulong Leaves => SyntheticShape.DivideUp(Slots, SlotsPerLeaf);

    /// <summary>How many things of a size go into one leaf.</summary>
    public static ulong PerLeaf(int bytesEach, int fillPercent) =>
        (ulong)((BtreeBlockHeader.LeafHashOffset - 48) * fillPercent / 100 / bytesEach);
}

/// <summary>A btree whose blocks are computed from their index: first all leaves, then each level above.</summary>
internal sealed class ComputedTree : IComputedBlocks
{
    private readonly ItemRun[] _runs;
    private readonly ulong _fanout;
    private readonly List<ulong> _blocksByLevel;

    public ComputedTree(int fillPercent, params ItemRun[] runs)
    {
        _runs = runs;
        _fanout = (ulong)(909 * fillPercent / 100);
        _blocksByLevel = [runs.Aggregate(0UL, static (sum, run) => sum + run.Leaves)];
        while (_blocksByLevel[^1] > 1)
            _blocksByLevel.Add(SyntheticShape.DivideUp(_blocksByLevel[^1], _fanout));
        Blocks = _blocksByLevel.Aggregate(static (sum, count) => sum + count);
    }

    public ulong Blocks { get; }

    public BtreeRoot RootAt(BlockPlacement placement) =>
        new() { Ref = placement.RefOf(Blocks - 1), Height = (byte)_blocksByLevel.Count };

    public void Compute(ulong index, BlockPlacement placement, Span<byte> block)
    {
        int level = 0;
        ulong levelStart = 0;
        while (index - levelStart >= _blocksByLevel[level])
            levelStart += _blocksByLevel[level++];
        var builder = new BtreeBlockBuilder(block, level);
        if (level == 0)
            AddItems(ref builder, index);
        else
            AddChildren(ref builder, level - 1, (index - levelStart) * _fanout, levelStart, placement);
        var self = placement.RefOf(index);
        builder.Finish(SyntheticVolume.Fsid, self.Blkno, self.Seq);
    }

    private void AddItems(ref BtreeBlockBuilder builder, ulong leaf)
    {
        byte[] value = new byte[InodeItem.Version2Bytes];
        var (run, first, end) = SlotsOf(leaf);
        for (ulong slot = first; slot < end; slot++)
        {
            int length = run.Formula(slot, out var key, value);
            if (length >= 0)
                Invariant.Require(builder.TryAdd(key, 1, 0, value.AsSpan(0, length)));
        }
    }

    private void AddChildren(
        ref BtreeBlockBuilder builder, int childLevel, ulong firstChild, ulong childrenEnd, BlockPlacement placement)
    {
        byte[] value = new byte[InodeItem.Version2Bytes];
        ulong count = _blocksByLevel[childLevel];
        ulong leavesPerChild = 1;
        for (int level = 0; level < childLevel; level++)
            leavesPerChild *= _fanout;
        for (ulong child = firstChild; child < Math.Min(count, firstChild + _fanout); child++)
        {
            var key = ItemKey.Max;
            if (child < count - 1)
            {
                var (run, _, end) = SlotsOf(((child + 1) * leavesPerChild) - 1);
                _ = run.Formula(end - 1, out key, value);
            }

            var reference = placement.RefOf(childrenEnd - count + child);
            Invariant.Require(builder.TryAdd(key, 0, 0, Disk.Bytes(in reference).ToArray()));
        }
    }

    private (ItemRun Run, ulong First, ulong End) SlotsOf(ulong leaf)
    {
        int at = 0;
        while (leaf >= _runs[at].Leaves)
            leaf -= _runs[at++].Leaves;
        var run = _runs[at];
        return (run, leaf * run.SlotsPerLeaf, Math.Min(run.Slots, (leaf + 1) * run.SlotsPerLeaf));
    }
}
