using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Btrees;

/// <summary>The limits at which a merge stops early.</summary>
/// <param name="IsSubtree">True if the destination is a subtree of height 2, whose height must not change.</param>
/// <param name="MaxDirtyBlocks">The merge stops when the writer has this many dirty blocks.</param>
/// <param name="MinBlocks">The merge stops when the allocator can allocate or free fewer blocks than this. Must be at
/// least two per level of the destination, plus two.</param>
/// <param name="MaxDescents">The merge stops after this many descents to a leaf, even if they changed nothing.</param>
public readonly record struct MergeLimits(
    bool IsSubtree, int MaxDirtyBlocks, int MinBlocks, long MaxDescents = long.MaxValue);

/// <content>Merges sorted item versions into fs_root, with one descent per leaf (format §9.6).</content>
public sealed partial class BtreeWriter
{
    private enum MergeOutcome
    {
        Continue,
        NeedsJoin,
        Failed,
    }

    /// <summary>Descents of the current merge, over all its windows.</summary>
    internal long MergeDescents { get; set; }

    /// <summary>Merges item versions, one per key, into a destination tree.</summary>
    /// <remarks>
    /// A deletion removes the item and is not stored. A totals delta is added to the existing item, which takes the
    /// newer seq and is removed if the sum is zero. Any other version replaces the existing item. Versions in the
    /// destination are always treated as older.
    /// </remarks>
    /// <param name="root">Root of the destination; its new version is returned.</param>
    /// <param name="source">The versions.</param>
    /// <param name="limits">When to stop.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>
    /// None, and whether a limit was reached, in which case the source is positioned at the first unmerged version. On
    /// NoSpace, Corrupt, Stale, Io, NoBuffers or Cancelled, the caller must discard the destination.
    /// </returns>
    internal async ValueTask<(FsError Error, BtreeRoot Root, bool IsStopped)> MergeManyAsync(
        BtreeRoot root, IItemSource source, MergeLimits limits, CancellationToken cancellationToken)
    {
        int run = 0;
        while (TryPeekKey(source, out var key))
        {
            bool isDirty = _writer.DirtyBlocks >= limits.MaxDirtyBlocks;
            if (isDirty
                || _allocator.AvailableBlocks < limits.MinBlocks
                || _allocator.FreedListSlots < limits.MinBlocks)
            {
                _counters.Add(isDirty ? Counter.BtreeMergeDirtyLimit : Counter.BtreeMergeAllocLow);
                return (FsError.None, root, true);
            }

            if (MergeDescents >= limits.MaxDescents)
                return (FsError.None, root, true);
            MergeDescents++;
            _counters.Add(Counter.BtreeMergeWalk);
            var error = await PrepareAsync(root, key, Change.Insert, cancellationToken);
            if (error != FsError.None)
            {
                // Keep what is merged. The leader skips the leaf when it assigns the rest.
                ReleaseLeases();
                return IsCorruptLeaf(error) && MergeDescents > 1 ? (FsError.None, root, true) : (error, root, false);
            }

            if (SkipDeletionsOfNothing(root, source, key))
            {
                ReleaseLeases();
                continue;
            }

            if (limits.IsSubtree && !MayChangeSubtree(root))
            {
                ReleaseLeases();
                return (FsError.None, root, true);
            }

            var outcome = ApplyMerge(ref root, source, ref run);
            ReleaseLeases();
            if (outcome == MergeOutcome.Failed)
                return (FsError.Corrupt, root, false);
            if (outcome == MergeOutcome.Continue)
                continue;

            _ = TryPeekKey(source, out key);
            error = await PrepareAsync(root, key, Change.Remove, cancellationToken, isFsRoot: true);
            if (error == FsError.None)
            {
                _counters.Add(Counter.BtreeMergeDelete);
                ApplyRemove(ref root, key, limits.IsSubtree);
            }

            ReleaseLeases();
            if (error != FsError.None)
                return (error, root, false);
            source.Advance();
        }

        return (FsError.None, root, false);
    }

    // Skips deletions of absent items without dirtying a block. If it returns true, the caller must descend again.
    private bool SkipDeletionsOfNothing(in BtreeRoot root, IItemSource source, in ItemKey key)
    {
        var leafEnd = ItemKey.Max;
        var leaf = default(BtreeBlock);
        if (root.Height > 0)
        {
            leaf = new BtreeBlock(Pinned(root.Ref));
            while (leaf.Level > 0)
            {
                int child = leaf.LowerBound(key);
                leafEnd = leaf.Item(child).Key;
                leaf = new BtreeBlock(Pinned(Child(leaf, child)));
            }
        }

        bool hasSkipped = false;
        while (source.TryPeek(out var item)
            && item.Key <= leafEnd
            && (item.Flags & BtreeItem.FlagDeletion) != 0
            && (root.Height == 0 || leaf.FindInLeaf(item.Key) == 0))
        {
            source.Advance();
            hasSkipped = true;
        }

        return hasSkipped;
    }

