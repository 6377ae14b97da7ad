using System;
using System.Globalization;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Check;

/// <summary>Checks all invariants of a single btree block (format §7, I20 to I35).</summary>
/// <remarks>
/// <para>Unlike <see cref="BtreeShape"/>, it continues as long as items can be identified: a block with broken links
/// still has its item array, and a wrong item count can be recovered from the links. The leaf hash validates keys. If
/// keys are out of order or out of range, an item that the hash does not find is corrupt and is skipped. If the hash
/// finds every item, the corruption is elsewhere and all items are used.</para>
/// <para>Each cause is reported once: consequences of broken links, of keys out of order or range, and of misplaced
/// values are suppressed. An instance is reused for many blocks, is not thread-safe, and allocates only for
/// findings.</para>
/// </remarks>
internal sealed class BtreeBlockChecker
{
    private readonly IFindingSink _findings;
    private readonly ushort[] _stack = new ushort[BtreeShape.MaxParentItems];
    private readonly byte[] _heights = new byte[BtreeShape.MaxParentItems];
    private readonly bool[] _isUnusable = new bool[BtreeShape.MaxParentItems];
    private readonly ulong[] _valueUnits = new ulong[FormatConstants.LargeBlockBytes / 8 / 64];
    private string _structure = string.Empty;
    private ulong _blkno;

    /// <summary>Creates a checker.</summary>
    /// <param name="findings">Receives the findings.</param>
    public BtreeBlockChecker(IFindingSink findings) => _findings = findings;

    /// <summary>The position of a block in its tree.</summary>
    /// <param name="Structure">Name of the tree.</param>
    /// <param name="Level">Expected level.</param>
    /// <param name="Start">Smallest key it may hold.</param>
    /// <param name="End">Largest key it may hold.</param>
    /// <param name="IsRightSpine">If it is a parent, its last key must be all ones.</param>
    /// <param name="IsRoot">It is the tree's root.</param>
    public readonly record struct Place(
        string Structure, int Level, ItemKey Start, ItemKey End, bool IsRightSpine, bool IsRoot);

    /// <summary>How much of a block is usable.</summary>
    /// <param name="ItemCount">Usable items.</param>
    /// <param name="IsComplete">No item was skipped.</param>
    /// <param name="IsOrdered">Keys are ascending, so a parent's keys define its children's ranges.</param>
    /// <param name="IsInRange">All keys are within the range of the block's position.</param>
    public readonly record struct Verdict(int ItemCount, bool IsComplete, bool IsOrdered, bool IsInRange);

    /// <summary>Checks a block whose header has been verified.</summary>
    /// <param name="block">65536 bytes.</param>
    /// <param name="place">Its position in the tree.</param>
    /// <param name="order">Receives the byte offsets of the usable items: in ascending key order for a leaf, and for a
    /// parent with <see cref="Verdict.IsOrdered"/>. Must hold <see cref="BtreeShape.MaxParentItems"/>
    /// elements.</param>
    public Verdict Check(ReadOnlySpan<byte> block, in Place place, Span<ushort> order)
    {
        ref readonly var header = ref Disk.Ref<BtreeBlockHeader>(block);
        _structure = place.Structure;
        _blkno = header.Header.Blkno;
        if (header.Level != place.Level)
        {
            Report("I20", $"The block has level {header.Level}, expected {place.Level} at this position in the tree.");
            return default;
        }

        bool isLeaf = place.Level == 0;
        int nrItems = CheckLinks(block, header, order, out bool hasGoodLinks);
        if (nrItems < 0)
            return default;
        if (nrItems == 0 && hasGoodLinks)
            CheckNotEmpty(place);
        order = order[..nrItems];
        Array.Clear(_isUnusable, 0, nrItems);
        bool hasGoodValues = CheckItems(block, nrItems, place.Level, out bool hasKeyPad);
        if (hasGoodLinks)
            CheckHeights(block, header, order);
        if (hasGoodLinks && hasGoodValues)
            CheckFill(block, header, nrItems, place.Level);

        if (!hasGoodLinks)
            SortByKey(block, order);
        bool hasGoodOrder = CheckOrder(block, order, isReported: hasGoodLinks);
        bool hasGoodRange = !hasGoodOrder || CheckRange(block, order, place);
        bool hasGoodKeys = hasGoodOrder && hasGoodRange;
        if (isLeaf)
            hasGoodKeys &= CheckHash(block, order, isReported: hasGoodLinks && hasGoodKeys, hasKeyPad);
        if (!isLeaf && place.IsRightSpine && hasGoodKeys && nrItems > 0)
            CheckRightSpine(block, order);

        // An empty root leaf loses no items. An empty parent loses its whole subtree.
        bool isComplete = nrItems > 0 || (isLeaf && hasGoodLinks);
        int kept = KeepUsable(order, ref isComplete);
        if (isLeaf && !hasGoodOrder)
        {
            SortOffsetsByKey(block, order[..kept]);
            kept = DropEqualKeys(block, order[..kept], ref isComplete);
        }

        return new Verdict(kept, isComplete, hasGoodOrder, hasGoodRange);
    }

