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

/// <summary>Deletes inodes that have no link left and are in use nowhere (engine §6.8).</summary>
/// <remarks>
/// <para>A deletion is a series of transactions, each of which leaves a valid inode without links, until the last
/// removes inode and orphan item together; so it may be given up anywhere and begun again. Any thread.</para>
/// <para>What is to be deleted waits in a queue, by inode group, for one of a few workers. So a million unlinked files
/// are a million numbers and not as many half done deletions, and those of a group share its lock and one question who
/// uses them.</para>
/// <para>Whoever finds no space waits here for what is being deleted: removing a file has told its caller that the
/// space is free.</para>
/// </remarks>
public sealed class InodeDeletion
{
    // One waits for a lock, the leader or a commit while another works. A further one begins only when there is enough
    // for it: numbers that wait for the same worker share a lock and a question.
    private const int MaxWorkers = 4;
    private const int EnoughForAnother = 256;

    // Then others get the group's lock.
    private const int MaxPerLock = 64;

    // 64 MiB.
    private const long PromptCommitBlocks = 16384;

    // So long a worker lets numbers gather, unless somebody waits for it.
    private static readonly TimeSpan GatherTime = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan DeadlockTimeout = TimeSpan.FromSeconds(10);

    private readonly Mount _mount;
    private readonly ILeader _leader;

    // Guarded by the gate. A group is in _groups while its numbers wait for a worker.
    private readonly Dictionary<ulong, Queue<ulong>> _waiting = [];
    private readonly Queue<ulong> _groups = new();
    private readonly HashSet<ulong> _running = [];
    private readonly List<Task> _workers = [];
    private CancellationTokenSource? _gathering;
    private TaskCompletionSource? _batchEnded;
    private long _countBatches;
    private int _countWaiting;
    private int _countDraining;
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
            // Who ends the last use starts it again.
            if (_mount.Orphans.PostponeIfInUse(ino))
                return;

            // Who finds it set must not clear it (engine §14 no. 37).
            if (_isStopped || !_running.Add(ino))
                return;
            ulong group = ino / FormatConstants.LockGroupSize;
            if (!_waiting.TryGetValue(group, out var numbers))
            {
                _waiting.Add(group, numbers = new Queue<ulong>());
                _groups.Enqueue(group);
            }

