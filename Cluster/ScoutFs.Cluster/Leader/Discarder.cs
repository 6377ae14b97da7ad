using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Discards blocks that stay free: punches holes in image files and unmaps thin-provisioned disks.</summary>
/// <remarks>
/// <para>A block is discarded only if it is free according to the on-disk superblock, and only while commits are
/// blocked. It must also have no possible writer: it is in a tree or list of the leader, or of a mount without an open
/// transaction. So neither recovery nor another node can need it. Readers of older roots see a stale block, just as
/// they would after reuse.</para>
/// <para>A mount holds up to 4 GiB of free data blocks, and all of them on a small volume. Those that were used before
/// are discarded between two of its transactions.</para>
/// <para>Regions in which blocks are freed continually are skipped, because those blocks will be reused soon.</para>
/// </remarks>
internal sealed class Discarder
{
    // Smaller discards cost the device more than they gain.
    private const long MinBytes = 65536;

    // After this many discards, or this much time, yield to requests that are waiting to commit.
    private const int DiscardsPerBatch = 16;
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(50);

    // Maximum size of one discard. Large extents are split at multiples of it.
    private const long MaxBytes = 256 << 20;

    private readonly LeaderCommit _commit;
    private readonly IBlockDevice _device;
    private readonly Func<LeaderState, IEnumerable<AllocRoot>> _trees;
    private readonly Func<LeaderState, IEnumerable<AllocRoot>> _lentTrees;
    private readonly Func<SuperBlock, AllocListHead[]> _lists;
    private readonly int _blockBytes;
    private readonly ulong _firstBlkno;
    private readonly bool _knowsHoles;
    private readonly FreedRegions _lent;
    private readonly TimeProvider _time;
    private volatile bool _isUnable;
    private volatile bool _isWaiting;

    // Interlocked.
    private long _discardedBytes;

    /// <summary>Creates the discarder for one device.</summary>
    /// <param name="commit">The leader's trees.</param>
    /// <param name="device">The device.</param>
    /// <param name="blockBytes">Block size of the free extents.</param>
    /// <param name="firstBlkno">Lowest block that may be discarded, even if a corrupt tree lists lower ones.</param>
    /// <param name="trees">Free extent trees whose blocks no mount may write.</param>
    /// <param name="lentTrees">Free extent trees of mounts that have an open transaction.</param>
    /// <param name="lists">The leader's free block lists.</param>
    /// <param name="time">Clock.</param>
    public Discarder(
        LeaderCommit commit,
        IBlockDevice device,
        int blockBytes,
        ulong firstBlkno,
        Func<LeaderState, IEnumerable<AllocRoot>> trees,
        Func<LeaderState, IEnumerable<AllocRoot>> lentTrees,
        Func<SuperBlock, AllocListHead[]> lists,
        TimeProvider time)
    {
        _commit = commit;
        _device = device;
        _blockBytes = blockBytes;
        _firstBlkno = firstBlkno;
        _trees = trees;
        _lentTrees = lentTrees;
        _lists = lists;
        _time = time;
        _knowsHoles = IAllocatedRanges.Knows(device);
        Freed = new FreedRegions(device.SizeBytes, blockBytes);
        _lent = new FreedRegions(device.SizeBytes, blockBytes);

        // If the device reports holes, it is cheap to find what earlier mounts left undiscarded. Otherwise that would
        // cost as much as discarding all free space.
        if (_knowsHoles)
            Freed.AddAll();
    }

    /// <summary>The regions in which blocks were freed.</summary>
    public FreedRegions Freed { get; }

    /// <summary>Whether the device has automatic discard enabled.</summary>
    public bool IsAutomatic => _device.IsDiscarding;

    /// <summary>Whether a mount holds blocks that are to be discarded when it has no open transaction.</summary>
    public bool IsWaiting => _isWaiting;

    /// <summary>Total bytes discarded.</summary>
    public long DiscardedBytes => Interlocked.Read(ref _discardedBytes);

