using System;
using System.Numerics;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Allocation;

/// <summary>
/// Modifies free extent trees. Each extent is stored as two items, indexed by location and by size (format §8.1).
/// </summary>
/// <remarks>
/// One instance serves any number of trees in one transaction. Each operation consists of several btree changes and
/// first checks that the worst case fits. A read error in the middle leaves the tree half modified, so the caller must
/// abort the transaction, as it must after any failed read of a structure that it owns (format §19).
/// </remarks>
public sealed class ExtentAllocator : IDisposable
{
    /// <summary>16 MiB of file data. Shorter free extents are gaps, which would slow large files down.</summary>
    public const ulong LargeBlocks = 4096;

    // A shorter file is split over gaps before it gets a large extent, if each has 128 KiB and a share of it.
    private const ulong MinPartBlocks = 32;
    private const ulong UsualParts = 4;
    private const ulong MaxParts = 16;

    // Two items each for the extent itself and for its two neighbors.
    private const int ChangesPerExtent = 6;

    // The size class of LargeBlocks.
    private const ulong MinEarlyOrder = 4;

    // The extents of a size class that one search compares.
    private const int MaxCompared = 256;

    private readonly Counters _counters;
    private readonly BtreeWriter _trees;
    private readonly BtreeCursor _cursor;
    private readonly IBlockAllocator _allocator;
    private readonly BlockWriter _writer;

    /// <summary>Creates an allocator over a transaction's writer.</summary>
    public ExtentAllocator(BlockCache cache, BlockWriter writer, IBlockAllocator allocator)
    {
        _counters = cache.Counters;
        _trees = new BtreeWriter(cache, writer, allocator);
        _cursor = new BtreeCursor(cache, writer);
        _allocator = allocator;
        _writer = writer;
    }

    /// <summary>Describes the corruption after an error.</summary>
    public Corruption Fault { get; private set; }

    /// <summary>The maximum number of metadata blocks that one operation on the tree can allocate or free.</summary>
    public static int WorstBlocks(in AllocRoot root) => ((2 * root.Root.Height) + 4) * ChangesPerExtent;

    /// <summary>Rates an extent's length for a need; lower is better. Gaps that are long enough for a part of it come
    /// first, for a small need by size class. Large extents follow, and then the rest.</summary>
    public static int RankOf(ulong count, ulong need) =>
        count >= LargeBlocks ? (int)MinEarlyOrder
        : count < MinPartOf(need, MaxParts) ? BitOperations.LeadingZeroCount(count)
        : count < MinPartOf(need) ? (int)MinEarlyOrder - 1
        : need < MinPartBlocks ? (int)Keys.FreeOrder(count)
        : 0;

    /// <summary>Whether an extent suits a need better than another. Within a rank, the longest is best if they are too
    /// short. Otherwise the first is, so that deletions leave large extents at the end of the device.</summary>
    public static bool FitsBetter(in FreeExtent extent, in FreeExtent other, ulong need) =>
        RankOf(extent.Count, need) - RankOf(other.Count, need) is not 0 and var order ? order < 0
        : Math.Min(extent.Count, other.Count) < MinPartOf(need) ? extent.Count > other.Count
        : extent.Start < other.Start;

    /// <summary>Adds a free extent and merges it with its neighbors.</summary>
    /// <returns>
    /// None and the new root; Corrupt (including when the extent overlaps a free one); NoSpace; or a read error.
    /// </returns>
    public async ValueTask<(FsError Error, AllocRoot Root)> InsertAsync(
        AllocRoot root, FreeExtent extent, CancellationToken cancellationToken)
    {
        Invariant.Require(extent.Count > 0 && extent.Start > 0);
        if (!HasSpace(root))
            return (FsError.NoSpace, root);

        // Find the first extent that ends at or after Start - 1: the left neighbor or the next extent to the right.
        var (error, near) = await FindAsync(root, extent.Start - 1, cancellationToken);
        var left = default(FreeExtent);
        if (error == FsError.None && near.Count > 0 && near.End == extent.Start)
        {
            left = near;
            (error, near) = await FindAsync(root, extent.Start, cancellationToken);
        }

        if (error != FsError.None)
            return (error, root);
        if (near.Count > 0 && near.Start < extent.End)
        {
            Fault = new Corruption(CorruptionSite.FreeExtentOverlap, extent.Start, extent.End, near.Start);
            return (FsError.Corrupt, root);
        }

        var right = near.Count > 0 && near.Start == extent.End ? near : default;

        // Insert before removing. A tree that became empty in between would free its block and allocate another.
        var merged = new FreeExtent(extent.Start - left.Count, left.Count + extent.Count + right.Count);
        (error, root) = await InsertItemsAsync(root, merged, cancellationToken);
        if (error == FsError.None && left.Count > 0)
            (error, root) = await RemoveItemsAsync(root, left, cancellationToken);
        if (error == FsError.None && right.Count > 0)
            (error, root) = await RemoveItemsAsync(root, right, cancellationToken);
        return (error, root);
    }

