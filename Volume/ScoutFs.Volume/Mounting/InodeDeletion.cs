using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>Deletes unlinked inodes that no mount uses.</summary>
/// <remarks>
/// <para>A deletion is a series of transactions. Each leaves a valid unlinked inode, and the last removes the inode and
/// its orphan item together, so a deletion can be aborted at any point and restarted. Thread-safe.</para>
/// <para>Inodes are queued by lock group for a few workers. A million unlinked files thus cost a million queued
/// numbers, not a million half-finished deletions, and a batch shares one lock and one open inode map request.</para>
/// <para>An operation that runs out of space waits here for pending deletions, because an application expects the space
/// to be free once unlink has returned.</para>
/// </remarks>
public sealed class InodeDeletion
{
    // One worker can run while another waits for a lock, the leader or a commit. Another starts only when the backlog
    // is large, because inodes that wait for the same worker share a lock and an open inode map request.
    private const int MaxWorkers = 4;
    private const int EnoughForAnother = 256;

    // The group's lock is released after a batch, or after the smaller count if another mount is waiting for it.
    private const int MaxPerLock = 256;
    private const int MinPerLock = 64;

    // 64 MiB.
    private const long PromptCommitBlocks = 16384;

    // How long a worker waits for a batch to fill, unless a caller is draining.
    private static readonly TimeSpan GatherTime = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan DeadlockTimeout = TimeSpan.FromSeconds(10);

    private readonly Mount _mount;
    private readonly ILeader _leader;

    // Guarded by the mount-wide lock. A group is in _groups while its inodes wait for a worker.
    private readonly Dictionary<ulong, Queue<ulong>> _waiting = [];
    private readonly Queue<ulong> _groups = new();
    private readonly HashSet<ulong> _running = [];
    private readonly List<Task> _workers = [];
    private CancellationTokenSource? _gathering;
    private TaskCompletionSource? _batchEnded;
    private long _batchCount;
    private int _waitingCount;
    private int _drainingCount;
    private int _active;
    private bool _isStopped;
    private volatile bool _isAbandoned;

    /// <summary>Creates the deleter of a mount.</summary>
    internal InodeDeletion(Mount mount, ILeader leader)
    {
        _mount = mount;
        _leader = leader;
    }

    /// <summary>Deletes an inode in the background, unless it is in use.</summary>
    public void Start(ulong ino)
    {
        lock (_mount.Gate)
        {
            // Dropping the last reference starts the deletion again.
            if (_mount.Orphans.PostponeIfInUse(ino))
                return;

            // If the inode is already being deleted, leave its entry alone: only that deletion may remove it.
            if (_isStopped || !_running.Add(ino))
                return;
            ulong group = ino / FormatConstants.LockGroupSize;
            if (!_waiting.TryGetValue(group, out var numbers))
            {
                _waiting.Add(group, numbers = new Queue<ulong>());
                _groups.Enqueue(group);
            }

            numbers.Enqueue(ino);
            _waitingCount++;
            if (_active >= MaxWorkers || _waitingCount < _active * EnoughForAnother)
                return;
            _active++;
            _ = _workers.RemoveAll(static worker => worker.IsCompleted);
            _workers.Add(RunWorkerAsync());
        }
    }

    /// <summary>Number of inodes that are queued or being deleted.</summary>
    public int InodeCount
    {
        get
        {
            lock (_mount.Gate)
                return _running.Count;
        }
    }

    /// <summary>Number of completed batches.</summary>
    internal long BatchCount => Interlocked.Read(ref _batchCount);

    /// <summary>Waits for all started deletions.</summary>
    /// <returns>None or Isolated.</returns>
    public async ValueTask<FsError> DrainAsync()
    {
        CancellationTokenSource? gathering;
        lock (_mount.Gate)
        {
            _drainingCount++;
            gathering = _gathering;
            _gathering = null;
        }

        gathering?.Cancel();

        while (true)
        {
            Task[] workers;
            lock (_mount.Gate)
            {
                _ = _workers.RemoveAll(static worker => worker.IsCompleted);
                workers = [.. _workers];
                if (workers.Length == 0)
                {
                    _drainingCount--;
                    return _mount.Transaction.IsIsolated ? FsError.Isolated : FsError.None;
                }
            }

            await Task.WhenAll(workers);
        }
    }