    /// <summary>Discards the blocks that have stayed free since the last call.</summary>
    /// <param name="isLast">Final pass: discard everything, including the lists, which will not be used soon.</param>
    /// <param name="cancellationToken">Stops between two discards; the rest is left for the next mount.</param>
    public async ValueTask RunAsync(bool isLast, CancellationToken cancellationToken)
    {
        Freed.Turn(isLast);
        await DiscardTreesAsync(Freed, cancellationToken);
        if (isLast && !_isUnable)
            _ = await _commit.InspectStableAsync(() => DiscardListsAsync(cancellationToken), cancellationToken);
    }

    /// <summary>Discards all free blocks, whenever they were freed. Blocks that a mount holds are deferred.</summary>
    /// <param name="cancellationToken">Stops between two discards.</param>
    /// <returns>None; Unsupported if the device cannot discard; Cancelled, Isolated, Io, or a corruption
    /// error.</returns>
    public async ValueTask<FsError> TrimAsync(CancellationToken cancellationToken)
    {
        var all = new FreeExtent(0, (ulong)(_device.SizeBytes / _blockBytes));
        var error = await DiscardRegionAsync(all, cancellationToken);
        return error == FsError.None
            ? await _commit.InspectStableAsync(() => DiscardListsAsync(cancellationToken), cancellationToken)
            : error;
    }

    /// <summary>Discards the deferred blocks of a mount that is waiting for its next transaction.</summary>
    /// <param name="cancellationToken">Stops between two discards; the rest stays deferred.</param>
    public async ValueTask RunWaitingAsync(CancellationToken cancellationToken)
    {
        _isWaiting = false;
        _lent.Turn(isLast: true);
        await DiscardTreesAsync(_lent, cancellationToken);
        _isWaiting |= cancellationToken.IsCancellationRequested;
    }

    /// <summary>Also tracks the space by which the device has grown.</summary>
    public void UseDeviceSize()
    {
        Freed.Grow((ulong)(_device.SizeBytes / _blockBytes));
        _lent.Grow((ulong)(_device.SizeBytes / _blockBytes));
    }

    private async ValueTask DiscardTreesAsync(FreedRegions regions, CancellationToken cancellationToken)
    {
        while (!_isUnable && !cancellationToken.IsCancellationRequested && regions.TryTake(out var region))
        {
            var error = await DiscardRegionAsync(region, CancellationToken.None);
            if (error == FsError.None)
                continue;

            // These errors are permanent: the device cannot discard, or a tree is corrupt, which its other users
            // report.
            _isUnable = error is not (FsError.Cancelled or FsError.Io);
            regions.Add(region);
            return;
        }
    }

    // Blocks held by a mount with an open transaction are deferred.
    private async ValueTask<FsError> DiscardRegionAsync(FreeExtent region, CancellationToken cancellationToken)
    {
        var error = FsError.None;
        var (from, end) = ReachOf(region);
        while (error == FsError.None && from < end && HoldsSomething(from, end))
        {
            (error, from) = cancellationToken.IsCancellationRequested
                ? (FsError.Cancelled, from)
                : await _commit.InspectStableAsync<ulong>(() => DiscardSomeAsync(from, end), cancellationToken);
        }

        return error == FsError.None
            ? await _commit.InspectStableAsync(() => LendAsync(region), cancellationToken)
            : error;
    }

    private async ValueTask<FsError> DiscardListsAsync(CancellationToken cancellationToken)
    {
        var blocks = new List<ulong>();
        foreach (var list in _lists(_commit.Stable.Super))
        {
            var error = await ListTransfer.ReadAsync(_commit.Cache, list, blocks);
            if (error != FsError.None)
                return error;
        }

        blocks.Sort();
        if (blocks.Count > 0 && blocks[0] < _firstBlkno)
            return FsError.Corrupt;
        for (int first = 0, end; first < blocks.Count && !cancellationToken.IsCancellationRequested; first = end)
        {
            for (end = first + 1; end < blocks.Count && blocks[end] == blocks[end - 1] + 1;)
                end++;
            if (!HoldsSomething(blocks[first], blocks[end - 1] + 1))
                continue;
            var error = await DiscardAsync(new FreeExtent(blocks[first], (ulong)(end - first)));
            if (error != FsError.None)
                return error;
        }

        return FsError.None;
    }

