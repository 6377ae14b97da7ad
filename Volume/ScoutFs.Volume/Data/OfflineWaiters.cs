using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>The kind of operation that waits for offline data. Archive agents see these values; never renumber
/// them.</summary>
[Flags]
public enum DataWaitOp : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>A read.</summary>
    Read = 1,

    /// <summary>A write.</summary>
    Write = 2,

    /// <summary>A change of size.</summary>
    ChangeSize = 4,
}

/// <summary>A waiting operation, as agents see it.</summary>
/// <param name="Ino">Inode number.</param>
/// <param name="Block">First offline block that it needs.</param>
/// <param name="Op">The kind of operation; the union of all kinds if several wait for one block.</param>
public readonly record struct DataWaiting(ulong Ino, ulong Block, DataWaitOp Op);

/// <summary>One operation that waits for offline data.</summary>
/// <param name="Id">Unique ID, increasing in the order in which waits began.</param>
/// <param name="Ino">Inode number.</param>
/// <param name="Block">First offline block that it needs.</param>
/// <param name="Op">The kind of operation.</param>
/// <param name="SinceMs">When the wait for this block began, in milliseconds since the Unix epoch.</param>
public readonly record struct DataWait(ulong Id, ulong Ino, ulong Block, DataWaitOp Op, long SinceMs);

/// <summary>The operations of this mount that wait for offline data.</summary>
/// <remarks>
/// Guarded by the mount-wide lock. The attempt that saw the offline extent registers the waiter, so no wakeup is lost.
/// A waiter holds neither a lock nor a thread. Waiters are sorted by inode and block, so staging a block finds its
/// waiters without scanning the others.
/// </remarks>
public sealed class OfflineWaiters
{
    private readonly Lock _gate;
    private readonly TimeProvider _time;
    private readonly SortedSet<Place> _waiters = new(PlaceOrder.Instance);

    // The exclusive waiters, indexed separately because they are polled often and there can be many others.
    private readonly SortedSet<Place> _exclusive = new(PlaceOrder.Instance);
    private readonly List<Place> _ending = [];
    private ulong _lastId;
    private TaskCompletionSource? _next;

    /// <summary>Creates an empty set.</summary>
    public OfflineWaiters(Lock gate, TimeProvider time)
    {
        _gate = gate;
        _time = time;
        WaitTimes = new LatencyHistogram(time);
    }

    /// <summary>For each operation that had to wait, the time from its first wait to its end. Thread-safe.</summary>
    public LatencyHistogram WaitTimes { get; }

    /// <summary>Registers a waiter and returns the prerequisite on which the operation waits without its
    /// locks.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="block">First offline block that it needs.</param>
    /// <param name="op">The kind of operation.</param>
    /// <param name="blocksWriters">True if the OS blocks all other writers of the file during the wait.</param>
    public IPrerequisite Add(ulong ino, ulong block, DataWaitOp op, bool blocksWriters = false)
    {
        var waiter = new Waiter(this, op, _time.GetUtcNow().ToUnixTimeMilliseconds());
        waiter.Place = new Place(ino, block, ++_lastId, waiter);
        _ = _waiters.Add(waiter.Place);
        if (blocksWriters)
            _ = _exclusive.Add(waiter.Place);
        _next?.SetResult();
        _next = null;
        return waiter;
    }

