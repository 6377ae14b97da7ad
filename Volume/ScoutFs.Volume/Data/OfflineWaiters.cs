using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>What waits for staged data; the archive agent's values, never renumber (engine §8.9).</summary>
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
/// <param name="Op">What it does; all of it, where several wait for one block.</param>
public readonly record struct DataWaiting(ulong Ino, ulong Block, DataWaitOp Op);

/// <summary>One operation that waits for offline data.</summary>
/// <param name="Id">A number of its own; greater ones began to wait later.</param>
/// <param name="Ino">Inode number.</param>
/// <param name="Block">First offline block that it needs.</param>
/// <param name="Op">What it does.</param>
/// <param name="SinceMs">When it began to wait for that block, in milliseconds since 1970.</param>
public readonly record struct DataWait(ulong Id, ulong Ino, ulong Block, DataWaitOp Op, long SinceMs);

/// <summary>Operations of this mount that wait for offline data (engine §8.9).</summary>
/// <remarks>
/// Guarded by the gate. A waiter is registered by the attempt that saw the offline extent, so no wake-up is lost; it
/// holds neither a lock nor a thread. They are kept in the order of inode and block, so that whoever stages a block
/// meets those who wait for it, however many wait for others.
/// </remarks>
public sealed class OfflineWaiters
{
    private readonly Lock _gate;
    private readonly TimeProvider _time;
    private readonly SortedSet<Place> _waiters = new(PlaceOrder.Instance);

    // Those of them that are alone: they are asked for again and again, beside any number of others.
    private readonly SortedSet<Place> _alone = new(PlaceOrder.Instance);
    private readonly List<Place> _ending = [];
    private ulong _lastId;
    private TaskCompletionSource? _next;

    /// <summary>Creates the set, empty.</summary>
    public OfflineWaiters(Lock gate, TimeProvider time)
    {
        _gate = gate;
        _time = time;
    }

    /// <summary>Registers a waiter; it is the operation's need, which gives its locks back.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="block">First offline block that it needs.</param>
    /// <param name="op">What it does.</param>
    /// <param name="isAlone">While it waits, the system lets nobody else write to the file.</param>
    public IPrerequisite Add(ulong ino, ulong block, DataWaitOp op, bool isAlone = false)
    {
        var waiter = new Waiter(this, op, _time.GetUtcNow().ToUnixTimeMilliseconds());
        waiter.Place = new Place(ino, block, ++_lastId, waiter);
        _ = _waiters.Add(waiter.Place);
        if (isAlone)
            _ = _alone.Add(waiter.Place);
        _next?.SetResult();
        _next = null;
        return waiter;
    }

    /// <summary>Completes when the next waiter is registered.</summary>
    public Task NextAsync() =>
        (_next ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Wakes those that wait for blocks of a range, to look again.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="firstBlock">First block.</param>
    /// <param name="endBlock">Block behind the last.</param>
    public void Wake(ulong ino, ulong firstBlock, ulong endBlock)
    {
        if (endBlock > firstBlock)
            _ = End(ino, ino, firstBlock, endBlock - 1, DataWaitOp.None, FsError.None);
    }

    /// <summary>Wakes all that wait for any of some inodes, to look again: another mount may have changed
    /// them.</summary>
    public void Wake(ulong firstIno, ulong lastIno) =>
        End(firstIno, lastIno, 0, ulong.MaxValue, DataWaitOp.None, FsError.None);

    /// <summary>Finds an operation that waits for an inode.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="isAlone">Only one that keeps everybody else from writing to the file while it waits.</param>
    /// <returns>A number of its own for each wait; 0: there is none.</returns>
    public ulong Find(ulong ino, bool isAlone)
    {
        var waiters = isAlone ? _alone : _waiters;
        return waiters.Count == 0 ? 0 : Between(waiters, ino, 0, ino, ulong.MaxValue).Min.Id;
    }

    /// <summary>Ends waiters with an error (engine §8.9).</summary>
    /// <returns>How many there were.</returns>
    public int Fail(ulong ino, ulong firstBlock, ulong lastBlock, DataWaitOp ops, FsError error) =>
        End(ino, ino, firstBlock, lastBlock, ops, error);

    /// <summary>Ends every waiter: the mount is cut off.</summary>
    public void FailAll(FsError error)
    {
        foreach (var place in _waiters)
            _ = place.Waiter!.Done.TrySetResult(error);
        _waiters.Clear();
        _alone.Clear();
    }

    /// <summary>The waiters behind a place, in order; those for one block as one.</summary>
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

    /// <summary>Lists each waiter that began after another, by inode and block.</summary>
    /// <param name="afterId">Number of that other; 0: all.</param>
    /// <param name="found">Receives them; emptied first.</param>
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

    // From a place to another, both included; found without looking at others.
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
        _ = _alone.Remove(place);
    }

    // Without a waiter: a place to search for.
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
    /// <summary>Finds the first offline block of a range. False: attempt again.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="start">First block.</param>
    /// <param name="end">Block behind the last.</param>
    /// <param name="block">The block, or all ones when there is none.</param>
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
