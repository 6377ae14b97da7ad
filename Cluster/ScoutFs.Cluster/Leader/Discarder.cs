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

/// <summary>Gives blocks that stay free back to whoever holds a device: holes in image files, discards of thin
/// disks.</summary>
/// <remarks>
/// <para>Only what is free in the super block on the device counts, while no commit can run: that super block refers
/// to none of these blocks. And nobody may write to them: they are in trees and lists of the leader, or of a mount that
/// has no transaction open. So neither a recovery nor another node can want them. Readers of older roots find a block
/// that is not the one they look for, as when it was used again.</para>
/// <para>A mount has up to 4 GiB of free data, all of it on small volumes. What was in use before is discarded when its
/// transaction has ended, before it gets the next.</para>
/// <para>Where blocks are freed all the time, nothing is given back: they will be used again soon.</para>
/// </remarks>
internal sealed class Discarder
{
    // Smaller pieces bring less than they cost whoever holds the device.
    private const long MinBytes = 65536;

    // After so many, or so long, others get their turn: they wait for their commits.
    private const int DiscardsPerTurn = 16;
    private static readonly TimeSpan TurnTime = TimeSpan.FromMilliseconds(50);

    // Of a large extent at a time, up to a multiple of it.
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

    /// <summary>Creates the work on one device.</summary>
    /// <param name="commit">The trees.</param>
    /// <param name="device">The device.</param>
    /// <param name="blockBytes">Unit of free extents.</param>
    /// <param name="firstBlkno">First block that can be free, whatever damaged trees say.</param>
    /// <param name="trees">Trees of free extents that no mount may write to.</param>
    /// <param name="lentTrees">Those of mounts that have a transaction open.</param>
    /// <param name="lists">The leader's lists of free blocks.</param>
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

        // What earlier mounts have left is found at once where holes are known, and costs as much as all of it
        // elsewhere.
        if (_knowsHoles)
            Freed.AddAll();
    }

    /// <summary>Where blocks were freed.</summary>
    public FreedRegions Freed { get; }

    /// <summary>Whether the device wants free blocks back without being asked.</summary>
    public bool IsAutomatic => _device.IsDiscarding;

    /// <summary>Whether a mount has something to discard, once no transaction of it is open.</summary>
    public bool IsWaiting => _isWaiting;

    /// <summary>What was discarded so far.</summary>
    public long DiscardedBytes => Interlocked.Read(ref _discardedBytes);

    /// <summary>Gives back what has been free since the last call.</summary>
    /// <param name="isLast">Everything goes, also what the lists have: nobody will take from them soon.</param>
    /// <param name="cancellationToken">Ends it between two discards; the rest stays for the next mount.</param>
    public async ValueTask RunAsync(bool isLast, CancellationToken cancellationToken)
    {
        Freed.Turn(isLast);
        await DiscardTreesAsync(Freed, cancellationToken);
        if (isLast && !_isUnable)
            _ = await _commit.InspectStableAsync(() => DiscardListsAsync(cancellationToken), cancellationToken);
    }

    /// <summary>Gives back all that is free, whenever it was freed; what a mount has is waiting then.</summary>
    /// <param name="cancellationToken">Ends it between two discards.</param>
    /// <returns>None; Unsupported when the device cannot do that; Cancelled, Isolated, Io, or damage's error.</returns>
    public async ValueTask<FsError> TrimAsync(CancellationToken cancellationToken)
    {
        var all = new FreeExtent(0, (ulong)(_device.SizeBytes / _blockBytes));
        var error = await DiscardRegionAsync(all, cancellationToken);
        return error == FsError.None
            ? await _commit.InspectStableAsync(() => DiscardListsAsync(cancellationToken), cancellationToken)
            : error;
    }

    /// <summary>Gives back what a mount has, which waits for its next transaction.</summary>
    /// <param name="cancellationToken">Ends it between two discards; the rest waits for the next time.</param>
    public async ValueTask RunWaitingAsync(CancellationToken cancellationToken)
    {
        _isWaiting = false;
        _lent.Turn(isLast: true);
        await DiscardTreesAsync(_lent, cancellationToken);
        _isWaiting |= cancellationToken.IsCancellationRequested;
    }

    private async ValueTask DiscardTreesAsync(FreedRegions regions, CancellationToken cancellationToken)
    {
        while (!_isUnable && !cancellationToken.IsCancellationRequested && regions.TryTake(out var region))
        {
            var error = await DiscardRegionAsync(region, CancellationToken.None);
            if (error == FsError.None)
                continue;

            // Damage is told by whoever needs the trees; what a device cannot do, it never can.
            _isUnable = error is not (FsError.Cancelled or FsError.Io);
            regions.Add(region);
            return;
        }
    }

    // What a mount has that has a transaction open is noted for later.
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

    // Thin disks take back whole pages of their own only, some of them tens of megabytes, which may lie in two regions.
    private (ulong From, ulong End) ReachOf(in FreeExtent region)
    {
        ulong beside = _knowsHoles ? 0 : Freed.RegionBlocks;
        return (Math.Max(region.Start - Math.Min(region.Start, beside), _firstBlkno), region.End + beside);
    }

    private async ValueTask<(FsError Error, ulong Next)> DiscardSomeAsync(ulong from, ulong end)
    {
        ulong most = (ulong)(MaxBytes / _blockBytes);
        long start = _time.GetTimestamp();
        for (int i = 0; i < DiscardsPerTurn && from < end && _time.GetElapsedTime(start) < TurnTime; i++)
        {
            var (error, extent) = await FindAsync(_trees, from, end);
            if (error != FsError.None || extent.Count == 0)
                return (error, end);
            from = Math.Min(extent.End, ((extent.Start / most) + 1) * most);
            extent = extent with { Count = from - extent.Start };
            error = IsWorthIt(extent) ? await DiscardAsync(extent) : FsError.None;
            if (error != FsError.None)
                return (error, end);
        }

        return (FsError.None, from);
    }

    private async ValueTask<FsError> DiscardAsync(FreeExtent extent)
    {
        long countBytes = (long)extent.Count * _blockBytes;
        var error = await _device.DiscardAsync((long)extent.Start * _blockBytes, countBytes, CancellationToken.None);
        if (error == FsError.None)
            _ = Interlocked.Add(ref _discardedBytes, countBytes);
        return error;
    }

    // Notes what mounts have that may write to it.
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

    // The first free extent of any tree in a range; Count 0 when there is none.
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