    private static ref readonly ItemKey KeyAt(ReadOnlySpan<byte> block, int offset) =>
        ref Disk.Ref<BtreeItem>(block, offset).Key;

    private static int IndexOf(int node) => (node - 16) / 56;

    private static int IndexOfOffset(int offset) => IndexOf(BtreeBlock.ToNode(offset));

    private void CheckNotEmpty(in Place place)
    {
        if (place.Level > 0)
            Report("I35", "A parent block has no items.");
        else if (!place.IsRoot)
            Report("I35", "A leaf that is not the root has no items.", FindingSeverity.Warning);
    }

    // Returns the number of items, or -1 if it cannot be determined.
    private int CheckLinks(
        ReadOnlySpan<byte> block, in BtreeBlockHeader header, Span<ushort> order, out bool hasGoodLinks)
    {
        int nrItems = header.NrItems;
        int maxItems = header.Level == 0 ? BtreeShape.MaxLeafItems : BtreeShape.MaxParentItems;
        var fault = default(LinkFault);
        hasGoodLinks = nrItems <= maxItems && WalkLinks(block, header.ItemRoot, nrItems, order, out fault) == nrItems
            && !fault.IsFound;
        if (hasGoodLinks)
            return nrItems;

        // Cross-check nr_items against the links and total_item_bytes, which also imply the item count.
        int linked = WalkLinks(block, header.ItemRoot, maxItems, order, out var other);
        if (!other.IsFound && linked != nrItems && IsWholeArray(block, order[..linked], header.TotalItemBytes))
        {
            hasGoodLinks = true;
            Report(
                nrItems > maxItems ? "I21" : "I22",
                $"nr_items is {nrItems}, but the AVL tree and total_item_bytes say that there are {linked}.");
            return linked;
        }

        if (nrItems > maxItems)
        {
            Report("I21", $"nr_items is {nrItems}, but at most {maxItems} items fit in the block.");
            return -1;
        }

        Report("I22", fault.IsFound
            ? $"The AVL node {fault.Node} is not an item, was already reached, or its parent is not {fault.Parent}."
            : $"The AVL tree reaches fewer than the block's {nrItems} items.");
        return nrItems;
    }

    // Follows the links in key order and returns the number of items reached before the first bad link, if any. The
    // nodes on the stack plus those already visited never exceed the item count.
    private int WalkLinks(
        ReadOnlySpan<byte> block, int root, int nrItems, Span<ushort> order, out LinkFault fault)
    {
        fault = default;
        int depth = 0;
        int visited = 0;
        int parent = 0;
        int node = root;
        while (node != 0 || depth > 0)
        {
            while (node != 0)
            {
                bool isItem = BtreeShape.IsNode(node, nrItems) && visited + depth < nrItems;
                if (!isItem || Disk.Ref<AvlNode>(block, BtreeBlock.FromNode(node)).Parent != parent)
                {
                    fault = new LinkFault(true, node, parent);
                    return visited;
                }

                _stack[depth++] = (ushort)node;
                parent = node;
                node = Disk.Ref<AvlNode>(block, BtreeBlock.FromNode(node)).Left;
            }

            int offset = BtreeBlock.FromNode(_stack[--depth]);
            order[visited++] = (ushort)offset;
            parent = BtreeBlock.ToNode(offset);
            node = Disk.Ref<AvlNode>(block, offset).Right;
        }

        return visited;
    }

