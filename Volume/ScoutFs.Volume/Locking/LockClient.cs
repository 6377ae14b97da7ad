using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Locking;

/// <summary>Manages the cluster locks of one mount.</summary>
/// <remarks>
/// <para><b>Threading.</b> Members are called with the mount lock held and only queue messages. The exception is
/// <see cref="WaitAsync"/>, which takes the mount lock itself and must be awaited without it.</para>
/// <para><b>Invariants.</b> (1) A lock is never downgraded below the mode that its users need. (2) Each lock has at
/// most one outstanding request to the leader. (3) A lock's invalidations are processed and answered one at a time, in
/// arrival order. (4) During an invalidation, new users of the new mode may enter, and all others wait. (5) An
/// invalidation does not start until any page cache lease on the old mode has been returned.</para>
/// </remarks>
public sealed partial class LockClient : ILockMessages
{
    private readonly Lock _gate;
    private readonly ILockTransport _transport;
    private readonly ILockInvalidation _invalidation;
    private readonly TimeProvider _time;
    private readonly Counters _counters;
    private readonly Dictionary<ItemKey, ClusterLock> _locks = new(ByStartKey.Instance);
    private readonly SortedSet<ItemKey> _keys = [];
    private readonly LinkedList<ClusterLock> _idle = [];
    private ulong _refreshGeneration;
    private bool _isShutDown;

    /// <summary>Creates a lock client that holds no locks.</summary>
    /// <param name="gate">The mount lock.</param>
    /// <param name="transport">The connection to the leader.</param>
    /// <param name="invalidation">Called before a lock is downgraded.</param>
    /// <param name="idleLimit">The number of idle locks to cache, 32..100000.</param>
    /// <param name="time">Clock.</param>
    /// <param name="counters">Counters of the node.</param>
    public LockClient(
        Lock gate,
        ILockTransport transport,
        ILockInvalidation invalidation,
        int idleLimit,
        TimeProvider time,
        Counters counters)
    {
        Invariant.Require(idleLimit is >= 32 and <= 100_000);
        _gate = gate;
        _transport = transport;
        _invalidation = invalidation;
        _time = time;
        _counters = counters;
        IdleLimit = idleLimit;
        WaitTimes = new LatencyHistogram(time);
    }

    /// <summary>Idle locks to keep, 32..100000; may change at any time.</summary>
    public int IdleLimit { get; set; }

    /// <summary>The number of cached locks, in any mode.</summary>
    public int Count => _locks.Count;

    /// <summary>The number of operations waiting for a lock. For diagnostics; may be read from any thread.</summary>
    public int WaitingCount { get; private set; }

    /// <summary>The number of grants so far. Used to order reads of the roots relative to grants.</summary>
    public ulong GrantStamp { get; private set; }

    /// <summary>True after <see cref="Isolate"/>.</summary>
    public bool IsIsolated { get; private set; }

    /// <summary>Called when the leader learns of a lock's lower mode, for tests of what the mount still holds. The
    /// mount lock is held.</summary>
    internal Action<ClusterLock>? Downgraded { get; set; }

    /// <summary>Acquires a lock if it is granted in a sufficient mode that is not being invalidated.</summary>
    /// <returns>True if the caller is now a user of <paramref name="mode"/> and must call
    /// <see cref="Release"/>.</returns>
    public bool TryAcquire(in LockRange range, LockMode mode, out ClusterLock clusterLock)
    {
        if (_locks.TryGetValue(range.Start, out clusterLock!) && Satisfies(clusterLock, mode))
        {
            Enter(clusterLock, mode);
            return true;
        }

        return false;
    }

    /// <summary>Finds a lock that is granted in a sufficient mode, without becoming its user.</summary>
    /// <remarks>Sufficient for work that ends before the mount lock is released. Otherwise, call
    /// <see cref="Enter"/>.</remarks>
    public bool TryFind(in LockRange range, LockMode mode, out ClusterLock clusterLock) =>
        _locks.TryGetValue(range.Start, out clusterLock!) && Satisfies(clusterLock, mode);