    /// <summary>
    /// Takes up to <paramref name="want"/> blocks from the front of an extent of the largest size class.
    /// </summary>
    /// <returns>None with the extent (Count 0 when the tree is empty) and the new root; NoSpace; or a read
    /// error.</returns>
    public async ValueTask<(FsError Error, AllocRoot Root, FreeExtent Taken)> TakeAsync(
        AllocRoot root, ulong want, CancellationToken cancellationToken)
    {
        Invariant.Require(want > 0);
        if (!HasSpace(root))
            return (FsError.NoSpace, root, default);
        var (error, largest) = await FindOfSizeAsync(root, ulong.MaxValue, cancellationToken);
        if (error == FsError.None && largest.Count == 0)
            error = CheckEmpty(root);
        return error == FsError.None && largest.Count > 0
            ? await TakeFrontAsync(root, largest, want, cancellationToken)
            : (error, root, default);
    }

    /// <summary>
    /// Takes up to <paramref name="want"/> blocks from the front of the extent with the lowest address, so that freed
    /// blocks are reused before untouched ones. Small extents are used only when there are no larger ones.
    /// </summary>
    /// <returns>As <see cref="TakeAsync"/>.</returns>
    public async ValueTask<(FsError Error, AllocRoot Root, FreeExtent Taken)> TakeEarlyAsync(
        AllocRoot root, ulong want, CancellationToken cancellationToken)
    {
        Invariant.Require(want > 0);
        if (!HasSpace(root))
            return (FsError.NoSpace, root, default);
        var first = default(FreeExtent);
        for (ulong order = ulong.MaxValue; order > MinEarlyOrder;)
        {
            // Within a size class, extents are sorted by address.
            var (error, found) = await FindOfSizeAsync(root, order - 1, cancellationToken);
            if (error != FsError.None)
                return (error, root, default);
            order = Keys.FreeOrder(found.Count);
            if (first.Count == 0 || (order >= MinEarlyOrder && found.Start < first.Start))
                first = found;
        }

        // The size class below the large extents is too wide for any of its gaps to do.
        if (Keys.FreeOrder(first.Count) == MinEarlyOrder - 1)
        {
            (var error, first) = await FindFitAsync(root, LargeBlocks, cancellationToken);
            if (error != FsError.None)
                return (error, root, default);
        }

        return first.Count > 0
            ? await TakeFrontAsync(root, first, want, cancellationToken)
            : (CheckEmpty(root), root, default);
    }

    /// <summary>Takes up to <paramref name="want"/> blocks from the first free extent of the device.</summary>
    /// <returns>As <see cref="TakeAsync"/>.</returns>
    public async ValueTask<(FsError Error, AllocRoot Root, FreeExtent Taken)> TakeFirstAsync(
        AllocRoot root, ulong want, CancellationToken cancellationToken)
    {
        (var error, root, var taken) = await TakeWithinAsync(root, 1, ulong.MaxValue, want, cancellationToken);
        return (error == FsError.None && taken.Count == 0 ? CheckEmpty(root) : error, root, taken);
    }

    /// <summary>Takes up to <paramref name="want"/> blocks from the first free extent inside a range.</summary>
    /// <param name="root">Root of the tree.</param>
    /// <param name="start">First block of the range.</param>
    /// <param name="end">First block after the range.</param>
    /// <param name="want">The maximum number of blocks; at least 1.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>None with the extent (Count 0 when the range has no free block) and the new root; NoSpace; or a read
    /// error.</returns>
    public async ValueTask<(FsError Error, AllocRoot Root, FreeExtent Taken)> TakeWithinAsync(
        AllocRoot root, ulong start, ulong end, ulong want, CancellationToken cancellationToken)
    {
        Invariant.Require(want > 0);
        if (!HasSpace(root))
            return (FsError.NoSpace, root, default);
        var (error, found) = await FindAsync(root, start, cancellationToken);
        if (error != FsError.None || found.Count == 0 || found.Start >= end)
            return (error, root, default);
        ulong from = Math.Max(start, found.Start);
        var taken = new FreeExtent(from, Math.Min(want, Math.Min(end, found.End) - from));
        if (found.Start < taken.Start)
        {
            (error, root) = await InsertItemsAsync(
                root, new FreeExtent(found.Start, taken.Start - found.Start), cancellationToken);
        }

        if (error == FsError.None && taken.End < found.End)
        {
            (error, root) = await InsertItemsAsync(
                root, new FreeExtent(taken.End, found.End - taken.End), cancellationToken);
        }

        if (error == FsError.None)
            (error, root) = await RemoveItemsAsync(root, found, cancellationToken);
        return (error, root, taken);
    }

