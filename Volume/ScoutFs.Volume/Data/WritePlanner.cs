using System;
using System.Collections.Generic;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Chooses the blocks for a write. A file gets only those that it writes, unless the policy asks for whole
/// regions within its size. Space for its growth is set aside in memory, so nothing ever has to be returned.</summary>
internal static class WritePlanner
{
    // A growing file is expected to reach the next size class of free extents, but beyond 512 KiB only to double and
    // to get a few more writes. Higher guesses would split the extents that large files need.
    private const ulong GrowthFactor = 7;
    private const ulong MaxFastGrowthBlocks = 128;
    private const ulong ExpectedWrites = 7;

    // 12 MiB. No guess gives a smaller file a large extent while there are gaps for it.
    private const ulong LargeFileBlocks = 3072;

    // Below 128 KiB, a window only doubles a file, because most such files end soon.
    private const ulong SmallFileBlocks = 32;

    // Other writers may take what a search has found.
    private const int MaxSearches = 4;

    /// <summary>Reserves free blocks for all holes and offline blocks of a range. Returns false, and reserves nothing,
    /// if the operation must wait for <see cref="DataSpace"/> or for the extents of the region.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode, with the extents around the range.</param>
    /// <param name="range">The first block, and the one after the last.</param>
    /// <param name="policy">The mount's policy.</param>
    /// <param name="searchCount">How often the operation has waited for a better extent.</param>
    /// <param name="plan">An empty list, which receives the extents to add.</param>
    public static bool TryPlan(
        OperationContext context,
        in InodeHandle inode,
        (ulong First, ulong End) range,
        AllocationPolicy policy,
        ref int searchCount,
        List<DataExtent> plan)
    {
        var (space, region) = (context.Transaction.DataSpace, range);
        if (!policy.IsContiguousOnly && !FindRegion(context, inode, policy.PreallocBlocks, ref region))
            return false;
        if (TryReserve(context, inode, region, policy, ref searchCount, plan)
            || (region != range && space.Missing == space
                && TryReserve(context, inode, range, policy, ref searchCount, plan)))
        {
            return true;
        }

        context.Need(space.Missing, releasesLocks: false);
        return false;
    }

    /// <summary>Gives up a file's window if a write looks like the last one of a copy. Not every front end sees the
    /// close, and the windows of closed files would hold the best extents of a full volume.</summary>
    public static void OnWritten(OperationContext context, ulong ino, ulong offset, ulong endOffset, ulong oldSize)
    {
        // The kernel cuts a full write short by less than a block if the caller's buffer is unaligned.
        if (endOffset >= oldSize && endOffset % FormatConstants.SmallBlockBytes != 0
            && FileIoContext.BlocksOf(endOffset) % SmallFileBlocks != 0
            && offset % (SmallFileBlocks * FormatConstants.SmallBlockBytes) == 0)
            context.Transaction.DataSpace.Windows.Release(ino);
    }

    /// <summary>Takes blocks for a request, unless a refill should come first.</summary>
    public static bool TryTake(
        OperationContext context, in InodeItem item, in BlockRequest request, ref int searchCount, out FreeExtent taken)
    {
        taken = default;
        var space = context.Transaction.DataSpace;
        if (searchCount >= MaxSearches || !space.ShouldWait(request))
            return space.TryTake(request, item, out taken);
        searchCount++;
        return false;
    }

    private static bool TryReserve(
        OperationContext context,
        in InodeHandle inode,
        (ulong First, ulong End) range,
        AllocationPolicy policy,
        ref int searchCount,
        List<DataExtent> plan)
    {
        var (block, end) = range;
        var next = NextOf(context, inode, block == 0 ? 0 : block - 1);
        ulong goal = next.Start < block && next.Blkno != 0 ? next.Blkno + next.Count : 0;
        while (block < end)
        {
            if (next.End <= block)
                next = NextOf(context, inode, block);
            bool isInside = next.Start <= block;
            if (isInside && next.Blkno != 0)
            {
                (block, goal) = (next.End, next.Blkno + next.Count);
                continue;
            }

            ulong stop = isInside ? next.End : next.Start;
            var (expected, ahead) = Predict(inode.Item, block, end - range.First, isInside, goal != 0, policy);
            var request = new BlockRequest(inode.Ino, block, Math.Min(stop, end) - block)
            {
                Goal = goal,
                Expected = Math.Min(expected, stop - block),
                Ahead = Math.Min(ahead, stop - block),
            };
            if (!TryTake(context, inode.Item, request, ref searchCount, out var taken))
            {
                FileIoContext.Return(context, inode, plan);
                return false;
            }

            byte flags = (byte)(DataExtentItem.FlagUnwritten | (isInside ? DataExtentItem.FlagOffline : 0));
            plan.Add(new DataExtent(block, taken.Count, taken.Start, flags));
            (block, goal) = (block + taken.Count, taken.End);
        }

        return true;
    }

    private static (ulong Expected, ulong Ahead) Predict(
        in InodeItem item, ulong block, ulong count, bool isOffline, bool isSequential, AllocationPolicy policy)
    {
        // A recall knows the size, and so does a copy that has set it first.
        ulong size = FileIoContext.BlocksOf(item.Size);
        ulong online = item.OnlineBlocks;
        if (size > block && (isOffline || block == online))
            return (size - block, size - block);

        // Programs copy in multiples of 128 KiB, so such a first write is seldom the last.
        if (!isSequential && (block > 0 || count % SmallFileBlocks != 0))
            return default;
        ulong growth = GrowthFactor * Math.Min(online, DataSpace.RefillBlocks);
        ulong expected = Math.Max(Math.Min(growth, MaxFastGrowthBlocks), online + (ExpectedWrites * count));
        return (
            online < LargeFileBlocks ? Math.Min(expected, ExtentAllocator.LargeBlocks - 1) : expected,
            Math.Min(online < SmallFileBlocks ? online : growth, policy.PreallocBlocks));
    }

    // Widens a range within a hole to its aligned region, but to no more blocks than the file has online.
    private static bool FindRegion(
        OperationContext context, in InodeHandle inode, ulong regionBlocks, ref (ulong First, ulong End) range)
    {
        var (first, end) = range;
        ulong region = first - (first % regionBlocks);
        ulong limit = Math.Min(NextOf(context, inode, first).Start, FileIoContext.BlocksOf(inode.Item.Size));
        if (limit < end)
            return true;
        if (region < first && !FileExtents.Touch(context, inode, region, first))
            return false;
        ulong start = NextOf(context, inode, region).Start < first ? first : region;
        ulong count = Math.Max(1, Math.Min(Math.Min(region + regionBlocks, limit) - start, inode.Item.OnlineBlocks));
        if (start + count <= first)
            start = first + 1 - count;
        range = (start, Math.Max(end, start + count));
        return true;
    }

    // The cached extent at or after a block, or an empty one beyond all blocks.
    private static DataExtent NextOf(OperationContext context, in InodeHandle inode, ulong block)
    {
        bool isKnown = FileExtents.Next(context, inode, block, out bool isFound, out var extent);
        Invariant.Require(isKnown);
        return isFound ? extent : new DataExtent(ulong.MaxValue, 0, 0, 0);
    }
}
