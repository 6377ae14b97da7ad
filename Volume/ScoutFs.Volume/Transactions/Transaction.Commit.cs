using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <content>The commit sequence; see docs/internals/transactions.md.</content>
/// <remarks>
/// <para>(1) Wait for any refill of data extents, and freeze the open generation. (2) Store its changes in the log's
/// blocks. (3) Write and flush the file data and those blocks. (4) Commit at the leader; the generation is durable once
/// the leader has written the super block. (5) Mark the items clean. (6) Unless this is a checkpoint, open the next
/// transaction.</para>
/// <para>Step 2 runs only once for a generation, so retrying steps 3 and 4 after an error never adds a delta twice. An
/// error in step 2 is unrecoverable: it isolates the mount, and the last commit remains intact.</para>
/// </remarks>
public sealed partial class Transaction
{
    // The most that a leader in this process waits for during its commit, which delays its other work.
    private const long MaxDeferredBytes = 16 << 20;
    private const int MaxDeferredBlocks = 256;

    // Freed metadata blocks are reused only after the transaction ends. Holding more would make sparse images grow.
    private const ulong MaxCheckpointFreedBlocks = 1024;

    private static readonly Task<FsError> Done = Task.FromResult(FsError.None);

    private readonly FrozenChanges _frozen = new();
    private Task<FsError>? _running;

    // Completed when the running (or most recent) commit is durable or has failed.
    private TaskCompletionSource<FsError> _durable = new();
    private CommitPhase _phase;
    private LatencyTimer _commitTimer;
    private bool _isStopped;
    private bool _mustClose;
    private bool _hasFrozenBlocks;

    // An operation tried to make a change while the last commit was not durable yet.
    private bool _hasConcurrentWriters;
    private long _frozenChangeCount;

    // Issued by the last checkpoint, so that the items of each generation are newer than those of the one before.
    private ulong _minItemSeq;

    /// <summary>The durations of all commits, including their retries. May be read from any thread.</summary>
    public LatencyHistogram CommitTimes { get; }

    /// <summary>How long the running commit has taken, in nanoseconds; 0 if none is running. Takes the mount
    /// lock.</summary>
    public long CommitAgeNs
    {
        get
        {
            lock (_gate)
                return IsCommitting ? _commitTimer.ElapsedNs : 0;
        }
    }

    /// <summary>Whether a commit of either kind is running.</summary>
    public bool IsCommitting => _phase != CommitPhase.None;

    /// <summary>Whether the open transaction has a checkpoint, which may still be running.</summary>
    public bool HasCheckpoint { get; private set; }

    /// <summary>The number of checkpoints that have become durable.</summary>
    public long CheckpointCount { get; private set; }

    /// <summary>Whether a commit that ends the transaction is running.</summary>
    internal bool IsClosing => _phase == CommitPhase.Closing;

    /// <summary>What to wait for until a checkpoint's file data is durable; null if it is.</summary>
    internal PendingEvent? FrozenData { get; private set; }

    // Once stopped, do not start an empty commit (for example, for a lock invalidation). The farewell is in flight, so
    // the leader might never respond.
    private bool HasNothingToCommit => TransSeq == 0 || (_isStopped && _running is null && IsClean);

    /// <summary>Ends the transaction with all changes made before the call, and opens the next one. May be called with
    /// the mount lock held, but must be awaited without it.</summary>
    /// <returns>None; Isolated; or Cancelled, which cancels only the wait and not the commit.</returns>
    public ValueTask<FsError> CommitAsync(CancellationToken cancellationToken) =>
        CloseAsync(waitsForNext: true, cancellationToken);

    /// <summary>Like <see cref="CommitAsync"/>, but does not wait for the next transaction to open.</summary>
    public ValueTask<FsError> CloseAsync(CancellationToken cancellationToken) =>
        CloseAsync(waitsForNext: false, cancellationToken);

    /// <summary>Makes all changes made before the call durable, which need not end the transaction. May be called with
    /// the mount lock held, but must be awaited without it.</summary>
    /// <returns>None; Isolated; or Cancelled, which cancels only the wait and not the commit.</returns>
    public ValueTask<FsError> SyncAsync(CancellationToken cancellationToken) =>
        SyncAsync(ulong.MaxValue, cancellationToken);