    /// <summary>Finds the extent that <see cref="FitsBetter"/> prefers, among the first of each size class; Count 0
    /// when the tree is empty.</summary>
    public async ValueTask<(FsError Error, FreeExtent Extent)> FindFitAsync(
        AllocRoot root, ulong need, CancellationToken cancellationToken)
    {
        var best = default(FreeExtent);
        ulong part = MinPartOf(need);
        for (ulong order = ulong.MaxValue; order > Keys.FreeOrder(MinPartOf(need, MaxParts));)
        {
            var (error, first) = await FindOfSizeAsync(root, order - 1, cancellationToken);
            if (error != FsError.None || first.Count == 0)
                return (error, best);
            order = Keys.FreeOrder(first.Count);
            var status = await _cursor.SeekAsync(Keys.FreeBySize(first.End - 1, first.Count), cancellationToken);

            // Within a size class, extents are sorted by address.
            for (int left = MaxCompared; status == BtreeStatus.Found;)
            {
                var extent = FreeExtent.FromSizeKey(_cursor.Key);
                best = extent.IsSound && FitsBetter(extent, best, need) ? extent : best;
                if (--left == 0 || extent.Count >= part || Keys.FreeOrder(extent.Count) != order)
                    break;
                status = await _cursor.MoveNextAsync(cancellationToken);
            }

            _cursor.Release();
            if (status == BtreeStatus.Corrupt)
                return (FailFrom(_cursor), default);
        }

        return (FsError.None, best);
    }

    /// <summary>Takes up to <paramref name="want"/> blocks from an extent that a search has just returned.</summary>
    /// <returns>As <see cref="TakeAsync"/>.</returns>
    public ValueTask<(FsError Error, AllocRoot Root, FreeExtent Taken)> TakeFoundAsync(
        AllocRoot root, FreeExtent extent, ulong want, CancellationToken cancellationToken) => HasSpace(root)
        ? TakeFrontAsync(root, extent, want, cancellationToken)
        : new((FsError.NoSpace, root, default));

    /// <summary>Finds the first extent of the largest size class up to one; Count 0 when there is none.</summary>
    public async ValueTask<(FsError Error, FreeExtent Extent)> FindOfSizeAsync(
        AllocRoot root, ulong maxOrder, CancellationToken cancellationToken)
    {
        _cursor.SetRoot(root.Root);
        var status = await _cursor.SeekAsync(
            new ItemKey(KeyZone.FreeBySize, ulong.MaxValue - maxOrder, 0), cancellationToken);
        var key = status == BtreeStatus.Found ? _cursor.Key : default;
        _cursor.Release();
        if (status != BtreeStatus.Found)
            return (status == BtreeStatus.Corrupt ? FailFrom(_cursor) : FsError.None, default);

        // The key stores the size class separately from the length. If they disagreed, a search for smaller extents
        // would return this one forever.
        var extent = FreeExtent.FromSizeKey(key);
        return extent.IsSound && key == Keys.FreeBySize(extent.End - 1, extent.Count)
            ? (FsError.None, extent)
            : (FailAt(extent), default);
    }

    /// <summary>Finds the first free extent that ends at or after a block; Count 0 when there is none.</summary>
    public ValueTask<(FsError Error, FreeExtent Extent)> NextAsync(
        AllocRoot root, ulong blkno, CancellationToken cancellationToken) => FindAsync(root, blkno, cancellationToken);

    /// <inheritdoc/>
    public void Dispose()
    {
        _cursor.Dispose();
        _trees.Dispose();
    }

    private static ulong MinPartOf(ulong need, ulong parts = UsualParts) =>
        need >= LargeBlocks ? need : Math.Min(need, Math.Max(MinPartBlocks, need / parts));

