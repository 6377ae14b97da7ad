using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>The open transaction's in-memory pool of free data extents.</summary>
/// <remarks>
/// Extents are taken from the mount's data_avail tree in chunks, and each commit records the unused rest as free. Part
/// of the pool may be set aside for large files (<see cref="FileWindows"/>). Guarded by the mount lock. Resolving it as
/// a prerequisite refills the pool.
/// </remarks>
public sealed class DataSpace : IPrerequisite
{
    /// <summary>Blocks of 4 KiB taken from the tree at a time: 1 GiB.</summary>
    public const ulong RefillBlocks = 262144;

    /// <summary>More blocks than one operation allocates at a time. Below this, a refill fetches another
    /// chunk.</summary>
    public const ulong RefillThreshold = 1024;

    // After this many commits without an allocation, checkpoints no longer refill the pool in advance.
    private const int MaxIdleCommits = 4;

    private readonly Transaction _transaction;
    private readonly Counters _counters;
    private readonly List<FreeExtent> _free = [];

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
        Windows = new FileWindows(time, Push);
    }

    /// <summary>Free extents in memory.</summary>
    public int ExtentCount => _free.Count + Windows.ExtentCount;

    /// <summary>Free blocks in memory that any file can use.</summary>
    public ulong FreeBlocks { get; private set; }

    /// <summary>The number of blocks allocated to files since the mount began.</summary>
    internal long AllocatedBlocks { get; private set; }

    /// <summary>The free blocks that are set aside for large files.</summary>
    internal FileWindows Windows { get; }

    /// <summary>Whether the transaction has allocated 256 MiB, after which the leader refills the mount.</summary>
    internal bool IsRefillDue => AllocatedBlocks - _allocatedBefore >= 65536;

    /// <summary>Whether writers could exhaust the pool during a checkpoint.</summary>
    internal bool IsLow => _idleCommits < MaxIdleCommits && FreeBlocks < RefillBlocks / 2;

    /// <summary>Allocates up to the requested number of blocks. The caller must hold the transaction.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="item">Its inode, before the change.</param>
    /// <param name="block">The first logical block to allocate.</param>
    /// <param name="want">Blocks of 4 KiB, at least 1.</param>
    /// <param name="extent">The allocated extent.</param>
    /// <returns>False if the pool is empty. The operation then makes this instance its prerequisite.</returns>
    public bool TryTake(ulong ino, in InodeItem item, ulong block, ulong want, out FreeExtent extent)
    {
        // The next transaction may not own these extents.
        Invariant.Require(!_transaction.IsClosing);
        _idleCommits = 0;
        if (!Windows.TryTake(ino, block, want, out extent)
            && !(TryOpenWindow(ino, item, block, want) && Windows.TryTake(ino, block, want, out extent)))
        {
            if (_free.Count == 0)
                return false;
            _lastIno = ino;
            extent = TakeFront(_free.Count - 1, want);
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
        unused.AddRange(_free);
        Windows.ListExtents(unused);
        _new.Clear();
        foreach (var extent in unused)
            _new.Add(extent);
        _idleCommits = Math.Min(_idleCommits + 1, MaxIdleCommits);
    }

    /// <summary>Empties the pool for a new transaction. The leader may have reassigned its extents.</summary>
    internal void Begin(ulong grantedBlocks)
    {
        _grantedBlocks = grantedBlocks;
        _allocatedBefore = AllocatedBlocks;
        _free.Clear();
        _new.Clear();
        FreeBlocks = 0;
        Windows.Suspend();
    }

    /// <summary>Adds an extent that was taken from the tree.</summary>
    internal void Add(in FreeExtent extent)
    {
        _new.Add(extent);
        if (_free.Count > 0 && _free[^1].End == extent.Start)
            _free[^1] = _free[^1] with { Count = _free[^1].Count + extent.Count };
        else
            _free.Add(extent);
        FreeBlocks += extent.Count;
    }

    /// <summary>Adds what was taken from the tree for a window of an earlier transaction.</summary>
    internal void Resume(in FileWindows.Piece piece, in FreeExtent taken)
    {
        _new.Add(taken);
        Windows.Restore(piece.Ino, piece.Block + (taken.Start - piece.Extent.Start), taken);
    }

    private void Push(FreeExtent extent)
    {
        FreeBlocks += extent.Count;
        if (_free.Count > 0 && extent.End == _free[^1].Start)
            _free[^1] = new FreeExtent(extent.Start, extent.Count + _free[^1].Count);
        else
            _free.Add(extent);
    }

    private FreeExtent TakeFront(int index, ulong want)
    {
        var source = _free[index];
        ulong count = Math.Min(want, source.Count);
        FreeBlocks -= count;
        if (count == source.Count)
            _free.RemoveAt(index);
        else
            _free[index] = new FreeExtent(source.Start + count, source.Count - count);
        return source with { Count = count };
    }

    // Leaves enough in the pool for any one operation, and most of the mount's blocks for other windows.
    private bool TryOpenWindow(ulong ino, in InodeItem item, ulong block, ulong want)
    {
        var (start, count) = Windows.Plan(ino, item, block, want, isInterrupted: ino != _lastIno);
        if (count == 0 || FreeBlocks <= 2 * RefillThreshold)
            return false;
        count = Math.Min(count, Math.Min(_grantedBlocks / 16, FreeBlocks - (2 * RefillThreshold)));
        int best = _free.Count - 1;
        for (int i = best - 1; i >= 0 && _free[best].Count < count; i--)
            best = _free[i].Count > _free[best].Count ? i : best;
        if (start + Math.Min(count, _free[best].Count) < block + want)
            return false;
        _lastIno = ino;
        Windows.Open(ino, start, TakeFront(best, count));
        return true;
    }
}
