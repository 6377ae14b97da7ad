using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Locking;

/// <summary>Briefly retains contended locks to reduce lock handoffs (docs/internals/locking.md).</summary>
public sealed partial class LockClient
{
    // The relocation budget for each grant of a lock that was recently invalidated. It limits file fragmentation.
    private const int BlocksToMove = 64;

    // A grant that takes this long has waited for another mount's commit.
    private static readonly TimeSpan MinQueueTime = TimeSpan.FromMilliseconds(10);

    // Keeps the history of locks that were released and freed. Direct-mapped: a colliding lock replaces the entry.
    private readonly LockContention?[] _contentions = new LockContention?[256];

    /// <summary>Returns whether kernel-module nodes may share the volume. They retain no locks, so long hold times
    /// would starve them. Called with the mount lock held.</summary>
    public Func<bool> MayHaveLinux { get; set; } = static () => false;

    /// <summary>The write sequence of a lock that is held for writing, or 0. Does not count as a use.</summary>
    public ulong WriteGrantOf(in LockRange range) =>
        _locks.GetValueOrDefault(range.Start) is { Mode: LockMode.Write } held
        && (held.InvalidationCount == 0 || IsInvalidationDeferred(held)) ? held.WriteSeq : 0;

    private static bool IsInvalidationDeferred(ClusterLock held) => held.IsKept || IsBlockedByLease(held);

    private static bool HasUsers(ClusterLock clusterLock) => clusterLock.CountUsers + clusterLock.PromisedCount > 0;

    private void StartHoldTime(ClusterLock clusterLock)
    {
        bool isPromoted = clusterLock is { RequestedMode: LockMode.Read, Mode: LockMode.Write };
        bool hasQueued = isPromoted || _time.GetElapsedTime(clusterLock.RequestedAt) >= MinQueueTime;
        if (hasQueued)
            clusterLock.Contention ??= new LockContention(clusterLock.Range.Start, _time);
        clusterLock.Contention?.OnGrant(clusterLock.RequestedMode, hasQueued, isPromoted, MayHaveLinux());
        clusterLock.MovableBlocks = clusterLock.Contention is { IsAlternating: true } ? BlocksToMove : 0;
    }

    private LockContention? FindContention(in ItemKey key) =>
        ContentionAt(key) is { } known && known.Key == key ? known : null;

    private ref LockContention? ContentionAt(in ItemKey key) =>
        ref _contentions[(uint)ByStartKey.Instance.GetHashCode(key) % (uint)_contentions.Length];

    // A Linux mount returns a lock unused if the invalidation arrives with the grant. Under a Linux leader it does
    // whenever this mount requests a lock right after giving it up, and the Linux mount starves.
    private TimeSpan BackoffOf(ClusterLock clusterLock) =>
        _transport.IsLedByLinux && clusterLock.Contention is { } contention ? contention.Backoff : TimeSpan.Zero;

    // A further downgrade restarts the backoff; there are at most two, from write to read to null.
    private async Task RequestLaterAsync(ClusterLock clusterLock, LockMode mode)
    {
        while (true)
        {
            await Task.Delay(LockContention.PollInterval, _time);
            lock (_gate)
            {
                if (IsIsolated || _isShutDown)
                    return;
                if (BackoffOf(clusterLock) > TimeSpan.Zero)
                    continue;
                SendRequest(clusterLock, mode);
                return;
            }
        }
    }

    // Called when another mount wants the lock.
    private void KeepWhileBusy(ClusterLock clusterLock)
    {
        var contention = clusterLock.Contention ??= new LockContention(clusterLock.Range.Start, _time);
        if (clusterLock.IsKept || clusterLock.IsInvalidating || !contention.BeginHold(HasUsers(clusterLock)))
            return;
        clusterLock.IsKept = true;
        _ = KeepAsync(clusterLock);
    }

    private async Task KeepAsync(ClusterLock clusterLock)
    {
        var delay = LockContention.PollInterval;
        while (true)
        {
            await Task.Delay(delay, _time);
            lock (_gate)
            {
                delay = clusterLock.Contention!.PollDelay;
                if (!IsIsolated && clusterLock.Contention.ContinueHold(HasUsers(clusterLock)))
                    continue;
                clusterLock.IsKept = false;
                StartInvalidation(clusterLock);
                Settle(clusterLock);
                return;
            }
        }
    }

    // Called after an invalidation. Requests the lock again on behalf of its waiters, so that they need not wake up to
    // do so.
    private void RequestAgain(ClusterLock clusterLock)
    {
        ContentionAt(clusterLock.Range.Start) = clusterLock.Contention;
        var wanted = LockMode.Null;
        bool mayEnter = clusterLock.Waiters is null || IsIsolated || _isShutDown;
        foreach (var waiter in CollectionsMarshal.AsSpan(clusterLock.Waiters))
        {
            mayEnter |= Covers(clusterLock.Mode, waiter.Mode);
            if (wanted == LockMode.Null || Covers(waiter.Mode, wanted))
                wanted = waiter.Mode;
        }

        if (mayEnter)
            Wake(clusterLock);
        else if (clusterLock.InvalidationCount == 0 && !clusterLock.IsRequested)
            Request(clusterLock, wanted);
    }
}