    /// <summary>Finds a lock that is granted for reading and is not about to be released; otherwise null.</summary>
    public ClusterLock? FindRetained(in LockRange range) =>
        _locks.GetValueOrDefault(range.Start) is { } held && IsReadable(held.Mode) && (held.IsKept || !held.IsContended)
            ? held
            : null;

    /// <summary>Becomes a user of a lock that <see cref="TryFind"/> returned. The mount lock must have been held since
    /// then.</summary>
    public void Enter(ClusterLock clusterLock, LockMode mode)
    {
        _counters.AddGated(Counter.LockLock);
        clusterLock.Users[(int)mode]++;
        Unlist(clusterLock);
    }

    /// <summary>Records a change that the caller made without becoming a user.</summary>
    public static void MarkDirty(ClusterLock clusterLock, ulong transSeq)
    {
        clusterLock.DirtyTransSeq = transSeq;
        clusterLock.Contention?.OnChange();
    }

    /// <summary>Acquires a lock, waiting for the leader if necessary. Takes the mount lock itself.</summary>
    /// <remarks>A wait is reported for <c>ino</c>, the inode that the caller needs the lock for, or 0.</remarks>
    /// <returns>None with the lock; Isolated or Cancelled.</returns>
    public ValueTask<(FsError Error, ClusterLock? Lock)> WaitAsync(
        LockRange range, LockMode mode, CancellationToken cancellationToken, ulong ino = 0)
    {
        lock (_gate)
        {
            if (IsIsolated || _isShutDown)
                return new((FsError.Isolated, null));
            if (TryAcquire(range, mode, out var granted))
                return new((FsError.None, granted));
            _counters.AddGated(Counter.LockWait);
            ShrinkOne();
            return WaitSlowAsync(range, mode, ino, cancellationToken);
        }
    }

    /// <summary>Releases one use of a lock.</summary>
    /// <param name="clusterLock">The lock.</param>
    /// <param name="mode">Mode it was acquired in.</param>
    /// <param name="transSeq">The open transaction, which a writer may have dirtied.</param>
    public void Release(ClusterLock clusterLock, LockMode mode, ulong transSeq)
    {
        ref int users = ref clusterLock.Users[(int)mode];
        Invariant.Require(users > 0);
        users--;
        _counters.AddGated(Counter.LockUnlock);
        if (mode != LockMode.Read)
            MarkDirty(clusterLock, transSeq);
        if (clusterLock.InvalidationCount > 0)
            StartInvalidation(clusterLock);
        Settle(clusterLock);
    }

    /// <inheritdoc/>
    public void OnGrant(in WireLock grant)
    {
        if (!_locks.TryGetValue(grant.Key, out var clusterLock) || !clusterLock.IsRequested)
            return;
        _counters.AddGated(Counter.LockGrantResponse);
        GrantStamp++;
        var mode = (LockMode)grant.NewMode;
        if (IsReadable(mode) && !IsReadable(clusterLock.Mode))
        {
            clusterLock.RefreshGeneration = ++_refreshGeneration;
            clusterLock.GrantStamp = GrantStamp;
        }

        bool isDowngrade = !Covers(mode, clusterLock.Mode) && clusterLock.Mode != LockMode.Null;
        clusterLock.Mode = mode;
        if (isDowngrade)
            Downgraded?.Invoke(clusterLock);
        clusterLock.WriteSeq = grant.WriteSeq;
        clusterLock.IsRequested = false;
        StartHoldTime(clusterLock);

        // Reserve the lock for its waiters. Otherwise an invalidation right after the grant could take it before they
        // wake up, and two mounts could livelock by passing it back and forth.
        foreach (var waiter in CollectionsMarshal.AsSpan(clusterLock.Waiters))
        {
            if (waiter.IsPromised || !Covers(mode, waiter.Mode))
                continue;
            waiter.IsPromised = true;
            clusterLock.PromisedCount++;
        }

        Wake(clusterLock);
        Settle(clusterLock);
    }

