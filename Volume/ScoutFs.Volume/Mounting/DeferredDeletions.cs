using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <summary>Retries deletions that found the inode in use on another mount.</summary>
/// <remarks>That mount may crash, or run a release that does not delete the inode at its last close. Polling takes no
/// cluster lock, and each poll prompts the other mount to read the orphan items (<see cref="OrphanScanner.Watch"/>).
/// Thread-safe.</remarks>
/// <param name="mount">The mount.</param>
internal sealed class DeferredDeletions(Mount mount)
{
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestInterval = TimeSpan.FromSeconds(2);

    // Limits the requests to 100 a second, however many inodes wait.
    private static readonly TimeSpan IntervalPerGroup = TimeSpan.FromMilliseconds(10);

    // Enough for another node to evict an inode that it has only cached.
    private static readonly TimeSpan EvictionTime = TimeSpan.FromSeconds(3);

    // Guarded by the mount-wide lock.
    private readonly SortedSet<ulong> _inos = [];
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _addedAt;

    /// <summary>An inode was deferred so recently that it may be only cached elsewhere, not open.</summary>
    public bool HasRecent
    {
        get
        {
            lock (mount.Gate)
                return _inos.Count > 0 && mount.Time.GetElapsedTime(_addedAt) < EvictionTime;
        }
    }

    /// <summary>Deletes an inode once no other mount uses it.</summary>
    public void Add(ulong ino)
    {
        lock (mount.Gate)
        {
            _ = _inos.Add(ino);
            _addedAt = mount.Time.GetTimestamp();
            _ = _added.TrySetResult();
        }
    }

    /// <summary>Polls until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var interval = FirstInterval;
        while (await WaitAsync(interval, cancellationToken) && !mount.Transaction.IsIsolated)
        {
            bool hasNew;
            List<ulong> inos;
            lock (mount.Gate)
            {
                hasNew = _added.Task.IsCompleted;
                if (hasNew)
                    _added = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                inos = [.. _inos];
            }

            // Other mounts see an orphan item only after its commit.
            if (hasNew)
                _ = await mount.Transaction.SyncAsync(cancellationToken);
            var (_, unused) = await mount.Deletion.ListUnusedByPeersAsync(inos, cancellationToken);
            lock (mount.Gate)
            {
                _inos.ExceptWith(unused);
                unused.ForEach(mount.Deletion.Start);
            }

            interval = hasNew ? FirstInterval : interval * 2 < LongestInterval ? interval * 2 : LongestInterval;
            int groups = inos.DistinctBy(static ino => ino / FormatConstants.LockGroupSize).Count();
            _ = await mount.Time.DelayAsync(FirstInterval + (IntervalPerGroup * groups), cancellationToken);
        }
    }

    // Ends early when an inode is added.
    private async ValueTask<bool> WaitAsync(TimeSpan interval, CancellationToken cancellationToken)
    {
        Task added;
        bool isEmpty;
        lock (mount.Gate)
            (added, isEmpty) = (_added.Task, _inos.Count == 0);
        if (isEmpty)
            return await added.OrCancelledAsync(cancellationToken) == FsError.None;
        using var timeout = new CancellationTokenSource(interval, mount.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        _ = await added.OrCancelledAsync(either.Token);
        return !cancellationToken.IsCancellationRequested;
    }
}
