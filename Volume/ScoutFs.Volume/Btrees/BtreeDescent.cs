using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Btrees;

/// <summary>The walk from a root to the leaf that covers a key, shared by lookups and cursors.</summary>
internal static class BtreeDescent
{
    /// <summary>Finds and leases the leaf whose range contains a key.</summary>
    /// <param name="cache">Cache of the metadata device.</param>
    /// <param name="writer">Transaction whose dirty blocks are part of the tree, or null for a committed tree.</param>
    /// <param name="root">Root of the tree.</param>
    /// <param name="key">Key to find the leaf of.</param>
    /// <param name="readAheadBlocks">The number of following leaves to read ahead.</param>
    /// <param name="leaf">On Found, the leaf.</param>
    /// <param name="leafStart">On Found, the first key of the leaf's range.</param>
    /// <param name="leafEnd">On Found, the last key of the leaf's range.</param>
    /// <param name="needed">On NeedBlock, the block to load.</param>
    /// <param name="fault">On Corrupt, the corruption that was found.</param>
    /// <returns>Found, End for an empty tree, NeedBlock or Corrupt. A lease is held with Found only.</returns>
    public static BtreeStatus Descend(
        BlockCache cache,
        BlockWriter? writer,
        in BtreeRoot root,
        in ItemKey key,
        int readAheadBlocks,
        out BlockLease leaf,
        out ItemKey leafStart,
        out ItemKey leafEnd,
        out BlockRef needed,
        out Corruption fault)
    {
        leaf = default;
        needed = default;
        fault = default;
        leafStart = ItemKey.Min;
        leafEnd = ItemKey.Max;
        if (root.Height == 0 && root.Ref.IsNone)
            return BtreeStatus.End;
        cache.Counters.Add(Counter.BtreeWalk);
        if (root.Height is 0 or > FormatConstants.MaxBtreeHeight || root.Ref.IsNone)
        {
            fault = new Corruption(
                CorruptionSite.BtreeRootShape, root.Ref.Blkno, FormatConstants.MaxBtreeHeight, root.Height);
            return BtreeStatus.Corrupt;
        }

        var start = ItemKey.Min;
        var end = ItemKey.Max;
        var blockRef = root.Ref;
        for (int level = root.Height - 1; ; level--)
        {
            var lease = default(BlockLease);
            bool isHeld = (writer is not null && writer.TryLease(blockRef, out lease))
                || cache.TryGet(blockRef, BlockMagic.Btree, out lease);
            if (!isHeld)
            {
                cache.Counters.Add(Counter.BtreeWalkRestart);
                needed = blockRef;
                return BtreeStatus.NeedBlock;
            }

            var block = new BtreeBlock(lease.Bytes);
            fault = CheckPlace(block, level, start, end);
            if (fault.IsFound)
            {
                if (fault.Site == CorruptionSite.BtreeLevel)
                    cache.Counters.Add(Counter.CorruptBtreeBlockLevel);
                lease.Dispose();
                return BtreeStatus.Corrupt;
            }

            if (level == 0)
            {
                leaf = lease;
                leafStart = start;
                leafEnd = end;
                return BtreeStatus.Found;
            }

            int child = block.LowerBound(key);
            if (child == 0)
            {
                cache.Counters.Add(Counter.CorruptBtreeNoChildRef);
                fault = new Corruption(CorruptionSite.BtreeNoChild, blockRef.Blkno);
                lease.Dispose();
                return BtreeStatus.Corrupt;
            }

            if (level == 1 && readAheadBlocks > 0)
                ReadAhead(cache, block, child, readAheadBlocks);
            int previous = block.Previous(child);
            if (previous != 0)
                start = block.Item(previous).Key.Next();
            end = block.Item(child).Key;
            blockRef = Disk.Ref<BlockRef>(block.Value(block.Item(child)));
            lease.Dispose();
        }
    }

    /// <summary>Starts to read the leaves of a key range that have the same parent as a key's leaf.</summary>
    /// <remarks>Does nothing if that parent is not cached, or if more than <paramref name="maxBlocks"/> leaves are
    /// missing.</remarks>
    public static void PrefetchSiblings(
        BlockCache cache, in BtreeRoot root, in ItemKey key, in (ItemKey First, ItemKey Last) range, int maxBlocks)
    {
        var blockRef = root.Ref;
        for (int level = root.Height - 1; level > 0 && cache.TryGet(blockRef, BlockMagic.Btree, out var lease); level--)
        {
            using (lease)
            {
                var block = new BtreeBlock(lease.Bytes);
                if (block.Level != level || block.LowerBound(key) is not (not 0 and var child))
                    return;
                blockRef = Disk.Ref<BlockRef>(block.Value(block.Item(child)));
                if (level == 1 && VisitMissing(cache, block, range, reads: false) <= maxBlocks)
                    _ = VisitMissing(cache, block, range, reads: true);
            }
        }
    }

    // Counts the uncached children that cover a range.
    private static int VisitMissing(
        BlockCache cache, in BtreeBlock parent, in (ItemKey First, ItemKey Last) range, bool reads)
    {
        int count = 0;
        for (int child = parent.LowerBound(range.First); child != 0; child = parent.Next(child))
        {
            var blockRef = Disk.Ref<BlockRef>(parent.Value(parent.Item(child)));
            count += cache.Has(blockRef, BlockMagic.Btree) ? 0 : 1;
            if (reads)
                cache.Prefetch(blockRef, BlockMagic.Btree);
            if (parent.Item(child).Key >= range.Last)
                break;
        }

        return count;
    }

    private static Corruption CheckPlace(in BtreeBlock block, int level, in ItemKey start, in ItemKey end)
    {
        ulong blkno = block.Header.Header.Blkno;
        if (block.Level != level)
            return new Corruption(CorruptionSite.BtreeLevel, blkno, (ulong)level, (ulong)block.Level);
        int first = block.First();
        if (first == 0)
            return default;
        bool isInside = block.Item(first).Key >= start && block.Item(block.Last()).Key <= end;
        return isInside ? default : new Corruption(CorruptionSite.BtreeKeyRange, blkno);
    }

    private static void ReadAhead(BlockCache cache, in BtreeBlock parent, int child, int blockCount)
    {
        for (int next = parent.Next(child); next != 0 && blockCount > 0; next = parent.Next(next), blockCount--)
            cache.Prefetch(Disk.Ref<BlockRef>(parent.Value(parent.Item(next))), BlockMagic.Btree);
    }
}