    /// <inheritdoc/>
    public void OnInvalidate(ulong requestId, in WireLock request)
    {
        _counters.AddGated(Counter.LockInvalidateRequest);
        if (!_locks.TryGetValue(request.Key, out var clusterLock) || _isShutDown)
        {
            Answer(requestId, request, LockMode.Null);
            return;
        }

        clusterLock.Invalidations.Enqueue((requestId, request));
        Unlist(clusterLock);
        KeepWhileBusy(clusterLock);
        StartInvalidation(clusterLock);
    }

    /// <inheritdoc/>
    public void OnRecover(ulong requestId, in ItemKey from)
    {
        _counters.AddGated(Counter.LockRecoverRequest);
        Span<WireLock> found = stackalloc WireLock[WireLockRecover.MaxLocks];
        int count = 0;
        foreach (var key in _keys.GetViewBetween(from, ItemKey.Max))
        {
            if (count == found.Length)
                break;
            var clusterLock = _locks[key];

            // Report the old mode during an invalidation, because changes made under it may not be committed yet.
            var mode = clusterLock.InvalidatingMode != LockMode.Null
                ? clusterLock.InvalidatingMode
                : clusterLock.Mode;
            found[count++] = new WireLock
            {
                Key = key,
                WriteSeq = clusterLock.WriteSeq,
                OldMode = (byte)mode,
                NewMode = (byte)mode,
            };
        }

        _transport.ReplyToRecovery(requestId, found[..count]);
    }

    /// <summary>
    /// Starts the first phase of unmounting: rejects new users and answers invalidations without flushing.
    /// </summary>
    public void ShutDown()
    {
        _isShutDown = true;
        WakeAll();
        foreach (var clusterLock in _locks.Values)
        {
            while (clusterLock.InvalidationCount > (clusterLock.IsInvalidating ? 1 : 0))
            {
                var (requestId, message) = clusterLock.Invalidations.Dequeue();
                Answer(requestId, message, LockMode.Null);
            }
        }
    }

    /// <summary>Marks the mount as isolated. Every waiter fails with Isolated.</summary>
    public void Isolate()
    {
        IsIsolated = true;
        WakeAll();
    }

    /// <summary>All locks, unordered. The caller holds the mount lock.</summary>
    public IReadOnlyCollection<ClusterLock> All => _locks.Values;

    /// <summary>Lists the held locks, unordered, for tests that check for conflicts. A lock that is being invalidated
    /// is listed with its old mode.</summary>
    internal IEnumerable<(ItemKey Key, LockMode Mode)> ListHeld()
    {
        foreach (var (key, held) in _locks)
            yield return (key, held.InvalidatingMode == LockMode.Null ? held.Mode : held.InvalidatingMode);
    }

    /// <summary>Counts the users of all locks, for tests that check for leaks.</summary>
    public int CountUsers()
    {
        int users = 0;
        foreach (var clusterLock in _locks.Values)
            users += clusterLock.CountUsers;
        return users;
    }

    private static bool IsReadable(LockMode mode) => mode is LockMode.Read or LockMode.Write;

    // While a downgrade is pending, admit only users of the new mode, unless the lock is being retained or is leased.
    private static bool Satisfies(ClusterLock clusterLock, LockMode mode)
    {
        if (!Covers(clusterLock.Mode, mode))
            return false;
        if (clusterLock.InvalidationCount == 0
            || Covers((LockMode)clusterLock.Invalidations.Peek().Message.NewMode, mode))
        {
            return true;
        }

        clusterLock.Contention!.OnUse(mode);
        return IsInvalidationDeferred(clusterLock);
    }

    private static bool Covers(LockMode granted, LockMode wanted) =>
        granted == wanted || (granted == LockMode.Write && wanted == LockMode.Read);

