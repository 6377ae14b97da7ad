using System;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>An extent of a file: consecutive blocks of 4 KiB in one state (engine §8.1).</summary>
/// <param name="Start">First logical block.</param>
/// <param name="Count">Blocks, at least 1.</param>
/// <param name="Blkno">First block on the data device, 0: none.</param>
/// <param name="Flags">Bits of <see cref="DataExtentItem"/>.</param>
public readonly record struct DataExtent(ulong Start, ulong Count, ulong Blkno, byte Flags)
{
    /// <summary>Last block of a file that can exist: byte offsets have 64 bits (format §10.6).</summary>
    public const ulong MaxBlock = (1UL << 52) - 1;

    /// <summary>Block behind the last.</summary>
    public ulong End => Start + Count;

    /// <summary>Contents are archived elsewhere.</summary>
    public bool IsOffline => (Flags & DataExtentItem.FlagOffline) != 0;

    /// <summary>Allocated, but reads as zeros.</summary>
    public bool IsUnwritten => (Flags & DataExtentItem.FlagUnwritten) != 0;

    /// <summary>Contents are on the device.</summary>
    public bool IsOnline => Blkno != 0 && Flags == 0;

    /// <summary>Checks an extent against the format and the device.</summary>
    /// <param name="dataBlocks">Blocks of the data device.</param>
    public bool IsValid(ulong dataBlocks)
    {
        // A written extent has a place, an offline one has either no place or is preallocated as well.
        bool isKind = Blkno == 0
            ? Flags == DataExtentItem.FlagOffline
            : Flags is 0 or DataExtentItem.FlagUnwritten
                or (DataExtentItem.FlagOffline | DataExtentItem.FlagUnwritten);
        bool isPlace = Blkno == 0
            || (Blkno >= FormatConstants.FirstDataBlkno && Blkno < dataBlocks && Count <= dataBlocks - Blkno);
        return isKind && isPlace && Count >= 1 && Start <= MaxBlock && Count <= MaxBlock + 1 - Start;
    }

    /// <summary>The part between two logical blocks.</summary>
    public DataExtent Slice(ulong from, ulong end)
    {
        Invariant.Require(from >= Start && end <= End && from < end);
        return new DataExtent(from, end - from, Blkno == 0 ? 0 : Blkno + (from - Start), Flags);
    }

    /// <summary>True when the other goes on where this one ends, in the same state.</summary>
    public bool IsFollowedBy(in DataExtent next) => next.Start == End && next.Flags == Flags
        && (Blkno == 0 ? next.Blkno == 0 : next.Blkno == Blkno + Count);
}

/// <summary>Extent items of a file, and the algebra of their changes (engine §8.2).</summary>
/// <remarks>
/// Called by attempts, with the gate held. <see cref="Touch"/> makes the neighbourhood known before the hold; then
/// <see cref="Set"/> cannot fail. Counts of the inode change with the items; the caller stores it.
/// </remarks>
public static class FileExtents
{
    /// <summary>Finds the extent that contains a block, or the next behind it. False: attempt again.</summary>
    /// <remarks>A damaged one ends the operation with Corrupt: walks over extents would not end, and blocks of others
    /// would be read or freed.</remarks>
    public static bool Next(
        OperationContext context, in InodeHandle inode, ulong block, out bool isFound, out DataExtent extent) =>
        NextFrom(context, inode, Keys.DataExtent(inode.Ino, block, 0), out isFound, out extent);

    /// <summary>Finds where some extents from a block on end. False: attempt again.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="start">First block.</param>
    /// <param name="most">How many extents.</param>
    /// <param name="end">Block behind the last of them; the first block when there is none.</param>
    /// <param name="hasMore">False: there are fewer.</param>
    public static bool FindEnd(
        OperationContext context, in InodeHandle inode, ulong start, int most, out ulong end, out bool hasMore)
    {
        end = start;
        hasMore = true;
        for (int i = 0; i < most && hasMore; i++)
        {
            if (!Next(context, inode, end, out hasMore, out var extent)
                || (i > 0 && hasMore && !IsBehind(context, extent, end)))
            {
                return false;
            }

            if (hasMore)
                end = extent.End;
        }

        return true;
    }

    /// <summary>Makes every extent from the block before a range to the one behind it known.</summary>
    /// <remarks>No key between them is left out, and the walk goes one extent further: later searches pass the keys of
    /// extents that were removed or joined, and must find nothing unknown behind them.</remarks>
    public static bool Touch(OperationContext context, in InodeHandle inode, ulong start, ulong end)
    {
        var from = Keys.DataExtent(inode.Ino, start == 0 ? 0 : start - 1, 0);
        DataExtent before = default;
        while (NextFrom(context, inode, from, out bool isFound, out var extent))
        {
            if (!isFound || before.Start > end)
                return true;
            if (!IsBehind(context, extent, before.End))
                return false;
            before = extent;
            from = KeyOf(inode, extent).Next();
        }

        return false;
    }