    /// <summary>Like the other overload, for the changes up to a value of <see cref="Generation"/>.</summary>
    public async ValueTask<FsError> SyncAsync(ulong generation, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task<FsError> durable;
            lock (_gate)
            {
                if (IsIsolated)
                    return FsError.Isolated;
                bool isOpenEmpty = IsCheckpointing && ChangeCount == _frozenChangeCount;
                generation = Math.Min(generation, isOpenEmpty ? Generation - 1 : Generation);
                if (HasNothingToCommit || generation <= CommitStamp)
                    return FsError.None;
                _running ??= RunCommitAsync();
                durable = _durable.Task;
            }

            var error = await durable.OrCancelledAsync(cancellationToken);
            if (error != FsError.None)
                return error;
        }
    }

    /// <summary>Makes all changes made before the call durable, and gives later changes a greater
    /// <see cref="ChangeSeq"/>, so that another mount may report the seqs of these. Other writers continue. Called
    /// without the mount lock.</summary>
    internal async ValueTask PublishAsync()
    {
        _ = await SyncAsync(CancellationToken.None);
        lock (_gate)
        {
            // The leader has issued this seq after those changes. If the commit has closed, a new transaction follows.
            if (Seqs.TryRaise(_minItemSeq))
                return;
        }

        _ = await CloseAsync(CancellationToken.None);
    }

    /// <summary>Ends the transaction when nothing waits for that. A large generation is written by a checkpoint first,
    /// so writers stop only for the commit of what they add meanwhile. The mount lock may be held.</summary>
    /// <param name="isInAttempt">The caller is making a change, and has seen a leader with checkpoints. The commit then
    /// must not begin as a closing one, even if the leader has just changed.</param>
    internal async Task CommitBesideWritersAsync(bool isInAttempt = false)
    {
        Task<FsError>? checkpoint = null;
        lock (_gate)
        {
            bool isLarge = _budget.IsLarge || _dataWriteback.MemoryBytes > MaxDeferredBytes;
            if (_running is null && !IsIsolated && isLarge && (isInAttempt || _leader.HasCheckpoints))
                checkpoint = _running = RunCommitAsync(prefersCheckpoint: true);
        }

        if (checkpoint is null || (await checkpoint == FsError.None && HasCheckpoint))
            _ = await CommitAsync(CancellationToken.None);
    }

    /// <summary>Commits at the leader's request. May be called with the mount lock held.</summary>
    /// <remarks>The leader asks once for each transaction, and its request can overtake the response that opens that
    /// transaction. A log merge starts only if no mount misses the request.</remarks>
    internal async Task CommitOnRequestAsync()
    {
        bool mayMeanNext;
        lock (_gate)
            mayMeanNext = IsClosing && (_isCommitSent || _durable.Task.IsCompleted);
        if (await CommitAsync(CancellationToken.None) == FsError.None && mayMeanNext)
            _ = await CommitAsync(CancellationToken.None);
    }

    private async ValueTask<FsError> CloseAsync(bool waitsForNext, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task<FsError> awaited;
            bool isClosing;
            lock (_gate)
            {
                if (IsIsolated)
                    return FsError.Isolated;
                if (HasNothingToCommit)
                    return FsError.None;

                // A running closing commit is sufficient, because nothing can have changed since it started.
                isClosing = !IsCheckpointing;
                _mustClose |= _phase is CommitPhase.None or CommitPhase.Checkpoint;
                _running ??= RunCommitAsync();
                if (isClosing)
                    _phase = CommitPhase.Closing;
                awaited = isClosing && !waitsForNext ? _durable.Task : _running;
            }

            var error = await awaited.OrCancelledAsync(cancellationToken);
            if (isClosing || error != FsError.None)
                return error;
        }
    }

    // Started with the mount lock held.
    private async Task<FsError> RunCommitAsync(bool prefersCheckpoint = false)
    {
        bool isCheckpoint = !_mustClose && (prefersCheckpoint || (_hasConcurrentWriters && _leader.HasCheckpoints));
        _phase = isCheckpoint ? CommitPhase.Starting : CommitPhase.Closing;
        _hasConcurrentWriters = _mustClose = false;
        _commitTimer = CommitTimes.Start();
        _durable = new TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously);

        // No refill can run while the checkpoint does.
        if (isCheckpoint && DataSpace.IsLow)
            _taking ??= TakeOnceAsync();
        var taking = _taking;
        await Task.Yield();
        FsError error;
        try
        {
            bool isRefused = taking is not null && await taking != FsError.None;
            lock (_gate)
            {
                // Only a closing commit gets more data blocks from the leader.
                if (isRefused && DataSpace.FreeBlocks < DataSpace.RefillThreshold)
                    _phase = CommitPhase.Closing;
            }

            do
                error = await CommitStepsAsync();
            while (error == FsError.Unsupported);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Isolate("Internal error during a commit: " + exception);
            error = FsError.Isolated;
        }

        lock (_gate)
        {
            _phase = CommitPhase.None;
            _running = null;
            CommitCount++;
            _ = _commitTimer.Stop();
            EndFrozenData();

            // Complete it under the mount lock, before the next commit can replace _durable.
            _ = _durable.TrySetResult(error);
        }

        return error;
    }

    // Returns Unsupported if a new leader has no checkpoints. The next call then ends the transaction.
    private async ValueTask<FsError> CommitStepsAsync()
    {
        bool hasBlocks;
        bool isCheckpoint;
        (int Needed, int Available, int Slots) budget;
        lock (_gate)
        {
            if (IsIsolated)
                return FsError.Isolated;
            budget = (NeededBlocks(), _writer.AvailableBlocks, _writer.FreedListSlots);
            hasBlocks = _hasFrozenBlocks = HasChanges;
            isCheckpoint = Freeze(budget.Needed, Math.Min(budget.Available, budget.Slots) - budget.Needed);
        }

        // File data goes to a different device, so the data and metadata writes run concurrently.
        var data = StartDataFlush();
        var error = hasBlocks ? await _writer.PrepareAsync(_frozen, isCheckpoint) : FsError.None;
        if (error != FsError.None)
        {
            Isolate(
                $"Cannot prepare a commit: {FsErrorTable.TextOf(error)}; {_writer.Fault}. "
                + "The last committed state is intact. Mount the volume again." + MountIsolation.AdviceFor(error));
            _ = await data.Task;
            return FsError.Isolated;
        }

        int used = Math.Max(budget.Available - _writer.AvailableBlocks, budget.Slots - _writer.FreedListSlots);
        OverrunBlocks = Math.Max(OverrunBlocks, used - budget.Needed);
        while ((error = await WriteAndSendAsync(data, isCheckpoint)) != FsError.None)
        {
            if (IsIsolated || (isCheckpoint && error == FsError.Unsupported) || !await DelayRetryAsync(error))
                break;
            if (await data.Task != FsError.None)
                data = StartDataFlush();
        }

        if (error != FsError.None && IsIsolated)
            return FsError.Isolated;
        if (error == FsError.None)
            WithLeader?.EndCommit();
        _writer.Seal();
        lock (_gate)
        {
            _isCommitSent = false;
            _budget.EndCheckpoint();
            if (error != FsError.None)
            {
                _phase = CommitPhase.Closing;
                return FsError.Unsupported;
            }

            _items.CommitDone();
            _hasFrozenBlocks = false;
            _counts.CommitDone();
            CommitStamp = isCheckpoint ? Generation - 1 : Generation;
            CheckpointCount += isCheckpoint ? 1 : 0;
            _counters.AddGated(Counter.TransCommitWritten);
        }

        error = isCheckpoint ? FsError.None : await OpenNextAsync();
        if (error == FsError.None)
            EndRetrying();
        return error;
    }

    // Hands the open generation to the commit. Returns whether the next generation accepts changes meanwhile.
    private bool Freeze(int neededBlocks, int spareBlocks)
    {
        bool isCheckpoint = _phase == CommitPhase.Starting && HasChanges && spareBlocks >= 3 * CommitBudget.BaseBlocks
            && !IsMetaLow && _writer.Log.MetaFreed.TotalNr < MaxCheckpointFreedBlocks;
        _items.Freeze(_frozen.Items, _minItemSeq);
        (_frozen.SrchEntries, _srchEntries) = (_srchEntries, _frozen.SrchEntries);
        (_frozen.FreedData, _freedData) = (_freedData, _frozen.FreedData);
        _srchEntries.Clear();
        _freedData.Clear();
        DataSpace.Freeze(_frozen.UnusedData);
        _writer.Log.InodeCountDelta = _writer.Log.InodeCountDelta.Value + _counts.Freeze();
        _phase = isCheckpoint ? CommitPhase.Checkpoint : CommitPhase.Closing;
        if (!isCheckpoint)
            return false;
        Generation++;
        HasCheckpoint = true;
        _frozenChangeCount = ChangeCount;
        _budget.BeginCheckpoint(neededBlocks, spareBlocks, _frozen.UnusedData.Count);
        FrozenData = new PendingEvent();
        return true;
    }

    // A leader in this process prepares and writes its own blocks while the mount's writes are in flight. It waits for
    // them before it writes the super block.
    private async ValueTask<FsError> WriteAndSendAsync((Task<FsError> Task, bool IsDeferred) data, bool isCheckpoint)
    {
        bool isDeferred = WithLeader is not null && _writer.DirtyBlocks <= MaxDeferredBlocks;
        var blocks = _writer.DirtyBlocks > 0 ? _writer.WriteAsync(mayBlock: !isDeferred) : Done;
        var error = FsError.None;
        if (isDeferred)
            WithLeader!.Writes = blocks;
        else
            error = await blocks;
        if (!data.IsDeferred || error != FsError.None)
            error = error.Or(await data.Task);
        if (IsIsolated)
            error = FsError.Isolated;
        if (error == FsError.None)
            error = await SendAsync(isCheckpoint);

        // Prefer the errors of the devices: they are more specific than the leader's resulting commit failure.
        var written = await blocks;
        return error == FsError.Isolated ? error : written.Or(await data.Task).Or(error);
    }

    private async ValueTask<FsError> SendAsync(bool isCheckpoint)
    {
        OnSendingCommit(isCheckpoint);
        if (!isCheckpoint)
            return await _leader.CommitLogTreesAsync(_writer.Log, CancellationToken.None);
        var (error, seq) = await _leader.CheckpointLogTreesAsync(_writer.Log, CancellationToken.None);
        if (error == FsError.None)
            _writer.Log.MaxItemSeq = _minItemSeq = seq;
        return error;
    }

    private async ValueTask<FsError> OpenNextAsync()
    {
        _ = _durable.TrySetResult(FsError.None);
        while (!IsIsolated)
        {
            var error = await OpenAsync(CancellationToken.None);
            if (error == FsError.None)
                return error;
            if (!await DelayRetryAsync(error))
                break;
        }

        return FsError.Isolated;
    }

    // A leader in this process must wait for the data, regardless of size, if it has started to commit references to
    // data that could not be written.
    private (Task<FsError> Task, bool IsDeferred) StartDataFlush()
    {
        var data = FlushDataAsync();
        if (WithLeader is null)
            return (data, false);
        bool isSoon = _dataWriteback.MemoryBytes <= MaxDeferredBytes;
        if (isSoon || !WithLeader.AreOthersDurable)
            WithLeader.Others = data;
        return (data, isSoon);
    }

    private async Task<FsError> FlushDataAsync()
    {
        var error = await _dataWriteback.FlushAsync(CancellationToken.None);
        lock (_gate)
        {
            if (error == FsError.None)
                EndFrozenData();
        }

        return error;
    }

    private void EndFrozenData()
    {
        FrozenData?.Complete();
        FrozenData = null;
    }

    private void EndRetrying()
    {
        if (RetryError == FsError.None)
            return;
        RetryError = FsError.None;
        OnRetry?.Invoke(FsError.None);
    }

    private async ValueTask<bool> DelayRetryAsync(FsError error)
    {
        if (error == FsError.Isolated)
        {
            Isolate("This mount was fenced by the leader or rejected by a device.");
            return false;
        }

        RetryError = error;
        OnRetry?.Invoke(error);
        await Task.Delay(RetryDelay, _time);
        return !IsIsolated;
    }
}