    // True if the items occupy the start of the array without gaps and their sizes add up to the total.
    private static bool IsWholeArray(ReadOnlySpan<byte> block, ReadOnlySpan<ushort> offsets, int totalItemBytes)
    {
        int last = -1;
        int total = 0;
        foreach (ushort offset in offsets)
        {
            last = Math.Max(last, IndexOfOffset(offset));
            total += 56 + ((Disk.Ref<BtreeItem>(block, offset).ValLen + 7) & ~7);
        }

        return offsets.Length > 0 && last + 1 == offsets.Length && total == totalItemBytes;
    }

    private bool CheckOrder(ReadOnlySpan<byte> block, ReadOnlySpan<ushort> order, bool isReported)
    {
        for (int i = 1; i < order.Length; i++)
        {
            if (KeyAt(block, order[i - 1]) < KeyAt(block, order[i]))
                continue;
            if (isReported)
                Report("I24", $"Key {KeyAt(block, order[i])} follows key {KeyAt(block, order[i - 1])}.");
            return false;
        }

        return true;
    }

    // If the links are unusable, the items can still be read from the array.
    private static void SortByKey(ReadOnlySpan<byte> block, Span<ushort> order)
    {
        for (int i = 0; i < order.Length; i++)
            order[i] = (ushort)BtreeBlock.OffsetOf(i);
        SortOffsetsByKey(block, order);
    }

    // Insertion sort is enough: the item count is bounded by the block size, and only corrupt blocks get here.
    private static void SortOffsetsByKey(ReadOnlySpan<byte> block, Span<ushort> order)
    {
        for (int i = 1; i < order.Length; i++)
        {
            ushort offset = order[i];
            int at = i;
            for (; at > 0 && KeyAt(block, order[at - 1]) > KeyAt(block, offset); at--)
                order[at] = order[at - 1];
            order[at] = offset;
        }
    }

    private bool CheckRange(ReadOnlySpan<byte> block, ReadOnlySpan<ushort> order, in Place place)
    {
        if (order.Length == 0)
            return true;
        bool isValid = true;
        ref readonly var first = ref KeyAt(block, order[0]);
        ref readonly var last = ref KeyAt(block, order[^1]);
        if (first < place.Start)
        {
            Report("I25", $"Key {first} is less than {place.Start}, where the block's range starts.");
            isValid = false;
        }

        if (last > place.End)
        {
            Report("I25", $"Key {last} is greater than {place.End}, where the block's range ends.");
            isValid = false;
        }

        return isValid;
    }

    private void CheckRightSpine(ReadOnlySpan<byte> block, ReadOnlySpan<ushort> order)
    {
        ref readonly var last = ref KeyAt(block, order[^1]);
        if (last != ItemKey.Max)
            Report("I32", $"The last key of the tree's right edge is {last}, not all ones.");
    }

    // The tree has valid links and at most 1169 nodes, so heights fit in a byte unless it degenerates into a chain.
    private void CheckHeights(ReadOnlySpan<byte> block, in BtreeBlockHeader header, ReadOnlySpan<ushort> order)
    {
        int wrongHeights = 0;
        int unbalanced = 0;
        if (order.Length > 0)
            _ = MeasureHeights(block, header.ItemRoot, ref wrongHeights, ref unbalanced);
        if (wrongHeights == 0 && unbalanced == 0)
            return;
        bool isMkfsForm = header.NrItems <= 2 && header.Header.Seq == 1;
        Report(
            "I23",
            $"{wrongHeights} AVL heights are wrong, {unbalanced} nodes are unbalanced.",
            isMkfsForm ? FindingSeverity.Warning : FindingSeverity.Error);
    }

