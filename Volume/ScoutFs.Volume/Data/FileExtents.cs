using System;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>An extent of a file: consecutive 4 KiB blocks in the same state.</summary>
/// <param name="Start">First logical block.</param>
/// <param name="Count">Blocks, at least 1.</param>
/// <param name="Blkno">First block on the data device; 0 if unallocated.</param>
/// <param name="Flags">Bits of <see cref="DataExtentItem"/>.</param>
public readonly record struct DataExtent(ulong Start, ulong Count, ulong Blkno, byte Flags)
{
    /// <summary>Highest possible logical block, given 64-bit byte offsets (format §10.6).</summary>
    public const ulong MaxBlock = (1UL << 52) - 1;

    /// <summary>The block after the extent.</summary>
    public ulong End => Start + Count;

    /// <summary>The data is only in the archive.</summary>
    public bool IsOffline => (Flags & DataExtentItem.FlagOffline) != 0;

    /// <summary>Allocated, but reads as zeros.</summary>
    public bool IsUnwritten => (Flags & DataExtentItem.FlagUnwritten) != 0;

    /// <summary>The data is on the device.</summary>
    public bool IsOnline => Blkno != 0 && Flags == 0;

    /// <summary>Checks an extent against the format and the device.</summary>
    /// <param name="dataBlocks">Blocks of the data device.</param>
    public bool IsValid(ulong dataBlocks)
    {
        // A written extent has a blkno. An offline extent either has none or is also unwritten (preallocated).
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

    /// <summary>Whether the given extent continues this one in the same state, so that the two can be merged.</summary>
    public bool IsFollowedBy(in DataExtent next) => next.Start == End && next.Flags == Flags
        && (Blkno == 0 ? next.Blkno == 0 : next.Blkno == Blkno + Count);
}

/// <summary>Looks up, splits and merges the extent items of a file.</summary>
/// <remarks>
/// Called from attempts, with the mount-wide lock held. <see cref="Touch"/> loads the surrounding items before the
/// transaction is held, so that <see cref="Set"/> cannot fail. The inode's block counts are updated with the items; the
/// caller stores the inode.
/// </remarks>
public static class FileExtents
{
    /// <summary>Finds the extent that contains a block, or the next one after it. Returns false to retry.</summary>
    /// <remarks>An invalid extent fails the operation with Corrupt. Otherwise extent walks might not terminate, and
    /// blocks of other files could be read or freed.</remarks>
    public static bool Next(
        OperationContext context, in InodeHandle inode, ulong block, out bool isFound, out DataExtent extent) =>
        NextFrom(context, inode, Keys.DataExtent(inode.Ino, block, 0), out isFound, out extent);

    /// <summary>Finds the end of a batch of extents that starts at a block. Returns false to retry.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="start">First block.</param>
    /// <param name="maxExtents">Maximum number of extents.</param>
    /// <param name="end">The block after the last extent; the start block if there is none.</param>
    /// <param name="hasMore">False if fewer extents than the maximum were found.</param>
    public static bool FindEnd(
        OperationContext context, in InodeHandle inode, ulong start, int maxExtents, out ulong end, out bool hasMore)
    {
        end = start;
        hasMore = true;
        for (int i = 0; i < maxExtents && hasMore; i++)
        {
            if (!Next(context, inode, end, out hasMore, out var extent)
                || (i > 0 && hasMore && !CheckNoOverlap(context, extent, end)))
            {
                return false;
            }

            if (hasMore)
                end = extent.End;
        }

        return true;
    }

    /// <summary>Loads every extent from the block before a range to the block after it into the item cache.</summary>
    /// <remarks>The walk skips no key and goes one extent further. Later searches pass over the keys of removed or
    /// merged extents and must not reach an uncached range after them.</remarks>
    public static bool Touch(OperationContext context, in InodeHandle inode, ulong start, ulong end)
    {
        var from = Keys.DataExtent(inode.Ino, start == 0 ? 0 : start - 1, 0);
        DataExtent before = default;
        while (NextFrom(context, inode, from, out bool isFound, out var extent))
        {
            if (!isFound || before.Start > end)
                return true;
            if (!CheckNoOverlap(context, extent, before.End))
                return false;
            before = extent;
            from = KeyOf(inode, extent).Next();
        }

        return false;
    }

    /// <summary>
    /// Sets the state of a range that is within one extent or one hole. A blkno of 0 without flags makes a hole.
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

    /// <summary>Frees the blocks of a range whose extents are cached, optionally keeping unwritten ones.</summary>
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

    /// <summary>Removes an existing extent and frees its blocks.</summary>
    public static void Free(
        OperationContext context, ref InodeHandle inode, in DataExtent extent, DataBuffers buffers)
    {
        Set(context, ref inode, new DataExtent(extent.Start, extent.Count, 0, 0));
        if (extent.Blkno == 0)
            return;
        var blocks = new FreeExtent(extent.Blkno, extent.Count);

        // Discard buffered data only for blocks allocated in this transaction. A crash before the next commit restores
        // older blocks under a version that may have been claimed, so their latest data must be written.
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

    // Overlapping extents are corruption: one of them maps blocks that the file does not own.
    private static bool CheckNoOverlap(OperationContext context, in DataExtent extent, ulong end)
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

    // Mapped and written blocks count as online. Other blocks count as offline if they have the offline flag.
    private static void Count(OperationContext context, ref InodeItem item, in DataExtent extent, bool isAdded)
    {
        if (extent.Blkno != 0 && !extent.IsUnwritten)
            item.OnlineBlocks = Sum(context, item.OnlineBlocks, extent.Count, isAdded);
        else if (extent.IsOffline)
            item.OfflineBlocks = Sum(context, item.OfflineBlocks, extent.Count, isAdded);
    }

    // A corrupt block count must not prevent removal, so clamp it at zero.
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