    private async ValueTask<(FsError Error, ClusterLock? Lock)> WaitSlowAsync(
        LockRange range, LockMode mode, ulong ino, CancellationToken cancellationToken)
    {
        // The caller holds the mount lock until the first await. After that, this method takes it itself.
        var waiter = new LockWaiter(mode) { Ino = ino, Timer = WaitTimes.Start() };
        using var scope = new WaitScope(this, range, waiter);
        var clusterLock = AddWaiter(range, waiter, out var changed);
        while (true)
        {
            bool isCancelled = await changed.OrCancelledAsync(cancellationToken) != FsError.None;
            lock (_gate)
            {
                _ = clusterLock.Waiters!.Remove(waiter);
                WaitingCount--;
                if (clusterLock.Waiters.Count == 0)
                    clusterLock.Waiters = null;
                if (waiter.IsPromised)
                    clusterLock.PromisedCount--;
                if (isCancelled || IsIsolated || _isShutDown)
                {
                    _counters.AddGated(Counter.LockLockError);
                    if (waiter.IsPromised)
                    {
                        StartInvalidation(clusterLock);
                        Settle(clusterLock);
                    }

                    return (isCancelled ? FsError.Cancelled : FsError.Isolated, null);
                }

                if (waiter.IsPromised)
                {
                    Enter(clusterLock, mode);
                    return (FsError.None, clusterLock);
                }

                if (TryAcquire(range, mode, out var granted))
                    return (FsError.None, granted);
                clusterLock = AddWaiter(range, waiter, out changed);
            }
        }
    }

    // Registers a waiter and requests the mode if necessary. The changed task completes when the waiter should retry.
    private ClusterLock AddWaiter(in LockRange range, LockWaiter waiter, out Task changed)
    {
        var mode = waiter.Mode;
        if (!_locks.TryGetValue(range.Start, out var clusterLock))
        {
            _counters.AddGated(Counter.LockAlloc);
            clusterLock = new ClusterLock(range) { Contention = FindContention(range.Start) };
            _locks.Add(range.Start, clusterLock);
            _ = _keys.Add(range.Start);
        }

        Unlist(clusterLock);
        if (clusterLock.InvalidationCount > 0)
            clusterLock.Contention!.IsMissed = true;
        else if (!clusterLock.IsRequested && !Covers(clusterLock.Mode, mode))
            Request(clusterLock, mode);

        clusterLock.Changed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed = clusterLock.Changed.Task;
        (clusterLock.Waiters ??= []).Add(waiter);
        WaitingCount++;
        return clusterLock;
    }

    private void StartInvalidation(ClusterLock clusterLock)
    {
        if (clusterLock.IsInvalidating || clusterLock.IsKept || clusterLock.InvalidationCount == 0
            || clusterLock.PromisedCount > 0)
        {
            return;
        }

        if (IsBlockedByLease(clusterLock))
        {
            clusterLock.Lease!.Ended ??= RevokeLeaseAsync(clusterLock, clusterLock.Lease);
            return;
        }

        // An invalidation must never raise the mode. After a leader change, the new leader may request a downgrade from
        // a mode that this mount has already released.
        var mode = (LockMode)clusterLock.Invalidations.Peek().Message.NewMode;
        if (!Covers(clusterLock.Mode, mode))
            mode = LockMode.Null;
        for (var users = LockMode.Read; users <= LockMode.WriteOnly; users++)
        {
            if (clusterLock.Users[(int)users] > 0 && !Covers(mode, users))
                return;
        }

        clusterLock.IsInvalidating = true;
        clusterLock.Contention!.BeginRelease();
        clusterLock.InvalidatingMode = clusterLock.Mode;
        clusterLock.Mode = mode;
        _ = InvalidateAsync(clusterLock, clusterLock.InvalidatingMode, mode);
    }