    private int MeasureHeights(ReadOnlySpan<byte> block, int root, ref int wrongHeights, ref int unbalanced)
    {
        // Iterative post-order traversal, because a chain can be as deep as the item count. The stack holds the path,
        // and a node's height is computed when the traversal returns to its parent.
        int depth = 0;
        int node = root;
        int cameFrom = 0;
        while (true)
        {
            ref readonly var at = ref Disk.Ref<AvlNode>(block, BtreeBlock.FromNode(node));
            int next = cameFrom == 0 && at.Left != 0 ? at.Left
                : (cameFrom == 0 || cameFrom == at.Left) && at.Right != 0 ? at.Right
                : 0;
            if (next != 0)
            {
                _stack[depth++] = (ushort)node;
                node = next;
                cameFrom = 0;
                continue;
            }

            int left = at.Left == 0 ? 0 : _heights[IndexOf(at.Left)];
            int right = at.Right == 0 ? 0 : _heights[IndexOf(at.Right)];
            int height = Math.Min(byte.MaxValue, 1 + Math.Max(left, right));
            _heights[IndexOf(node)] = (byte)height;
            wrongHeights += at.Height != height ? 1 : 0;
            unbalanced += Math.Abs(left - right) > 1 ? 1 : 0;
            if (depth == 0)
                return height;
            cameFrom = node;
            node = _stack[--depth];
        }
    }

    // Marks items without a usable value. Returns false if there are any.
    private bool CheckItems(ReadOnlySpan<byte> block, int nrItems, int level, out bool hasKeyPad)
    {
        hasKeyPad = false;
        bool isValid = true;
        int itemsEnd = BtreeBlock.OffsetOf(nrItems);
        int valueEnd = BtreeBlockBuilder.ValueEnd(level);
        Array.Clear(_valueUnits);
        var items = Disk.Slice<BtreeItem>(block, BtreeBlock.OffsetOf(0), nrItems);
        for (int i = 0; i < items.Length; i++)
        {
            ref readonly var item = ref items[i];
            bool hasZeroKeyPad = item.Key.HasZeroPad;
            if (!hasZeroKeyPad || item.Node.Pad != 0 || !IsZero(item.Pad))
                Report("I26", $"Item {item.Key} has padding that is not zero.");
            hasKeyPad |= !hasZeroKeyPad;
            if ((item.Flags & ~BtreeItem.FlagDeletion) != 0)
                Report("I29", $"Item {item.Key} has unknown flags 0x{item.Flags:x}.");
            if (level > 0 && item.ValLen != Disk.SizeOf<BlockRef>())
            {
                Report("I28", $"Parent item {item.Key} has a value of {item.ValLen.Value} bytes instead of 16.");
                _isUnusable[i] = true;
            }
            else if (!CheckValue(item, itemsEnd, valueEnd))
            {
                _isUnusable[i] = true;
            }
            else if (item.ValLen > 0 && !TakeValue(item))
            {
                Report("I27", $"The value of item {item.Key} at {item.ValOff.Value} overlaps another value.");
                MarkOverlapping(items, i);
            }

            isValid &= !_isUnusable[i];
        }

        return isValid;
    }

    private bool CheckValue(in BtreeItem item, int itemsEnd, int valueEnd)
    {
        int start = item.ValOff;
        int length = item.ValLen;
        if (length == 0)
        {
            if (start != 0)
                Report("I27", $"Item {item.Key} has no value but a value offset {start}.", FindingSeverity.Warning);
            return true;
        }

        bool isPlaced = length <= FormatConstants.MaxValueBytes
            && start % 8 == 0 && start >= itemsEnd && start + length <= valueEnd;
        if (!isPlaced)
        {
            Report(
                "I27",
                $"Item {item.Key} has {length} bytes of value at {start}, outside of {itemsEnd}..{valueEnd}.");
        }

        return isPlaced;
    }

    // Returns false if the value overlaps an earlier one.
    private bool TakeValue(in BtreeItem item)
    {
        for (int unit = item.ValOff / 8; unit < (item.ValOff + item.ValLen + 7) / 8; unit++)
        {
            ulong bit = 1UL << (unit % 64);
            if ((_valueUnits[unit / 64] & bit) != 0)
                return false;
            _valueUnits[unit / 64] |= bit;
        }

        return true;
    }

