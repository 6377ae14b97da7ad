using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Btrees;

/// <content>Bulk insertion of sorted items, with one descent per leaf.</content>
public sealed partial class BtreeWriter
{
    // After this many consecutive adjacent items, a full leaf is split at the insertion point instead of the middle.
    private const int RunItems = 16;

    /// <summary>Inserts or replaces items in key order, with log tree semantics.</summary>
    /// <remarks>
    /// <para>An existing totals item is accumulated rather than replaced: total and count are summed, and the item
    /// takes the new seq. Zero sums are kept (format §9.6).</para>
    /// <para>A leaf that fills during a run of adjacent keys is split at the insertion point, so that ascending
    /// insertion produces full leaves.</para>
    /// </remarks>
    /// <param name="root">Root of the tree; its new version is returned.</param>
    /// <param name="source">The items.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>
    /// None; NoSpace, Corrupt, Stale, Io, NoBuffers or Cancelled. Even after an error, the returned root contains every
    /// item consumed from the source, and the source is positioned at the first item that was not stored.
    /// </returns>
    public async ValueTask<(FsError Error, BtreeRoot Root)> ForceManyAsync(
        BtreeRoot root, IItemSource source, CancellationToken cancellationToken)
    {
        int run = 0;
        while (TryPeekKey(source, out var key))
        {
            int inserted = 0;
            int updated = 0;
            var error = await PrepareAsync(root, key, Change.Insert, cancellationToken);
            if (error == FsError.None)
                error = ApplyMany(ref root, source, ref run, ref inserted, ref updated);
            CountForced(inserted, updated);
            ReleaseLeases();
            if (error != FsError.None)
                return (error, root);
        }

        return (FsError.None, root);
    }

    private static bool TryPeekKey(IItemSource source, out ItemKey key)
    {
        bool hasItem = source.TryPeek(out var item);
        key = item.Key;
        return hasItem;
    }

    // Stores items as long as they belong in the same leaf and fit. Always stores at least one.
    private FsError ApplyMany(
        ref BtreeRoot root, IItemSource source, ref int run, ref int inserted, ref int updated)
    {
        _ = source.TryPeek(out var item);
        var leaf = DescendToInsert(ref root, item.Key, item.Value.Length, run >= RunItems, out var leafEnd);

        // The item belongs between previous and next. If the key already exists, next is its old version.
        int next = leaf.View.LowerBound(item.Key);
        int previous = next == 0 ? leaf.View.Last() : leaf.View.Previous(next);
        while (true)
        {
            Invariant.Require(item.Value.Length <= FormatConstants.MaxValueBytes);
            if (next != 0 && leaf.View.Item(next).Key == item.Key)
            {
                if (item.Key.Zone == KeyZone.XattrTotal)
                {
                    if (leaf.View.Item(next).ValLen != Disk.SizeOf<XattrTotalItem>())
                        return Fail(CorruptionSite.BtreeWriterDelta, leaf.View.Header.Header.Blkno);
                    AddDelta(leaf, next, item);
                }
                else
                {
                    if (leaf.View.Item(next).ValLen != item.Value.Length && !leaf.HasSpace(item.Value.Length))
                        return FsError.None;
                    leaf.Update(next, item.Seq, item.Flags, item.Value);
                }

                updated++;
                previous = next;
                next = leaf.View.Next(next);
            }
            else
            {
                if (!leaf.HasSpace(item.Value.Length))
                    return FsError.None;
                inserted++;
                previous = leaf.InsertBetween(previous, next, item.Key, item.Seq, item.Flags, item.Value);
            }

            source.Advance();
            run++;
            if (!source.TryPeek(out item))
                return FsError.None;
            Invariant.Require(leaf.View.Item(previous).Key < item.Key);
            if (item.Key > leafEnd)
            {
                run = 0;
                return FsError.None;
            }

            if (next != 0 && leaf.View.Item(next).Key < item.Key)
            {
                run = 0;
                next = leaf.View.LowerBound(item.Key);
                previous = next == 0 ? leaf.View.Last() : leaf.View.Previous(next);
            }
        }
    }

    private static void AddDelta(BtreeBlockEditor leaf, int offset, scoped in SourceItem item)
    {
        Invariant.Require(item.Value.Length == Disk.SizeOf<XattrTotalItem>());
        var view = leaf.View;
        var sum = Disk.Ref<XattrTotalItem>(view.Value(view.Item(offset)));
        ref readonly var delta = ref Disk.Ref<XattrTotalItem>(item.Value);
        sum.Total = sum.Total + delta.Total;
        sum.Count = sum.Count + delta.Count;
        leaf.Update(offset, item.Seq, item.Flags, Disk.Bytes(in sum));
    }

    // Splits a full leaf at the insertion point of a run, which continues in the emptier half. Near the start of the
    // leaf, it splits in the middle instead: otherwise the right half would stay full and the next run would split it
    // again.
    private BtreeBlockEditor SplitLeafAt(
        BtreeBlockEditor leaf, BtreeBlockEditor parent, scoped in ItemKey key, scoped ref ItemKey leafEnd)
    {
        int before = 0;
        for (int offset = leaf.View.First(); offset != 0; offset = leaf.View.Next(offset))
        {
            if (leaf.View.Item(offset).Key >= key)
                break;
            before += BtreeBlockEditor.ItemBytesOf(leaf.View.Item(offset));
        }

        // Move the smaller part. Keys between the two halves are routed to the half in which the run continues.
        int after = leaf.TotalItemBytes - before;
        bool goesLeft = before <= after;
        if (goesLeft && before < leaf.TotalItemBytes / 4)
            return SplitInTheMiddle(leaf, parent, key, ref leafEnd);
        if (goesLeft)
        {
            BlockRef leftRef = default;
            var left = CreateSibling(leaf, ref leftRef);
            leaf.MoveLowestTo(left, before);
            leaf.Compact(_scratch);
            leafEnd = leaf.View.Item(leaf.View.First()).Key.Previous();
            parent.Insert(leafEnd, 0, 0, Disk.Bytes(in leftRef));
            return left;
        }

        return SplitOffHighest(leaf, parent, key, after);
    }

    // Moves at least the given number of item bytes to a new right sibling, which inherits the block's end key.
    private BtreeBlockEditor SplitOffHighest(
        BtreeBlockEditor block, BtreeBlockEditor parent, scoped in ItemKey key, int bytes)
    {
        BlockRef rightRef = default;
        var right = CreateSibling(block, ref rightRef);
        block.MoveHighestTo(right, bytes);
        block.Compact(_scratch);
        int parentItem = parent.View.LowerBound(key);
        var end = parent.View.Item(parentItem).Key;
        parent.SetParentKey(parentItem, block.View.Item(block.View.Last()).Key);
        parent.Insert(end, 0, 0, Disk.Bytes(in rightRef));
        return right;
    }

    private BtreeBlockEditor CreateSibling(BtreeBlockEditor block, scoped ref BlockRef siblingRef)
    {
        var bytes = _writer.Create(ref siblingRef, BlockMagic.Btree, _allocator);
        BtreeBlockEditor.Initialize(bytes, block.View.Level);
        return new BtreeBlockEditor(bytes);
    }
}