    // The subtree's root must need neither a split nor a join, because its parent and siblings are outside the subtree.
    private bool MayChangeSubtree(in BtreeRoot root)
    {
        Invariant.Require(root.Height == 2);
        var bytes = Pinned(root.Ref);
        ref readonly var header = ref Disk.Ref<BtreeBlockHeader>(bytes);
        bool hasSpace = header.MidFreeLen >= 56 + Disk.SizeOf<BlockRef>()
            || BtreeBlockEditor.IsWorthCompactingAt(header.TotalItemBytes);
        return hasSpace && header.TotalItemBytes >= BtreeBlockEditor.JoinBytes;
    }

    // Merges versions as long as they belong in the same leaf and fit.
    private MergeOutcome ApplyMerge(ref BtreeRoot root, IItemSource source, ref int run)
    {
        _ = source.TryPeek(out var item);
        bool isDeletion = (item.Flags & BtreeItem.FlagDeletion) != 0;
        if (isDeletion && IsLeafToJoin(root, item.Key))
            return MergeOutcome.NeedsJoin;
        int valueBytes = isDeletion ? NoValue : item.Value.Length;
        var leaf = DescendToInsert(ref root, item.Key, valueBytes, run >= RunItems, out var leafEnd);
        int next = leaf.View.LowerBound(item.Key);
        int previous = next == 0 ? leaf.View.Last() : leaf.View.Previous(next);
        while (true)
        {
            isDeletion = (item.Flags & BtreeItem.FlagDeletion) != 0;
            bool isThere = next != 0 && leaf.View.Item(next).Key == item.Key;
            bool isTotal = item.Key.Zone == KeyZone.XattrTotal;
            if (isDeletion)
            {
                if (isThere && root.Height > 1 && leaf.TotalItemBytes < BtreeBlockEditor.JoinBytes)
                    return MergeOutcome.NeedsJoin;
                if (isThere)
                {
                    _counters.Add(Counter.BtreeMergeDelete);
                    RemoveBetween(leaf, ref previous, ref next);
                }
            }
            else if (isThere && isTotal)
            {
                if (leaf.View.Item(next).ValLen != Disk.SizeOf<XattrTotalItem>())
                {
                    _ = Fail(CorruptionSite.BtreeMergeTotal, leaf.View.Header.Header.Blkno);
                    return MergeOutcome.Failed;
                }

                // Remove a zero sum immediately. Restarting the descent would add the delta a second time.
                _counters.Add(Counter.BtreeMergeDeltaCombined);
                AddDelta(leaf, next, item);
                if (leaf.View.Value(leaf.View.Item(next)).IndexOfAnyExcept((byte)0) < 0)
                {
                    _counters.Add(Counter.BtreeMergeDeltaNull);
                    RemoveBetween(leaf, ref previous, ref next);
                }
                else
                {
                    previous = next;
                    next = leaf.View.Next(next);
                }
            }
            else if (isThere)
            {
                if (leaf.View.Item(next).ValLen != item.Value.Length && !leaf.HasSpace(item.Value.Length))
                    return MergeOutcome.Continue;
                _counters.Add(Counter.BtreeMergeUpdate);
                leaf.Update(next, item.Seq, item.Flags, item.Value);
                previous = next;
                next = leaf.View.Next(next);
            }
            else
            {
                if (!leaf.HasSpace(item.Value.Length))
                    return MergeOutcome.Continue;
                _counters.Add(Counter.BtreeMergeInsert);
                previous = leaf.InsertBetween(previous, next, item.Key, item.Seq, item.Flags, item.Value);
            }

            var last = item.Key;
            source.Advance();
            run++;
            if (!source.TryPeek(out item))
                return MergeOutcome.Continue;
            Invariant.Require(last < item.Key);
            if (item.Key > leafEnd)
            {
                run = 0;
                return MergeOutcome.Continue;
            }

            if (next != 0 && leaf.View.Item(next).Key < item.Key)
            {
                run = 0;
                next = leaf.View.LowerBound(item.Key);
                previous = next == 0 ? leaf.View.Last() : leaf.View.Previous(next);
            }
        }
    }

    // Whether the leaf must be joined with a sibling before one of its items is removed.
    private bool IsLeafToJoin(in BtreeRoot root, in ItemKey key)
    {
        if (root.Height < 2)
            return false;
        var block = new BtreeBlock(Pinned(root.Ref));
        while (block.Level > 0)
            block = new BtreeBlock(Pinned(Child(block, block.LowerBound(key))));
        return block.Header.TotalItemBytes < BtreeBlockEditor.JoinBytes;
    }

    // Removes the item at next and fixes both offsets, because the last item of the array moves into its slot.
    private static void RemoveBetween(BtreeBlockEditor leaf, ref int previous, ref int next)
    {
        int removed = next;
        int following = leaf.View.Next(next);
        leaf.Remove(removed);
        int moved = BtreeBlock.OffsetOf(leaf.NrItems);
        next = following == moved ? removed : following;
        previous = previous == moved ? removed : previous;
    }
}