    // Either of two overlapping values may be the corrupt one, so neither is used.
    private void MarkOverlapping(ReadOnlySpan<BtreeItem> items, int index)
    {
        ref readonly var item = ref items[index];
        _isUnusable[index] = true;
        for (int i = 0; i < index; i++)
        {
            ref readonly var other = ref items[i];
            bool isApart = other.ValLen == 0
                || other.ValOff >= item.ValOff + item.ValLen || item.ValOff >= other.ValOff + other.ValLen;
            _isUnusable[i] |= !isApart;
        }
    }

    private void CheckFill(ReadOnlySpan<byte> block, in BtreeBlockHeader header, int nrItems, int level)
    {
        int total = 0;
        int lowestValue = BtreeBlockBuilder.ValueEnd(level);
        foreach (ref readonly var item in Disk.Slice<BtreeItem>(block, BtreeBlock.OffsetOf(0), nrItems))
        {
            total += 56 + ((item.ValLen + 7) & ~7);
            if (item.ValLen > 0)
                lowestValue = Math.Min(lowestValue, item.ValOff);
        }

        if (header.TotalItemBytes != total)
            Report("I30", $"total_item_bytes is {header.TotalItemBytes.Value}, the items sum up to {total}.");
        int freeEnd = BtreeBlock.OffsetOf(nrItems) + header.MidFreeLen;
        if (freeEnd > lowestValue)
        {
            Report(
                "I31",
                $"mid_free_len is {header.MidFreeLen.Value}: free space ends at {freeEnd}, the lowest value starts at "
                + $"{lowestValue}.");
        }
    }

    // Marks items that the leaf hash does not find. Returns false if there are any.
    private bool CheckHash(ReadOnlySpan<byte> block, ReadOnlySpan<ushort> order, bool isReported, bool hasKeyPad)
    {
        var buckets = Disk.Slice<Le16>(
            block, BtreeBlockHeader.LeafHashOffset, BtreeBlockHeader.LeafHashBuckets);
        int used = 0;
        foreach (int offset in buckets)
        {
            if (offset == 0)
                continue;
            used++;
            if (BtreeShape.IsNode(BtreeBlock.ToNode(offset), order.Length))
                continue;
            if (isReported)
                Report("I33", $"A bucket of the leaf hash holds {offset}, which is not the offset of an item.");
            return true;
        }

        if (used != order.Length)
        {
            if (isReported)
                Report("I33", $"The leaf hash holds {used} items, the leaf {order.Length}.");
            return true;
        }

        bool isValid = true;
        var view = new BtreeBlock(block);
        foreach (ushort offset in order)
        {
            // The hash includes the key's padding, and bad padding is reported as I26.
            ref readonly var key = ref KeyAt(block, offset);
            if (view.FindInLeaf(key) == offset || (hasKeyPad && !key.HasZeroPad))
                continue;
            if (isValid && isReported)
            {
                Report(
                    "I33",
                    $"Item {key} is not found through the leaf hash: its key or the hash is wrong.");
            }

            _isUnusable[IndexOfOffset(offset)] = true;
            isValid = false;
        }

        return isValid;
    }

    private int KeepUsable(Span<ushort> order, ref bool isComplete)
    {
        int kept = 0;
        foreach (ushort offset in order)
        {
            if (!_isUnusable[IndexOfOffset(offset)])
                order[kept++] = offset;
        }

        isComplete &= kept == order.Length;
        return kept;
    }

    private static int DropEqualKeys(ReadOnlySpan<byte> block, Span<ushort> order, ref bool isComplete)
    {
        int kept = 0;
        foreach (ushort offset in order)
        {
            if (kept == 0 || KeyAt(block, order[kept - 1]) < KeyAt(block, offset))
                order[kept++] = offset;
        }

        isComplete &= kept == order.Length;
        return kept;
    }

    private static bool IsZero(Pad3 pad) => pad[0] == 0 && pad[1] == 0 && pad[2] == 0;

    private void Report(string invariant, string what, FindingSeverity severity = FindingSeverity.Error) =>
        _findings.Report(
            invariant, _structure, string.Create(CultureInfo.InvariantCulture, $"block {_blkno}"), what, severity);

    private readonly record struct LinkFault(bool IsFound, int Node, int Parent);
}
