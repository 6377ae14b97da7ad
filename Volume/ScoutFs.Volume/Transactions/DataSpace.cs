using System;
using System.Collections.Generic;
using System.Numerics;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>The open transaction's in-memory pool of free data extents.</summary>
/// <remarks>
/// Extents are taken from the mount's data_avail tree in chunks, and each commit records the unused rest as free. Part
/// of the pool may be set aside for growing files (<see cref="FileWindows"/>). Guarded by the mount lock. Resolving it
/// as a prerequisite refills the pool.
/// </remarks>
public sealed class DataSpace : IPrerequisite
{
    /// <summary>Blocks of 4 KiB taken from the tree at a time: 1 GiB.</summary>
    public const ulong RefillBlocks = 262144;

    /// <summary>More blocks than one operation allocates at a time. Below this, a refill fetches another
    /// chunk.</summary>
    public const ulong RefillThreshold = 1024;

    // Each extent in the pool makes allocations and commits slower.
    private const int MaxExtents = 32;
    private const int MaxGapsOfSearch = 16;

    // After this many commits without an allocation, checkpoints no longer refill the pool in advance.
    private const int MaxIdleCommits = 4;

    private readonly Transaction _transaction;
    private readonly Counters _counters;
    private readonly ExtentPool _free = new();

    // The requests for which the next refill searches the tree.
    private readonly Queue<BlockRequest> _searches = new();

    // For each power of two of a need: the rank that the last search has reached, and how many there have been.
    private readonly (int Rank, int Count)[] _searched = new (int, int)[16];

    // Every extent that was free when the open generation began, whether or not it has been allocated since.
    private readonly ExtentSet _new = new();
    private int _idleCommits = MaxIdleCommits;

    // The mount's free blocks, and its count of allocated ones, when the transaction began.
    private ulong _grantedBlocks;
    private long _allocatedBefore;

    // The file that last took blocks from outside a window.
    private ulong _lastIno;

    /// <summary>Creates an empty pool for a transaction.</summary>
    internal DataSpace(Transaction transaction, Counters counters, TimeProvider time)
    {
        _transaction = transaction;
        _counters = counters;
        Windows = new FileWindows(time, _free.Add);
    }

    /// <summary>Free extents in memory.</summary>
    public int ExtentCount => _free.Extents.Count + Windows.ExtentCount;

    /// <summary>Free blocks in memory that any file can use.</summary>
    public ulong FreeBlocks => _free.Blocks;

    /// <summary>The number of blocks allocated to files since the mount began.</summary>
    internal long AllocatedBlocks { get; private set; }

    /// <summary>The free blocks that are set aside for growing files.</summary>
    internal FileWindows Windows { get; }

    /// <summary>Whether the transaction has allocated 256 MiB, after which the leader refills the mount.</summary>
    internal bool IsRefillDue => AllocatedBlocks - _allocatedBefore >= 65536;

    /// <summary>Whether writers could exhaust the pool during a checkpoint.</summary>
    internal bool IsLow => _idleCommits < MaxIdleCommits && FreeBlocks < RefillBlocks / 2;

    /// <summary>Whether the next refill has to search the tree for a request.</summary>
    internal bool HasSearches => _searches.Count > 0;

    /// <summary>Checks whether the tree may have a better extent for a request than the pool. If so, the operation
    /// should make this instance its prerequisite, but only a few times. The caller must hold the transaction.
    /// </summary>
    public bool TryBeginSearch(in BlockRequest request)
    {
        // A search never waits for a commit.
        bool maySearch = !_transaction.IsCommitting && _transaction.HasSpareBlocks
            && _transaction.GrantedDataBlocks > FreeBlocks + Windows.Blocks;
        if (!maySearch || _searches.Count >= MaxExtents || Windows.Has(request.Ino, request.Block))
            return false;
        if (FreeBlocks > 0)
        {
            ulong need = request.Need;
            var best = _free.Extents[_free.Choose(need, request.Goal)];
            int possible = Math.Max(ExtentPool.RankOf(need, need), _searched[BitOperations.Log2(need)].Rank);
            if (best.Start == request.Goal || ExtentPool.RankOf(best.Count, need) <= possible)
                return false;
        }

        _searches.Enqueue(request);
        return true;
    }