            numbers.Enqueue(ino);
            _countWaiting++;
            if (_active >= MaxWorkers || _countWaiting < _active * EnoughForAnother)
                return;
            _active++;
            _ = _workers.RemoveAll(static worker => worker.IsCompleted);
            _workers.Add(RunWorkerAsync());
        }
    }

    /// <summary>Inodes that are to be deleted, for messages.</summary>
    public int InodeCount
    {
        get
        {
            lock (_mount.Gate)
                return _running.Count;
        }
    }

    /// <summary>Batches that have ended so far.</summary>
    internal long BatchCount => Interlocked.Read(ref _countBatches);

    /// <summary>Waits for what was started.</summary>
    /// <returns>None or Isolated.</returns>
    public async ValueTask<FsError> DrainAsync()
    {
        CancellationTokenSource? gathering;
        lock (_mount.Gate)
        {
            _countDraining++;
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
                    _countDraining--;
                    return _mount.Transaction.IsIsolated ? FsError.Isolated : FsError.None;
                }
            }

            await Task.WhenAll(workers);
        }
    }

    /// <summary>Waits until <see cref="BatchCount"/> differs from a count.</summary>
    /// <returns>False if nothing is being deleted, or if the wait was cancelled.</returns>
    internal async ValueTask<bool> WaitForBatchAsync(long count, CancellationToken cancellationToken)
    {
        Task ended;
        lock (_mount.Gate)
        {
            if (_countBatches != count)
                return true;
            if (_running.Count == 0 || _isStopped || _mount.Transaction.IsIsolated)
                return false;
            _batchEnded ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            ended = _batchEnded.Task;
        }

        // Pages that are being given back may want the space, and the deletion a lock of the node that waits for them.
        var outcome = ended.OrCancelledAsync(cancellationToken).AsTask();
        while (_mount.InodeCaches is not null
            && await Task.WhenAny(outcome, Task.Delay(DeadlockTimeout, _mount.Time, CancellationToken.None)) != outcome)
        {
            lock (_mount.Gate)
            {
                if (_mount.Locks.CountTakingBack > 0)
                    return false;
            }
        }

        return await outcome == FsError.None;
    }

    /// <summary>Ends deletions with the inode that they are at, and starts nothing more: the next mount goes on with
    /// them.</summary>
    public void Abandon()
    {
        lock (_mount.Gate)
        {
            _isStopped = true;
            _countWaiting = 0;
            foreach (var numbers in _waiting.Values)
                _running.ExceptWith(numbers);
            _waiting.Clear();
            _groups.Clear();
            _isAbandoned = true;
        }
    }

    /// <summary>Waits for what was started; starts nothing more.</summary>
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
    /// <param name="cancellationToken">Ends the wait.</param>
    internal async ValueTask<(FsError Error, List<ulong> Unused)> ListUnusedElsewhereAsync(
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
            _mount.Isolate("A deletion met a broken invariant: " + exception);
        }

        EndBatch();
    }

    // Until nothing waits. An inode whose deletion failed stays an orphan, for the next scan.
    private async Task WorkAsync()
    {
        await Task.Yield();
        var batch = new List<ulong>(MaxPerLock);
        await GatherAsync();
        while (TakeBatch(batch, out ulong group))
        {
            await DeleteBatchAsync(group, batch, CancellationToken.None);
            EndBatch();
            CommitIfMuchWasFreed();
            await GatherAsync();
        }
    }

    private void EndBatch()
    {
        TaskCompletionSource? ended;
        lock (_mount.Gate)
        {
            _countBatches++;
            ended = _batchEnded;
            _batchEnded = null;
        }

        ended?.SetResult();
    }

    // A batch costs the same questions and locks for one number as for many.
    private async ValueTask GatherAsync()
    {
        CancellationTokenSource gathering;
        lock (_mount.Gate)
        {
            if (_countDraining > 0 || _countWaiting is 0 or >= MaxPerLock || _mount.Transaction.IsIsolated)
                return;
            gathering = _gathering ??= new CancellationTokenSource();
        }

        try
        {
            await Task.Delay(GatherTime, _mount.Time, gathering.Token);
        }
        catch (OperationCanceledException)
        {
            // Whoever waits for deletions goes on with them no longer than this.
            await Task.Yield();
        }
    }

    private bool TakeBatch(List<ulong> batch, out ulong group)
    {
        batch.Clear();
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
            _countWaiting -= batch.Count;
            if (numbers.Count > 0)
                _groups.Enqueue(group);
            else
                _ = _waiting.Remove(group);
            return true;
        }
    }

    // The lock is held from the question who uses the inodes to its end: nobody can begin to use them meanwhile.
    private async ValueTask DeleteBatchAsync(ulong group, List<ulong> batch, CancellationToken cancellationToken)
    {
        var (error, clusterLock) = await _mount.Locks.WaitAsync(
            LockRange.InodeGroup(batch[0]), LockMode.Write, cancellationToken);
        if (error != FsError.None)
        {
            batch.ForEach(Forget);
            return;
        }

        try
        {
            (error, var map) = await _leader.OpenInoMapAsync(group, cancellationToken);
            foreach (ulong ino in batch)
            {
                if (error == FsError.None && !_isAbandoned && PutOff(ino))
                    continue;

                // One that fails keeps no other from being deleted.
                if (error == FsError.None && !_isAbandoned && !IsSet(map.Bits, ino))
                    _ = await DeleteStepsAsync(ino, clusterLock!, cancellationToken);
                Forget(ino);
                if (error == FsError.None && IsSet(map.Bits, ino))
                    await DeferAsync(ino, clusterLock!, cancellationToken);
            }
        }
        finally
        {
            lock (_mount.Gate)
                _mount.Locks.Release(clusterLock!, LockMode.Write, _mount.Transaction.TransSeq);
        }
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

    // In one step, or the last use could end between and find the deletion still under way.
    private bool PutOff(ulong ino)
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
        var (error, whole) = await runner.RunAsync(new DeleteInodeOperation(ino), cancellationToken, group);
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
        (error, _) = await runner.RunAsync(new DeleteInodeOperation(ino), cancellationToken, group);
        return error;
    }

    private static bool IsSet(in InoBitmap bits, ulong ino)
    {
        int bit = (int)(ino % FormatConstants.LockGroupSize);
        return (bits[bit / 8] & (1 << (bit % 8))) != 0;
    }
}