    /// <summary>Completes when the next waiter is registered.</summary>
    public Task NextAsync() =>
        (_next ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Wakes the waiters for a range of blocks so that they retry.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="firstBlock">First block.</param>
    /// <param name="endBlock">Block after the range.</param>
    public void Wake(ulong ino, ulong firstBlock, ulong endBlock)
    {
        if (endBlock > firstBlock)
            _ = End(ino, ino, firstBlock, endBlock - 1, DataWaitOp.None, FsError.None);
    }

    /// <summary>Wakes all waiters for a range of inodes so that they retry, because another mount may have changed the
    /// inodes.</summary>
    public void Wake(ulong firstIno, ulong lastIno) =>
        End(firstIno, lastIno, 0, ulong.MaxValue, DataWaitOp.None, FsError.None);

    /// <summary>Finds an operation that waits for an inode.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="blocksWriters">True to find only a waiter that blocks all other writers of the file.</param>
    /// <returns>The unique ID of the wait, or 0 if there is none.</returns>
    public ulong Find(ulong ino, bool blocksWriters)
    {
        var waiters = blocksWriters ? _exclusive : _waiters;
        return waiters.Count == 0 ? 0 : Between(waiters, ino, 0, ino, ulong.MaxValue).Min.Id;
    }

    /// <summary>Fails the matching waiters with an error.</summary>
    /// <returns>The number of waiters failed.</returns>
    public int Fail(ulong ino, ulong firstBlock, ulong lastBlock, DataWaitOp ops, FsError error) =>
        End(ino, ino, firstBlock, lastBlock, ops, error);

    /// <summary>Fails every waiter, because the mount is isolated.</summary>
    public void FailAll(FsError error)
    {
        foreach (var place in _waiters)
            _ = place.Waiter!.Done.TrySetResult(error);
        _waiters.Clear();
        _exclusive.Clear();
    }

    /// <summary>Lists the waiters after a position, in order. Waiters for the same block are merged.</summary>
    public List<DataWaiting> List(ulong afterIno, ulong afterBlock, int limit)
    {
        var found = new List<DataWaiting>();
        if (afterBlock == ulong.MaxValue && afterIno == ulong.MaxValue)
            return found;
        ulong ino = afterBlock == ulong.MaxValue ? afterIno + 1 : afterIno;
        foreach (var place in Between(_waiters, ino, afterBlock + 1, ulong.MaxValue, ulong.MaxValue))
        {
            var op = place.Waiter!.Op;
            if (found.Count > 0 && found[^1] is var last && last.Ino == place.Ino && last.Block == place.Block)
                found[^1] = last with { Op = last.Op | op };
            else if (found.Count < limit)
                found.Add(new DataWaiting(place.Ino, place.Block, op));
            else
                break;
        }

        return found;
    }

    /// <summary>Lists the waits that began after a given one, sorted by inode and block.</summary>
    /// <param name="afterId">ID of the given wait; 0 lists all.</param>
    /// <param name="found">Cleared, then filled with the waits.</param>
    public void ListLater(ulong afterId, List<DataWait> found)
    {
        found.Clear();
        if (afterId >= _lastId)
            return;
        foreach (var place in _waiters)
        {
            if (place.Id > afterId)
                found.Add(new DataWait(place.Id, place.Ino, place.Block, place.Waiter!.Op, place.Waiter.SinceMs));
        }
    }

    // Returns an inclusive range without scanning other waiters.
    private static SortedSet<Place> Between(
        SortedSet<Place> waiters, ulong firstIno, ulong firstBlock, ulong lastIno, ulong lastBlock) =>
        waiters.GetViewBetween(
            new Place(firstIno, firstBlock, 0, null), new Place(lastIno, lastBlock, ulong.MaxValue, null));

    private int End(
        ulong firstIno, ulong lastIno, ulong firstBlock, ulong lastBlock, DataWaitOp ops, FsError error)
    {
        if (_waiters.Count == 0 || firstBlock > lastBlock)
            return 0;
        _ending.Clear();
        foreach (var place in Between(_waiters, firstIno, firstBlock, lastIno, lastBlock))
        {
            if (error == FsError.None || (place.Waiter!.Op & ops) != 0)
                _ending.Add(place);
        }

        foreach (var place in _ending)
        {
            Remove(place);
            _ = place.Waiter!.Done.TrySetResult(error);
        }

        return _ending.Count;
    }

    private void Remove(Place place)
    {
        _ = _waiters.Remove(place);
        _ = _exclusive.Remove(place);
    }

    // Waiter is null in a search key.
    private readonly record struct Place(ulong Ino, ulong Block, ulong Id, Waiter? Waiter);

    private sealed class PlaceOrder : IComparer<Place>
    {
        public static readonly PlaceOrder Instance = new();

        public int Compare(Place left, Place right) =>
            (left.Ino, left.Block, left.Id).CompareTo((right.Ino, right.Block, right.Id));
    }

    private sealed class Waiter(OfflineWaiters owner, DataWaitOp op, long sinceMs) : IPrerequisite
    {
        public readonly TaskCompletionSource<FsError> Done = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Place Place { get; set; }

        public DataWaitOp Op { get; } = op;

        public long SinceMs { get; } = sinceMs;

        public LatencyTimer StartTimer() => owner.WaitTimes.Start();

        public async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken)
        {
            var error = await Done.Task.OrCancelledAsync(cancellationToken);
            if (error == FsError.Cancelled)
            {
                lock (owner._gate)
                    owner.Remove(Place);
            }

            return error;
        }
    }
}

/// <summary>Searches for offline extents.</summary>
public static class OfflineExtents
{
    /// <summary>Finds the first offline block of a range. Returns false to retry.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="start">First block.</param>
    /// <param name="end">Block after the range.</param>
    /// <param name="block">The block, or <c>ulong.MaxValue</c> if there is none.</param>
    public static bool FindFirst(
        OperationContext context, in InodeHandle inode, ulong start, ulong end, out ulong block)
    {
        block = ulong.MaxValue;
        while (start < end)
        {
            if (!FileExtents.Next(context, inode, start, out bool isFound, out var extent))
                return false;
            if (!isFound || extent.Start >= end)
                return true;
            if (extent.IsOffline)
            {
                block = Math.Max(start, extent.Start);
                return true;
            }

            start = extent.End;
        }

        return true;
    }
}