    /// <summary>Allocates up to the requested number of blocks. The caller must hold the transaction.</summary>
    /// <param name="request">The blocks.</param>
    /// <param name="item">The inode, before the change.</param>
    /// <param name="extent">The allocated extent.</param>
    /// <returns>False if the pool is empty. The operation then makes this instance its prerequisite.</returns>
    public bool TryTake(in BlockRequest request, in InodeItem item, out FreeExtent extent)
    {
        // The next transaction may not own these extents.
        Invariant.Require(!_transaction.IsClosing);
        _idleCommits = 0;
        var (ino, block, want) = request;
        if (!Windows.TryTake(ino, block, want, out extent))
        {
            if (FreeBlocks == 0)
                return false;
            if (!(TryOpenWindow(request, item) && Windows.TryTake(ino, block, want, out extent)))
                extent = _free.TakeFront(_free.Choose(Math.Max(want, request.Need), request.Goal), want);
            _lastIno = ino;
        }

        _counters.AddGated(Counter.AllocAllocData);
        AllocatedBlocks += (long)extent.Count;
        return true;
    }

    /// <summary>Returns blocks that the running attempt allocated and never referenced.</summary>
    public void Return(ulong ino, ulong block, in FreeExtent extent)
    {
        AllocatedBlocks -= (long)extent.Count;
        Windows.Restore(ino, block, extent);
    }

    /// <summary>Whether the blocks are free in every commit that has begun, so that no file would reference them after
    /// a crash.</summary>
    public bool IsNew(in FreeExtent extent) => _new.Contains(extent);

    /// <inheritdoc/>
    public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
        _transaction.TakeDataAsync(cancellationToken);

    /// <summary>Lists the unused extents for a commit, which records them as free.</summary>
    internal void Freeze(List<FreeExtent> unused)
    {
        unused.Clear();
        unused.AddRange(_free.Extents);
        Windows.ListExtents(unused);
        _new.Clear();
        foreach (var extent in unused)
            _new.Add(extent);
        _idleCommits = Math.Min(_idleCommits + 1, MaxIdleCommits);
    }

    /// <summary>Empties the pool for a new transaction. The leader may have reassigned its extents.</summary>
    internal void Begin(ulong grantedBlocks, int metaBlocks)
    {
        _grantedBlocks = grantedBlocks;
        _allocatedBefore = AllocatedBlocks;
        _free.Clear();
        _new.Clear();
        _searches.Clear();
        Array.Clear(_searched);
        Windows.Suspend(metaBlocks);
    }

    /// <summary>Adds an extent that was taken from the tree.</summary>
    internal void Add(in FreeExtent extent)
    {
        _new.Add(extent);
        _free.Add(extent);
    }

    /// <summary>Gets the next request to search for, and the number of gaps to take, which grows with demand.</summary>
    internal bool TryGetSearch(out BlockRequest request, out int gapCount)
    {
        bool isFound = _searches.TryDequeue(out request);
        gapCount = isFound ? Math.Min(++_searched[BitOperations.Log2(request.Need)].Count, MaxGapsOfSearch) : 0;
        return isFound;
    }

    /// <summary>Notes the length of the tree's best extent for a need. Returns whether the pool should get it.
    /// </summary>
    internal bool Accepts(ulong need, ulong count)
    {
        int rank = ExtentPool.RankOf(count, need);
        _searched[BitOperations.Log2(need)].Rank = rank;
        int own = FreeBlocks == 0 ? int.MaxValue : ExtentPool.RankOf(_free.Extents[_free.Choose(need)].Count, need);
        return rank < own || (rank == own && count < ExtentAllocator.LargeBlocks);
    }

    /// <summary>Removes the shortest extent for its return to the tree, if the pool has too many.</summary>
    internal bool TryTakeSurplus(out FreeExtent extent)
    {
        bool hasSurplus = _free.Extents.Count > MaxExtents;
        extent = hasSurplus ? _free.TakeFront(_free.Choose(1), ulong.MaxValue) : default;
        if (hasSurplus)
            _new.Remove(extent);
        return hasSurplus;
    }

    /// <summary>Adds what was taken from the tree for a window of an earlier transaction.</summary>
    internal void Resume(in FileWindows.Piece piece, in FreeExtent taken)
    {
        _new.Add(taken);
        Windows.Restore(piece.Ino, piece.Block + (taken.Start - piece.Extent.Start), taken);
    }

    // Leaves the mount enough for any one operation, and most of its blocks for other windows.
    private bool TryOpenWindow(in BlockRequest request, in InodeItem item)
    {
        var (start, count) = Windows.Plan(request, item, isInterrupted: request.Ino != _lastIno);
        ulong left = _transaction.GrantedDataBlocks - Windows.Blocks;
        if (count <= request.Count || left <= 2 * RefillThreshold)
            return false;
        count = Math.Min(count, Math.Min(_grantedBlocks / 16, left - (2 * RefillThreshold)));
        int best = _free.Choose(Math.Max(count, request.Need), start == request.Block ? request.Goal : 0);
        count = Math.Min(count, _free.Extents[best].Count);
        if (count <= request.Count)
            return false;
        bool isReached = start + count >= request.Block + request.Count;
        Windows.Open(request.Ino, isReached ? start : request.Block, _free.TakeFront(best, count));
        return true;
    }
}