    // Thin disks unmap only whole pages of their own, which can be tens of megabytes and span two regions.
    private (ulong From, ulong End) ReachOf(in FreeExtent region)
    {
        ulong beside = _knowsHoles ? 0 : (ulong)(FreedRegions.MinRegionBytes / _blockBytes);
        return (Math.Max(region.Start - Math.Min(region.Start, beside), _firstBlkno), region.End + beside);
    }

    private async ValueTask<(FsError Error, ulong Next)> DiscardSomeAsync(ulong from, ulong end)
    {
        ulong maxBlocks = (ulong)(MaxBytes / _blockBytes);
        long start = _time.GetTimestamp();
        for (int i = 0; i < DiscardsPerBatch && from < end && _time.GetElapsedTime(start) < BatchTime; i++)
        {
            var (error, extent) = await FindAsync(_trees, from, end);
            if (error != FsError.None || extent.Count == 0)
                return (error, end);
            from = Math.Min(extent.End, ((extent.Start / maxBlocks) + 1) * maxBlocks);
            extent = extent with { Count = from - extent.Start };
            error = IsWorthIt(extent) ? await DiscardAsync(extent) : FsError.None;
            if (error != FsError.None)
                return (error, end);
        }

        return (FsError.None, from);
    }

    private async ValueTask<FsError> DiscardAsync(FreeExtent extent)
    {
        long byteCount = (long)extent.Count * _blockBytes;
        var error = await _device.DiscardAsync((long)extent.Start * _blockBytes, byteCount, CancellationToken.None);
        if (error == FsError.None)
            _ = Interlocked.Add(ref _discardedBytes, byteCount);
        return error;
    }

    // Defers the extents that mounts may be writing to.
    private async ValueTask<FsError> LendAsync(FreeExtent region)
    {
        for (var (from, end) = ReachOf(region); ;)
        {
            var (error, extent) = await FindAsync(_lentTrees, from, end);
            if (error != FsError.None || extent.Count == 0)
                return error;
            from = extent.End;
            if (!IsWorthIt(extent))
                continue;
            _lent.Add(extent);
            _isWaiting = true;
        }
    }

    // Returns the first free extent of any tree within a range; Count is 0 if there is none.
    private async ValueTask<(FsError Error, FreeExtent Extent)> FindAsync(
        Func<LeaderState, IEnumerable<AllocRoot>> trees, ulong from, ulong end)
    {
        var first = default(FreeExtent);
        using var cursor = new BtreeCursor(_commit.Cache);
        foreach (var tree in trees(_commit.Stable))
        {
            cursor.SetRoot(tree.Root);
            var status = await cursor.SeekAsync(Keys.FreeByLocation(from, 0), CancellationToken.None);
            if (status == BtreeStatus.Corrupt)
                return (cursor.Error, default);
            if (status != BtreeStatus.Found || cursor.Key.Zone != KeyZone.FreeByLocation)
                continue;
            var found = FreeExtent.FromLocationKey(cursor.Key);
            if (!found.IsSound)
                return (FsError.Corrupt, default);
            ulong start = Math.Max(found.Start, from);
            if (start < end && (first.Count == 0 || start < first.Start))
                first = new FreeExtent(start, Math.Min(found.End, end) - start);
        }

        return (FsError.None, first);
    }

    private bool IsWorthIt(in FreeExtent extent) =>
        (long)extent.Count * _blockBytes >= MinBytes && HoldsSomething(extent.Start, extent.End);

    private bool HoldsSomething(ulong start, ulong end) =>
        IAllocatedRanges.TryFind(_device, (long)start * _blockBytes, out long at, out _)
        && at < (long)end * _blockBytes;
}