    /// <summary>
    /// Puts a range, which lies in one extent or in a hole, into a state; blkno 0 without flags makes a hole.
    /// </summary>
    public static void Set(OperationContext context, ref InodeHandle inode, in DataExtent to)
    {
        var merged = to;
        bool isHole = to.Blkno == 0 && to.Flags == 0;
        var found = Known(context, inode, to.Start == 0 ? 0 : to.Start - 1);
        if (found is { } left && left.End == to.Start)
        {
            if (!isHole && left.IsFollowedBy(merged))
            {
                RemoveItem(context, inode, left);
                merged = left with { Count = left.Count + merged.Count };
            }

            found = Known(context, inode, to.Start);
        }

        if (found is { } present && present.Start < to.End)
        {
            Invariant.Require(present.Start <= to.Start && present.End >= to.End);
            RemoveItem(context, inode, present);
            Count(context, ref inode.Item, present.Slice(to.Start, to.End), isAdded: false);
            if (present.End > to.End)
            {
                PutItem(context, inode, present.Slice(to.End, present.End));
            }

            if (present.Start < to.Start)
                PutItem(context, inode, present.Slice(present.Start, to.Start));
            found = Known(context, inode, to.End);
        }

        if (isHole)
            return;
        if (found is { } right && merged.IsFollowedBy(right))
        {
            RemoveItem(context, inode, right);
            merged = merged with { Count = merged.Count + right.Count };
        }

        Count(context, ref inode.Item, to, isAdded: true);
        PutItem(context, inode, merged);
    }

    /// <summary>Frees the blocks of a range whose extents are known: all, or all but unwritten ones.</summary>
    public static void FreeRange(
        OperationContext context,
        ref InodeHandle inode,
        ulong start,
        ulong end,
        DataBuffers buffers,
        bool keepsUnwritten = false)
    {
        while (start < end)
        {
            bool isKnown = Next(context, inode, start, out bool isFound, out var extent);
            Invariant.Require(isKnown);
            if (!isFound || extent.Start >= end)
                return;
            var part = extent.Slice(Math.Max(start, extent.Start), Math.Min(end, extent.End));
            start = part.End;
            if (!keepsUnwritten || !part.IsUnwritten || part.IsOffline)
                Free(context, ref inode, part, buffers);
        }
    }

    /// <summary>Frees the blocks of an extent that was found, and removes it.</summary>
    public static void Free(
        OperationContext context, ref InodeHandle inode, in DataExtent extent, DataBuffers buffers)
    {
        Set(context, ref inode, new DataExtent(extent.Start, extent.Count, 0, 0));
        if (extent.Blkno == 0)
            return;
        var blocks = new FreeExtent(extent.Blkno, extent.Count);

        // A crash before the next commit brings other blocks back, whose version somebody may have learnt: the last
        // contents must get there.
        if (context.Transaction.DataSpace.IsNew(blocks))
            buffers.Discard(extent.Blkno, extent.Count);
        context.Transaction.FreeData(blocks);
    }

    private static bool NextFrom(
        OperationContext context, in InodeHandle inode, scoped in ItemKey from, out bool isFound, out DataExtent extent)
    {
        extent = default;
        var last = Keys.DataExtent(inode.Ino, ulong.MaxValue, ulong.MaxValue);
        if (!context.Next(inode.Lock, from, last, out isFound, out var key, out var value))
            return false;
        if (isFound && !TryParse(key, value, context.DataBlocks, out extent))
        {
            context.Fail(FsError.Corrupt);
            return false;
        }

        return true;
    }

    private static DataExtent? Known(OperationContext context, in InodeHandle inode, ulong block)
    {
        bool isKnown = Next(context, inode, block, out bool isFound, out var extent);
        Invariant.Require(isKnown);
        return isFound ? extent : null;
    }

    private static bool TryParse(in ItemKey key, ReadOnlySpan<byte> value, ulong dataBlocks, out DataExtent extent)
    {
        extent = default;
        if (value.Length != Disk.SizeOf<DataExtentItem>())
            return false;
        ref readonly var item = ref Disk.Ref<DataExtentItem>(value);
        extent = new DataExtent(key.Second.Value - key.Third.Value + 1, key.Third, item.Blkno, item.Flags);
        return extent.IsValid(dataBlocks);
    }

    // Extents that overlap are damaged: one of them leads to blocks of somebody else.
    private static bool IsBehind(OperationContext context, in DataExtent extent, ulong end)
    {
        if (extent.Start >= end)
            return true;
        context.Fail(FsError.Corrupt);
        return false;
    }

    private static ItemKey KeyOf(in InodeHandle inode, in DataExtent extent) =>
        Keys.DataExtent(inode.Ino, extent.End - 1, extent.Count);

    private static void RemoveItem(OperationContext context, in InodeHandle inode, in DataExtent extent) =>
        context.Items.Remove(KeyOf(inode, extent), context.ItemSeq(inode.Lock));

    private static void PutItem(OperationContext context, in InodeHandle inode, in DataExtent extent)
    {
        var item = new DataExtentItem { Blkno = extent.Blkno, Flags = extent.Flags };
        context.Items.Put(KeyOf(inode, extent), context.ItemSeq(inode.Lock), Disk.Bytes(in item));
    }

    // Online: mapped and written. Else offline when flagged so (engine §8.2).
    private static void Count(OperationContext context, ref InodeItem item, in DataExtent extent, bool isAdded)
    {
        if (extent.Blkno != 0 && !extent.IsUnwritten)
            item.OnlineBlocks = Sum(context, item.OnlineBlocks, extent.Count, isAdded);
        else if (extent.IsOffline)
            item.OfflineBlocks = Sum(context, item.OfflineBlocks, extent.Count, isAdded);
    }

    // A damaged count is no reason to refuse to remove anything (engine §11.7).
    private static ulong Sum(OperationContext context, ulong blocks, ulong count, bool isAdded)
    {
        if (isAdded)
            return blocks + count;
        if (blocks >= count)
            return blocks - count;
        context.Counters.AddGated(Counter.CorruptInodeBlockCounts);
        return 0;
    }
}
