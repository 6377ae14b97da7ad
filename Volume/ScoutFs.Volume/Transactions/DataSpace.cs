using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>The open transaction's in-memory pool of free data extents.</summary>
/// <remarks>
/// Extents are taken from the mount's data_avail tree in chunks, and the unused rest is returned before each commit.
/// Guarded by the mount lock. Resolving it as a prerequisite refills the pool.
/// </remarks>
public sealed class DataSpace : IPrerequisite
{
    /// <summary>Blocks of 4 KiB taken from the tree at a time: 128 MiB.</summary>
    public const ulong RefillBlocks = 32768;

    /// <summary>More blocks than one operation allocates at a time. Below this, a refill fetches another
    /// chunk.</summary>
    public const ulong RefillThreshold = 1024;

    private readonly Transaction _transaction;
    private readonly Counters _counters;
    private readonly List<FreeExtent> _free = [];

    // Every extent taken from the tree in this transaction, whether or not it has been allocated since.
    private readonly ExtentSet _taken = new();

    /// <summary>Creates an empty pool for a transaction.</summary>
    internal DataSpace(Transaction transaction, Counters counters)
    {
        _transaction = transaction;
        _counters = counters;
    }

    /// <summary>Free extents in memory.</summary>
    public int ExtentCount => _free.Count;

    /// <summary>Free blocks in memory.</summary>
    public ulong FreeBlocks { get; private set; }

    /// <summary>The number of blocks allocated to files since the last durable commit.</summary>
    internal long AllocatedBlocks { get; set; }

    /// <summary>Allocates up to the requested number of blocks. The caller must hold the transaction.</summary>
    /// <param name="want">Blocks of 4 KiB, at least 1.</param>
    /// <param name="extent">The allocated extent.</param>
    /// <returns>False if the pool is empty. The operation then makes this instance its prerequisite.</returns>
    public bool TryTake(ulong want, out FreeExtent extent)
    {
        // The commit enumerates the extents without the mount lock.
        Invariant.Require(!_transaction.IsCommitting);
        extent = default;
        if (_free.Count == 0)
            return false;
        _counters.AddGated(Counter.AllocAllocData);
        var last = _free[^1];
        ulong count = Math.Min(want, last.Count);
        extent = last with { Count = count };
        FreeBlocks -= count;
        AllocatedBlocks += (long)count;
        if (count == last.Count)
            _free.RemoveAt(_free.Count - 1);
        else
            _free[^1] = new FreeExtent(last.Start + count, last.Count - count);
        return true;
    }

    /// <summary>Returns blocks that were allocated in this transaction and never referenced.</summary>
    public void Relinquish(in FreeExtent extent)
    {
        FreeBlocks += extent.Count;
        AllocatedBlocks -= (long)extent.Count;
        if (_free.Count > 0 && extent.End == _free[^1].Start)
            _free[^1] = new FreeExtent(extent.Start, extent.Count + _free[^1].Count);
        else
            _free.Add(extent);
    }

    /// <summary>Whether the blocks were free at the last commit, so that no file would reference them after a
    /// crash.</summary>
    public bool IsNew(in FreeExtent extent) => _taken.Contains(extent);

    /// <inheritdoc/>
    public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
        _transaction.TakeDataAsync(cancellationToken);

    /// <summary>Resets the pool for a new transaction. The commit has returned the unused extents.</summary>
    internal void Begin()
    {
        _free.Clear();
        _taken.Clear();
        FreeBlocks = 0;
    }

    /// <summary>Adds an extent that was taken from the tree.</summary>
    internal void Add(in FreeExtent extent)
    {
        _free.Add(extent);
        _taken.Add(extent);
        FreeBlocks += extent.Count;
    }

    /// <summary>The unused extents, which the commit returns to the tree.</summary>
    internal List<FreeExtent> Free => _free;
}
