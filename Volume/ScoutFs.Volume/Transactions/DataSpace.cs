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

    /// <summary>1 MiB. A mount that allocates this much counts as a writer when the leader rations free space.
    /// </summary>
    public const ulong WriterBlocks = 256;

    /// <summary>16 MiB: the ration of any other mount.</summary>
    public const ulong IdleBlocks = 4096;

    /// <summary>32 MiB: what a writer allocates before its ration is replaced again.</summary>
    public const long BlocksBetweenExchanges = 8192;

    // Each extent in the pool makes allocations and commits slower.
    private const int MaxExtents = 32;
    private const int MaxGapsOfSearch = 16;

    // 2 MiB. A large file asks for another ration before it takes shorter extents.
    private const ulong MinGoodBlocks = 512;

    // After this many commits without an allocation, checkpoints no longer refill the pool in advance.
    private const int MaxIdleCommits = 4;

    private readonly Transaction _transaction;
    private readonly Counters _counters;
    private readonly Improvement _search;
    private readonly Improvement _exchange;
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

    // The leader has held free blocks back, and the count of allocated ones from which the mount may ask for them.
    private bool _isRationed;
    private long _nextExchangeAt;

    // The file that last took blocks from outside a window.
    private ulong _lastIno;

    /// <summary>Creates an empty pool for a transaction.</summary>
    internal DataSpace(Transaction transaction, Counters counters, TimeProvider time)
    {
        _transaction = transaction;
        _counters = counters;
        Windows = new FileWindows(time, _free.Add);
        _search = new Improvement(transaction.TakeDataAsync);
        _exchange = new Improvement(transaction.CommitAsync);
        Missing = this;
    }

    /// <summary>The prerequisite of the operation that <see cref="ShouldWait"/> or <see cref="TryTake"/> has just
    /// stopped.</summary>
    public IPrerequisite Missing { get; private set; }

    /// <summary>Free extents in memory.</summary>
    public int ExtentCount => _free.Count + Windows.ExtentCount;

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

    /// <summary>Checks whether the tree or the leader may have a better extent for a request than the pool. If so, the
    /// operation should wait for <see cref="Missing"/>, but only a few times. The caller must hold the transaction.
    /// </summary>
    public bool ShouldWait(in BlockRequest request)
    {
        if (_transaction.IsCommitting || Windows.Has(request.Ino, request.Block))
            return false;
        Missing = TryBeginSearch(request) ? _search : TryBeginExchange(request) ? _exchange : this;
        return Missing != this;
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
        (_idleCommits, Missing) = (0, this);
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
        for (int i = 0; i < _free.Count; i++)
            unused.Add(_free[i]);
        Windows.ListExtents(unused);
        _new.Clear();
        foreach (var extent in unused)
            _new.Add(extent);
        _idleCommits = Math.Min(_idleCommits + 1, MaxIdleCommits);
    }

    /// <summary>Empties the pool for a new transaction. The leader may have reassigned its extents.</summary>
    internal void Begin(ulong grantedBlocks, bool isLow, int metaBlocks)
    {
        _isRationed = !isLow && grantedBlocks < RefillBlocks;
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
        int rank = ExtentAllocator.RankOf(count, need);
        _searched[BitOperations.Log2(need)].Rank = rank;
        int own = FreeBlocks == 0 ? int.MaxValue : ExtentAllocator.RankOf(_free[_free.Choose(need)].Count, need);
        return rank < own || (rank == own && count < ExtentAllocator.LargeBlocks);
    }

    /// <summary>Removes the shortest extent for its return to the tree, if the pool has too many.</summary>
    internal bool TryTakeSurplus(out FreeExtent extent)
    {
        bool hasSurplus = _free.Count > MaxExtents;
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

    private bool TryBeginSearch(in BlockRequest request)
    {
        if (!_transaction.HasSpareBlocks || _transaction.GrantedDataBlocks <= FreeBlocks + Windows.Blocks
            || _searches.Count >= MaxExtents)
            return false;
        if (FreeBlocks > 0)
        {
            ulong need = request.Need;
            var best = _free[_free.Choose(need, request.Goal)];
            int possible = Math.Max(ExtentAllocator.RankOf(need, need), _searched[BitOperations.Log2(need)].Rank);
            if (best.Start == request.Goal || ExtentAllocator.RankOf(best.Count, need) <= possible)
                return false;
        }

        _searches.Enqueue(request);
        return true;
    }

    // A commit makes the leader replace a writer's ration.
    private bool TryBeginExchange(in BlockRequest request)
    {
        if (!_isRationed || request.Need < MinGoodBlocks || FreeBlocks == 0
            || AllocatedBlocks - _allocatedBefore < (long)WriterBlocks)
            return false;
        var best = _free[_free.Choose(request.Need, request.Goal)];
        bool isGood = best.Start == request.Goal || best.Count >= MinGoodBlocks;
        if (_grantedBlocks > IdleBlocks && (isGood || AllocatedBlocks < _nextExchangeAt))
            return false;
        _nextExchangeAt = AllocatedBlocks + BlocksBetweenExchanges;
        return true;
    }

    // Leaves the mount enough for any one operation, and most of its blocks for other windows.
    private bool TryOpenWindow(in BlockRequest request, in InodeItem item)
    {
        var (start, count) = Windows.Plan(request, item, isInterrupted: request.Ino != _lastIno);
        ulong left = _transaction.GrantedDataBlocks - Windows.Blocks;
        if (count <= request.Count || left <= 2 * RefillThreshold)
            return false;
        count = Math.Min(count, Math.Min(_grantedBlocks / 16, left - (2 * RefillThreshold)));
        bool isMedium = request.Expected is > 0 and < ExtentAllocator.LargeBlocks;
        ulong need = isMedium ? request.Need : Math.Max(count, request.Need);
        int best = _free.Choose(need, start == request.Block ? request.Goal : 0);
        count = Math.Min(count, _free[best].Count);
        if (count <= request.Count)
            return false;
        bool isReached = start + count >= request.Block + request.Count;
        Windows.Open(request.Ino, isReached ? start : request.Block, _free.TakeFront(best, count));
        return true;
    }

    // Finding no better extent does not mean that the pool lacks the blocks.
    private sealed class Improvement(Func<CancellationToken, ValueTask<FsError>> run) : IPrerequisite
    {
        public async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
            await run(cancellationToken) is not FsError.NoSpace and var error ? error : FsError.None;
    }
}
