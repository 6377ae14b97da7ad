using System;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Locking;

/// <summary>Briefly retains contended locks to reduce lock handoffs (docs/internals/locking.md).</summary>
public sealed partial class LockClient
{
    // The timer resolution, and the longest time for which a lock is retained while another mount waits.
    private static readonly TimeSpan MinKept = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxKept = TimeSpan.FromMilliseconds(20);

    // Between writers that keep missing a lock, the time doubles with each handoff, up to these limits.
    private const int MaxDoublings = 3;
    private static readonly TimeSpan MaxKeptFromWriters = TimeSpan.FromMilliseconds(64);

    // Time for a Linux leader to send its grant, and for the Linux mount to wake the task that waits for it.
    private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(5);

    // The relocation budget for each grant of a lock that was recently invalidated. It limits file fragmentation.
    private const int BlocksToMove = 64;
    private static readonly TimeSpan RecentWindow = TimeSpan.FromSeconds(1);

    // A direct-mapped table of recently invalidated locks. A colliding lock replaces the entry.
    private readonly (ItemKey Key, long At)[] _taken = new (ItemKey, long)[64];

    /// <summary>Returns whether kernel-module nodes may share the volume. They retain no locks, so long hold times
    /// would starve them. Called with the mount lock held.</summary>
    public Func<bool> MayHaveLinux { get; set; } = static () => false;

    /// <summary>Whether a lock is held in a mode that allows reading. Does not count as a use.</summary>
    public bool IsReadable(in LockRange range) =>
        _locks.TryGetValue(range.Start, out var held) && IsReadable(held.Mode);

    // Readers never wait for more than the plain hold time.
    private static int DoublingsOf(ClusterLock clusterLock) =>
        clusterLock.Invalidations.TryPeek(out var next) && (LockMode)next.Message.NewMode == LockMode.Null
            ? Math.Max(0, clusterLock.MissCount - 1)
            : 0;

    private bool IsWithinHoldTime(ClusterLock clusterLock) => _time.GetElapsedTime(clusterLock.Since).Ticks
        < Math.Min(clusterLock.RetainFor.Ticks << DoublingsOf(clusterLock), MaxKeptFromWriters.Ticks);

    // Called on a grant. Retaining a lock for as long as its last handoff took at most doubles the other mounts' wait.
    private void AllowKeeping(ClusterLock clusterLock)
    {
        var timeout = clusterLock.GivingUp < MaxKept ? clusterLock.GivingUp : MaxKept;
        clusterLock.RetainFor = !clusterLock.IsMissed ? TimeSpan.Zero : timeout > MinKept ? timeout : MinKept;
        bool isFoughtOver = clusterLock is { IsMissed: true, Mode: LockMode.Write } && !MayHaveLinux();
        clusterLock.MissCount = (byte)(isFoughtOver ? Math.Min(clusterLock.MissCount + 1, MaxDoublings + 1) : 0);
        clusterLock.IsMissed = false;
        clusterLock.Since = _time.GetTimestamp();
        var (key, at) = TakenAt(clusterLock.Range.Start);
        bool isContended = key == clusterLock.Range.Start && at != 0 && _time.GetElapsedTime(at) < RecentWindow;
        clusterLock.MovableBlocks = isContended ? BlocksToMove : 0;
    }

    private ref (ItemKey Key, long At) TakenAt(in ItemKey key) =>
        ref _taken[(uint)ByStartKey.Instance.GetHashCode(key) % (uint)_taken.Length];

    // A Linux mount returns a lock unused if the invalidation arrives with the grant. Under a Linux leader it does
    // whenever this mount requests a lock right after giving it up, and the Linux mount starves.
    private TimeSpan BackoffOf(ClusterLock clusterLock)
    {
        var (key, at) = TakenAt(clusterLock.Range.Start);
        if (!_transport.IsLedByLinux || key != clusterLock.Range.Start)
            return TimeSpan.Zero;
        long ticks = Math.Clamp(clusterLock.GivingUp.Ticks, MinBackoff.Ticks, MaxKept.Ticks);
        return TimeSpan.FromTicks(ticks) - _time.GetElapsedTime(at);
    }

    // A further downgrade restarts the backoff; there are at most two, from write to read to null.
    private async Task RequestLaterAsync(ClusterLock clusterLock, LockMode mode)
    {
        while (true)
        {
            await Task.Delay(MinKept, _time);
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
        if (clusterLock.IsKept || clusterLock.IsInvalidating || !IsWithinHoldTime(clusterLock))
            return;
        clusterLock.IsKept = true;
        clusterLock.IsBusy = true;
        _ = KeepAsync(clusterLock);
    }

    private async Task KeepAsync(ClusterLock clusterLock)
    {
        long usedAt = _time.GetTimestamp();
        while (true)
        {
            await Task.Delay(MinKept, _time);
            lock (_gate)
            {
                if (clusterLock.IsBusy)
                    usedAt = _time.GetTimestamp();

                // A writer's pause that is shorter than a handoff is cheaper to wait out.
                bool isBusy = clusterLock.IsBusy
                    || (DoublingsOf(clusterLock) > 0 && _time.GetElapsedTime(usedAt) < clusterLock.RetainFor);
                clusterLock.IsBusy = false;
                if (isBusy && !IsIsolated && IsWithinHoldTime(clusterLock))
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
        TakenAt(clusterLock.Range.Start) = (clusterLock.Range.Start, _time.GetTimestamp());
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