    /// <summary>Waits until <see cref="BatchCount"/> differs from a count.</summary>
    /// <returns>False if nothing is being deleted, or if the wait was canceled.</returns>
    internal async ValueTask<bool> WaitForBatchAsync(long count, CancellationToken cancellationToken)
    {
        Task ended;
        lock (_mount.Gate)
        {
            if (_batchCount != count)
                return true;
            if (_running.Count == 0 || _isStopped || _mount.Transaction.IsIsolated)
                return false;
            _batchEnded ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            ended = _batchEnded.Task;
        }

        // Avoid a deadlock: writeback for a revoked lock may be waiting for the space, while the deletion needs a lock
        // held by the node that waits for that writeback.
        var outcome = ended.OrCancelledAsync(cancellationToken).AsTask();
        while (_mount.InodeCaches is not null
            && await Task.WhenAny(outcome, Task.Delay(DeadlockTimeout, _mount.Time, CancellationToken.None)) != outcome)
        {
            lock (_mount.Gate)
            {
                if (_mount.Locks.RevokingLeaseCount > 0)
                    return false;
            }
        }

        return await outcome == FsError.None;
    }

    /// <summary>Stops after the current inodes and starts no more deletions. The next mount resumes them.</summary>
    public void Abandon()
    {
        lock (_mount.Gate)
        {
            _isStopped = true;
            _waitingCount = 0;
            foreach (var numbers in _waiting.Values)
                _running.ExceptWith(numbers);
            _waiting.Clear();
            _groups.Clear();
            _isAbandoned = true;
        }
    }

    /// <summary>Waits for all started deletions and accepts no more.</summary>
    internal async ValueTask StopAsync()
    {
        lock (_mount.Gate)
            _isStopped = true;
        _ = await DrainAsync();
    }