    private bool HasSpace(in AllocRoot root)
    {
        int worst = WorstBlocks(root);
        return _allocator.AvailableBlocks >= worst
            && _allocator.FreedListSlots >= worst
            && _writer.DirtyCapacity >= worst;
    }

    // An empty tree with a nonzero total is corrupt: a caller that trusts the total would retry forever.
    private FsError CheckEmpty(in AllocRoot root)
    {
        if (root.TotalLen == 0)
            return FsError.None;
        Fault = new Corruption(CorruptionSite.FreeExtentTotal, root.Root.Ref.Blkno, root.TotalLen);
        return FsError.Corrupt;
    }

    private async ValueTask<(FsError Error, AllocRoot Root, FreeExtent Taken)> TakeFrontAsync(
        AllocRoot root, FreeExtent extent, ulong want, CancellationToken cancellationToken)
    {
        var error = FsError.None;
        if (extent.Count > want)
        {
            (error, root) = await InsertItemsAsync(
                root, new FreeExtent(extent.Start + want, extent.Count - want), cancellationToken);
        }

        if (error == FsError.None)
            (error, root) = await RemoveItemsAsync(root, extent, cancellationToken);
        return (error, root, extent with { Count = Math.Min(want, extent.Count) });
    }

    // The first free extent that ends at or after a block; Count 0 when there is none.
    private async ValueTask<(FsError Error, FreeExtent Extent)> FindAsync(
        AllocRoot root, ulong blkno, CancellationToken cancellationToken)
    {
        _counters.Add(Counter.ExtOpNext);
        _cursor.SetRoot(root.Root);
        var status = await _cursor.SeekAsync(Keys.FreeByLocation(blkno, 0), cancellationToken);
        var key = status == BtreeStatus.Found ? _cursor.Key : default;
        _cursor.Release();
        if (status != BtreeStatus.Found || key.Zone != KeyZone.FreeByLocation)
            return (status == BtreeStatus.Corrupt ? FailFrom(_cursor) : FsError.None, default);
        var extent = FreeExtent.FromLocationKey(key);
        return extent.IsSound ? (FsError.None, extent) : (FailAt(extent), default);
    }

    private FsError FailAt(in FreeExtent extent)
    {
        Fault = new Corruption(CorruptionSite.FreeExtentIndex, extent.Start, extent.Count);
        return FsError.Corrupt;
    }

    private async ValueTask<(FsError Error, AllocRoot Root)> RemoveItemsAsync(
        AllocRoot root, FreeExtent extent, CancellationToken cancellationToken)
    {
        _counters.Add(Counter.ExtOpRemove);
        if (root.TotalLen < extent.Count)
        {
            Fault = new Corruption(CorruptionSite.FreeExtentTotal, extent.Start, root.TotalLen);
            return (FsError.Corrupt, root);
        }

        (var error, root.Root) = await _trees.RemoveAsync(
            root.Root, Keys.FreeByLocation(extent.End - 1, extent.Count), cancellationToken);
        if (error == FsError.None)
        {
            (error, root.Root) = await _trees.RemoveAsync(
                root.Root, Keys.FreeBySize(extent.End - 1, extent.Count), cancellationToken);
        }

        Fault = _trees.Fault;
        root.TotalLen = root.TotalLen - extent.Count;
        if (error != FsError.NotFound)
            return (error, root);
        Fault = new Corruption(CorruptionSite.FreeExtentIndex, extent.Start, extent.Count);
        return (FsError.Corrupt, root);
    }

    private async ValueTask<(FsError Error, AllocRoot Root)> InsertItemsAsync(
        AllocRoot root, FreeExtent extent, CancellationToken cancellationToken)
    {
        _counters.Add(Counter.ExtOpInsert);
        (var error, root.Root) = await _trees.ForceAsync(
            root.Root, Keys.FreeByLocation(extent.End - 1, extent.Count), 0, 0, default, cancellationToken);
        if (error == FsError.None)
        {
            (error, root.Root) = await _trees.ForceAsync(
                root.Root, Keys.FreeBySize(extent.End - 1, extent.Count), 0, 0, default, cancellationToken);
        }

        Fault = _trees.Fault;
        root.TotalLen = root.TotalLen + extent.Count;
        return (error, root);
    }

    private FsError FailFrom(BtreeCursor cursor)
    {
        Fault = cursor.Fault;
        return cursor.Error;
    }
}