    private async Task InvalidateAsync(ClusterLock clusterLock, LockMode from, LockMode to)
    {
        await Task.Yield();
        _counters.Add(Counter.LockInvalidateWork);
        if (from != to && from != LockMode.Null)
            await _invalidation.InvalidateAsync(clusterLock, from, to);
        lock (_gate)
        {
            var (requestId, message) = clusterLock.Invalidations.Dequeue();
            clusterLock.InvalidatingMode = LockMode.Null;
            clusterLock.IsInvalidating = false;
            clusterLock.Contention!.EndRelease(from, to);
            Downgraded?.Invoke(clusterLock);
            Answer(requestId, message, to);
            StartInvalidation(clusterLock);
            RequestAgain(clusterLock);
            Settle(clusterLock);
        }
    }

    // Caches an idle lock that is still granted, because it may be reused soon. Frees one that is not granted.
    private void Settle(ClusterLock clusterLock)
    {
        if (!clusterLock.IsIdle || clusterLock.IdleNode is not null)
            return;
        if (clusterLock.Mode == LockMode.Null && clusterLock.Changed is null)
        {
            _counters.AddGated(Counter.LockFree);
            _ = _locks.Remove(clusterLock.Range.Start);
            _ = _keys.Remove(clusterLock.Range.Start);
            return;
        }

        clusterLock.IdleNode = _idle.AddLast(clusterLock);
    }

    private void Unlist(ClusterLock clusterLock)
    {
        if (clusterLock.IdleNode is null)
            return;
        _idle.Remove(clusterLock.IdleNode);
        clusterLock.IdleNode = null;
    }

    // Releases one idle lock at a time, because a bulk release would flood the leader.
    private void ShrinkOne()
    {
        if (_locks.Count <= IdleLimit || _idle.First is not { } oldest)
            return;
        var clusterLock = oldest.Value;
        Unlist(clusterLock);
        if (clusterLock.Mode == LockMode.Null)
        {
            // The lock's waiter was canceled.
            clusterLock.Changed = null;
            Settle(clusterLock);
            return;
        }

        _counters.AddGated(Counter.LockShrinkAttempted);
        Request(clusterLock, LockMode.Null);
    }

    private void Request(ClusterLock clusterLock, LockMode mode)
    {
        _counters.AddGated(Counter.LockGrantRequest);
        clusterLock.IsRequested = true;
        clusterLock.Contention?.OnRequest();
        if (mode == LockMode.Read && clusterLock.Contention is { ExpectsWrite: true })
            mode = LockMode.Write;
        (clusterLock.RequestedMode, clusterLock.RequestedAt) = (mode, _time.GetTimestamp());
        if (BackoffOf(clusterLock) > TimeSpan.Zero)
            _ = RequestLaterAsync(clusterLock, mode);
        else
            SendRequest(clusterLock, mode);
    }

    private void SendRequest(ClusterLock clusterLock, LockMode mode) => _transport.Request(new WireLock
    {
        Key = clusterLock.Range.Start,
        OldMode = (byte)clusterLock.Mode,
        NewMode = (byte)mode,
    });

    private void Answer(ulong requestId, WireLock message, LockMode mode)
    {
        _counters.AddGated(Counter.LockInvalidateResponse);
        message.NewMode = (byte)mode;
        _transport.AckInvalidation(requestId, message);
    }

    private void WakeAll()
    {
        foreach (var clusterLock in _locks.Values)
            Wake(clusterLock);
    }

    private static void Wake(ClusterLock clusterLock)
    {
        var changed = clusterLock.Changed;
        clusterLock.Changed = null;
        _ = changed?.TrySetResult();
    }

    // Start keys differ in only a few, widely separated bits, so this is cheaper than hashing every field.
    private sealed class ByStartKey : IEqualityComparer<ItemKey>
    {
        public static readonly ByStartKey Instance = new();

        public bool Equals(ItemKey left, ItemKey right) => left == right;

        public int GetHashCode(ItemKey key)
        {
            ulong mixed = (key.First.Value >> 10) + (key.Second.Value >> 10)
                + ((ulong)key.Zone << 40) + ((ulong)key.Type << 48);
            return (int)((mixed * 0x9e3779b97f4a7c15) >> 33);
        }
    }
}
