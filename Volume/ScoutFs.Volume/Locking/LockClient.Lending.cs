using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Locking;

/// <summary>Leases locks to the OS page cache (docs/internals/locking.md).</summary>
public sealed partial class LockClient
{
    // The process must wake up and touch a page before it is invalidated again, and one instruction may need several
    // pages.
    private static readonly TimeSpan MinLeaseTime = TimeSpan.FromMilliseconds(5);

    /// <summary>The number of locks whose invalidation is waiting for a lease holder.</summary>
    public int RevokingLeaseCount { get; private set; }

    /// <summary>Acquires a lock and leases it: the lock is not downgraded below the mode until the holder has flushed
    /// and invalidated the pages that it is about to read. Takes the mount lock itself.</summary>
    /// <param name="range">What the lock covers.</param>
    /// <param name="mode">Read or Write.</param>
    /// <param name="borrower">The lease holder, which must be the same for all of a mount's leases.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="ino">The inode that a wait is reported for, or 0.</param>
    /// <returns>None and the lease, which the caller passes to <see cref="EndFetch"/>; Isolated or Cancelled.</returns>
    public async ValueTask<(FsError Error, PageCacheLease? Lease)> LeaseAsync(
        LockRange range, LockMode mode, IPageCacheLeaseHolder borrower, CancellationToken cancellationToken,
        ulong ino = 0)
    {
        while (true)
        {
            var (error, clusterLock) = await WaitAsync(range, mode, cancellationToken, ino);
            if (clusterLock is null)
                return (error, null);
            PageCacheLease lease;
            lock (_gate)
            {
                lease = clusterLock.Lease ??= new PageCacheLease(borrower);
                bool isOpen = !lease.IsClosed;
                if (isOpen)
                {
                    lease.Mode = Covers(lease.Mode, mode) ? lease.Mode : mode;
                    lease.FetchingCount++;

                    // Operations that blocked on the pending invalidation may now use the lock again. Wake them,
                    // because the lease holder may wait for them.
                    if (clusterLock.InvalidationCount > 0)
                        Wake(clusterLock);
                }

                // Nothing was modified yet, so keep the lock's dirty seq.
                Release(clusterLock, mode, clusterLock.DirtyTransSeq);
                if (isOpen)
                    return (FsError.None, lease);
            }

            if (await lease.Ended!.OrCancelledAsync(cancellationToken) != FsError.None)
                return (FsError.Cancelled, null);
        }
    }

    /// <summary>Reports that the lease holder has finished or abandoned its read. Takes the mount lock
    /// itself.</summary>
    /// <remarks>Until this call, the holder may wait only for operations under this lock, and those operations must not
    /// wait for another mount.</remarks>
    public void EndFetch(PageCacheLease lease)
    {
        lock (_gate)
        {
            Invariant.Require(lease.FetchingCount-- > 0);
            lease.UsableSince ??= _time.GetTimestamp();
        }
    }

    // Requires a pending invalidation. While a lease blocks it, the lock keeps its mode, because writeback may run
    // operations.
    private static bool IsBlockedByLease(ClusterLock clusterLock) => clusterLock.Lease is { } lease
        && !Covers((LockMode)clusterLock.Invalidations.Peek().Message.NewMode, lease.Mode);

    private async Task RevokeLeaseAsync(ClusterLock clusterLock, PageCacheLease lease)
    {
        RevokingLeaseCount++;
        await Task.Yield();
        while (!TryClose(lease))
            await Task.Delay(LockContention.PollInterval, _time);
        await lease.LeaseHolder.FlushAndDropAsync(clusterLock.Range);
        lock (_gate)
        {
            RevokingLeaseCount--;
            clusterLock.Lease = null;
            StartInvalidation(clusterLock);
            Settle(clusterLock);
        }
    }

    // Returns true once the lease is closed to new reads and none is in flight.
    private bool TryClose(PageCacheLease lease)
    {
        lock (_gate)
        {
            lease.IsClosed |= lease.UsableSince is { } since && _time.GetElapsedTime(since) >= MinLeaseTime;
            return lease.IsClosed && lease.FetchingCount == 0;
        }
    }
}
