using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>Decides whether the commit of the open generation can take another change.</summary>
/// <remarks>Guarded by the mount lock.</remarks>
/// <param name="items">The item cache.</param>
/// <param name="writer">The mount's log tree and allocators.</param>
/// <param name="counters">Counters of the node.</param>
internal sealed class CommitBudget(ItemCache items, LogTreeWriter writer, Counters counters)
{
    /// <summary>The fixed block overhead of a commit: the bloom block, the srch tail and its parents, the two data
    /// extent trees, the allocator heads and btree paths.</summary>
    public const int BaseBlocks = 96;

    // Thresholds that force a commit before the interval expires, to bound memory use and commit latency.
    private const int MaxDirtyItems = 256 * 1024;
    private const long MaxDirtyBytes = 48 << 20;

    // Each scattered item dirties a 64 KiB leaf, and the process keeps the memory that the writer has touched.
    private const int LikelyMaxBlocks = 1536;

    // A split leaves each leaf at least a quarter full, counting the per-item overhead.
    private const int MinLeafBytes = FormatConstants.LargeBlockBytes / 4;
    private const int ItemOverheadBytes = 64;

    // While a checkpoint changes the writer: the blocks that it is certain to leave, the size that the log tree may
    // reach, and the extents that it lends.
    private (int SpareBlocks, long LogBlocks, int LentExtents)? _checkpoint;

    private long LogBlocks => _checkpoint?.LogBlocks ?? writer.LogBlocks;

    /// <summary>Whether the generation takes much longer to write than a few round trips.</summary>
    public bool IsLarge => Exceeds(sixteenths: 1);

    /// <summary>Whether the generation is about to reach the size at which it accepts no more changes.</summary>
    public bool IsNearlyFull => Exceeds(sixteenths: 14);

    /// <summary>Counts on what a checkpoint leaves, until <see cref="EndCheckpoint"/>.</summary>
    public void BeginCheckpoint(int neededBlocks, int spareBlocks, int lentExtents) =>
        _checkpoint = (spareBlocks, writer.LogBlocks + neededBlocks, lentExtents);

    /// <summary>Counts on the writer again.</summary>
    public void EndCheckpoint() => _checkpoint = null;

    /// <summary>An upper bound on the blocks that a commit needs, regardless of the shape of the trees.</summary>
    /// <param name="extents">The data extents that it frees or returns.</param>
    /// <param name="srchEntries">The srch entries that it appends.</param>
    public int NeededBlocks(int extents, int srchEntries) => BaseBlocks + NeededItemBlocks()
        + (2 * (extents + (_checkpoint?.LentExtents ?? writer.LentExtents))) + (srchEntries / 2048);

    /// <summary>Whether a commit must come before the next change. If so, counts the reason.</summary>
    public bool IsFull(int neededBlocks)
    {
        bool isAvailLow = neededBlocks > (_checkpoint?.SpareBlocks ?? writer.AvailableBlocks);
        bool isFreedHigh = neededBlocks > (_checkpoint?.SpareBlocks ?? writer.FreedListSlots);
        bool isLarge = Exceeds(sixteenths: 16)
            || neededBlocks > LogTreeWriter.CapacityBlocks - (_checkpoint is null ? writer.DirtyBlocks : 0);
        if (!isAvailLow && !isFreedHigh && !isLarge)
            return false;
        if (isAvailLow)
            counters.AddGated(Counter.AllocListAvailLo);
        if (isFreedHigh)
            counters.AddGated(Counter.AllocListFreedHi);
        counters.AddGated(
            isAvailLow || isFreedHigh ? Counter.TransCommitMetaAllocLow : Counter.TransCommitDirtyMetaFull);
        return true;
    }

    private bool Exceeds(int sixteenths) => items.DirtyCount > MaxDirtyItems / 16 * sixteenths
        || items.DirtyBytes > MaxDirtyBytes / 16 * sixteenths || LikelyBlocks() > LikelyMaxBlocks / 16 * sixteenths;

    // Returns the smaller of two bounds. By pages: a page's items span two leaves and modify one parent, and each blind
    // write may land in a different leaf. By log size: each log block is copied and split once, and new items fill new
    // leaves. The second is tighter when many files are created in sequence, which dirties many pages but few blocks.
    private int NeededItemBlocks()
    {
        long byPages = (3L * items.DirtyPages) + (2L * items.ScatteredCount);
        long byLog = (2 * LogBlocks) + (DirtyTreeBytes / MinLeafBytes);
        return (int)Math.Min(byPages, byLog + (byLog / 64) + 8);
    }

    private long LikelyBlocks() => Math.Min(
        items.DirtyPages, LogBlocks + (DirtyTreeBytes / (FormatConstants.LargeBlockBytes / 2)));

    private long DirtyTreeBytes => items.DirtyBytes + ((long)items.DirtyCount * ItemOverheadBytes);
}