    /// <summary>Lists the inodes that no other mount uses at present.</summary>
    /// <remarks>Takes no lock: an inode in use elsewhere must not make every mount request its lock at each poll. So
    /// the result only tells which deletions are worth starting.</remarks>
    /// <param name="inos">Inode numbers, ascending.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    internal async ValueTask<(FsError Error, List<ulong> Unused)> ListUnusedByPeersAsync(
        List<ulong> inos, CancellationToken cancellationToken)
    {
        var unused = new List<ulong>();
        ulong group = ulong.MaxValue;
        WireOpenInoMap map = default;
        foreach (ulong ino in inos)
        {
            if (ino / FormatConstants.LockGroupSize != group)
            {
                group = ino / FormatConstants.LockGroupSize;
                (var error, map) = await _leader.OpenInoMapAsync(group, cancellationToken);
                if (error != FsError.None)
                    return (error, unused);
            }

            if (!IsSet(map.Bits, ino))
                unused.Add(ino);
        }

        return (FsError.None, unused);
    }

    private async Task RunWorkerAsync()
    {
        try
        {
            await WorkAsync();
        }
        catch (Exception exception)
        {
            _mount.Isolate("Internal error while deleting an inode: " + exception);
        }

        EndBatch();
    }

    // Runs until the queue is empty. An inode whose deletion failed stays an orphan for the next scan.
    private async Task WorkAsync()
    {
        await Task.Yield();
        var batch = new List<ulong>(MaxPerLock);
        await GatherAsync();
        while (TakeBatch(batch, out ulong group))
        {
            while (batch.Count > 0)
            {
                batch.RemoveRange(0, await DeleteBatchAsync(group, batch, CancellationToken.None));
                EndBatch();
                CommitIfMuchWasFreed();
            }

            await GatherAsync();
        }
    }

    private void EndBatch()
    {
        TaskCompletionSource? ended;
        lock (_mount.Gate)
        {
            _batchCount++;
            ended = _batchEnded;
            _batchEnded = null;
        }

        ended?.SetResult();
    }

    // Lets a batch fill, because its lock and leader request cost the same for one inode as for many.
    private async ValueTask GatherAsync()
    {
        CancellationTokenSource gathering;
        lock (_mount.Gate)
        {
            if (_drainingCount > 0 || _waitingCount is 0 or >= MaxPerLock || _mount.Transaction.IsIsolated)
                return;
            gathering = _gathering ??= new CancellationTokenSource();
        }

        try
        {
            await Task.Delay(GatherTime, _mount.Time, gathering.Token);
        }
        catch (OperationCanceledException)
        {
            // Yield so that the draining caller, which canceled the delay, does not run the deletions inline.
            await Task.Yield();
        }
    }

    private bool TakeBatch(List<ulong> batch, out ulong group)
    {
        lock (_mount.Gate)
        {
            if (!_groups.TryDequeue(out group))
            {
                _active--;
                return false;
            }

            var numbers = _waiting[group];
            while (batch.Count < MaxPerLock && numbers.TryDequeue(out ulong ino))
                batch.Add(ino);
            _waitingCount -= batch.Count;
            if (numbers.Count > 0)
                _groups.Enqueue(group);
            else
                _ = _waiting.Remove(group);
            return true;
        }
    }

    // Holds the write lock from the open inode map request to the end, so no mount can start to use the inodes.
    // Returns how many inodes from the start of the batch it has handled.
    private async ValueTask<int> DeleteBatchAsync(ulong group, List<ulong> batch, CancellationToken cancellationToken)
    {
        var (error, clusterLock) = await _mount.Locks.WaitAsync(
            LockRange.InodeGroup(batch[0]), LockMode.Write, cancellationToken);
        if (error != FsError.None)
        {
            batch.ForEach(Forget);
            return batch.Count;
        }

        try
        {
            (error, var map) = await _leader.OpenInoMapAsync(group, cancellationToken);
            int count = 0;
            while (count < batch.Count && (count < MinPerLock || !IsContended(clusterLock!)))
            {
                ulong ino = batch[count++];
                if (error == FsError.None && !_isAbandoned && Defer(ino))
                    continue;

                // A failure must not prevent the other inodes from being deleted.
                if (error == FsError.None && !_isAbandoned && !IsSet(map.Bits, ino))
                    _ = await DeleteStepsAsync(ino, clusterLock!, cancellationToken);
                Forget(ino);
                if (error == FsError.None && IsSet(map.Bits, ino))
                    await DeferAsync(ino, clusterLock!, cancellationToken);
            }

            return count;
        }
        finally
        {
            lock (_mount.Gate)
                _mount.Locks.Release(clusterLock!, LockMode.Write, _mount.Transaction.TransSeq);
        }
    }

    private bool IsContended(ClusterLock group)
    {
        lock (_mount.Gate)
            return group.IsContended;
    }

    // A temporary file that was linked, or an orphan item that was out of date, must not be polled forever.
    private async ValueTask DeferAsync(ulong ino, ClusterLock group, CancellationToken cancellationToken)
    {
        var (error, inode) = await _mount.Runner.RunAsync(new GetInodeOperation(ino), cancellationToken, group);
        if (error == FsError.None && inode.Item.Nlink == 0U)
            _mount.Deferred.Add(ino);
    }

    // Other nodes can use freed blocks only after the commit, which is otherwise seconds away.
    private void CommitIfMuchWasFreed()
    {
        bool isDue;
        lock (_mount.Gate)
            isDue = _running.Count == 0 && _mount.Transaction.FreedDataBlocks >= PromptCommitBlocks;
        if (isDue && _mount.FileSystem.Shares is not null)
            _mount.OnSyncLogTrees();
    }

    // Must be atomic. Otherwise the last reference could be dropped in between, and Start would ignore it because the
    // inode is still in _running.
    private bool Defer(ulong ino)
    {
        lock (_mount.Gate)
        {
            bool isOpen = _mount.Orphans.PostponeIfInUse(ino);
            if (isOpen)
                _ = _running.Remove(ino);
            return isOpen;
        }
    }

    private void Forget(ulong ino)
    {
        lock (_mount.Gate)
            _ = _running.Remove(ino);
    }

    private async ValueTask<FsError> DeleteStepsAsync(
        ulong ino, ClusterLock group, CancellationToken cancellationToken)
    {
        var runner = _mount.Runner;
        var (error, whole) = await runner.RunAsync(
            new DeleteInodeOperation(ino, _mount.Data), cancellationToken, group);
        if (error != FsError.None || !whole.HasParts)
            return error;
        (error, var inode) = await runner.RunAsync(new GetInodeOperation(ino), cancellationToken, group);
        if (error == FsError.NotFound || (error == FsError.None && inode.Item.Nlink != 0U))
            return FsError.None;
        if (error == FsError.None && InodeAccess.IsRegular(inode.Item))
        {
            error = await RemoveExtentsOperation.RunAsync(
                runner, _mount.Data, ino, isDeleting: true, cancellationToken, group);
        }

        for (bool isDone = false; error == FsError.None && !isDone;)
        {
            (error, var removed) = await runner.RunAsync(new DeleteXattrOperation(ino), cancellationToken, group);
            isDone = removed.IsDone;
        }

        if (error != FsError.None)
            return error;
        (error, _) = await runner.RunAsync(new DeleteInodeOperation(ino, _mount.Data), cancellationToken, group);
        return error;
    }

    private static bool IsSet(in InoBitmap bits, ulong ino)
    {
        int bit = (int)(ino % FormatConstants.LockGroupSize);
        return (bits[bit / 8] & (1 << (bit % 8))) != 0;
    }
}
