using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;

namespace ScoutFs.Volume.Transactions;

/// <summary>The commit sequence.</summary>
/// <remarks>
/// <para>(1) Block writers and wait for any in-flight refill of data extents. (2) Insert the dirty items, srch entries
/// and free extents into the log's blocks. (3) Write the file data and those blocks. (4) Flush both devices. (5) Commit
/// at the leader; the transaction is durable once the leader has written the super block. (6) Mark the items clean. (7)
/// Open the next transaction.</para>
/// <para>Step 2 runs only once. Its result is kept in the dirty blocks and the log record, so retrying steps 3 to 5
/// after an error never adds a delta twice. If only step 7 fails, only step 7 is retried. An error in step 2 is
/// unrecoverable: it isolates the mount, and the last committed transaction remains intact.</para>
/// </remarks>
public sealed partial class Transaction
{
    private readonly DirtyItems _dirty = new();
    private BtreeWriter? _trees;
    private ExtentAllocator? _extents;

    // Completed when the running (or most recent) commit is durable or has failed.
    private TaskCompletionSource<FsError> _durable = new();
    private bool _isStopped;
    private LatencyTimer _commitTimer;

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

    // Once stopped, do not start an empty commit (for example, for a lock invalidation). The farewell is in flight, so
    // the leader might never respond.
    private bool HasNothingToCommit => TransSeq == 0 || (_isStopped && _running is null && IsClean);

    /// <summary>Commits all changes made before the call. May be called with the mount lock held, but must be awaited
    /// without it.</summary>
    /// <returns>None; Isolated; or Cancelled, which cancels only the wait and not the commit.</returns>
    public async ValueTask<FsError> CommitAsync(CancellationToken cancellationToken)
    {
        Task<FsError> running;
        lock (_gate)
        {
            if (IsIsolated)
                return FsError.Isolated;
            if (HasNothingToCommit)
                return FsError.None;

            // A running commit is sufficient, because nothing can have changed since it started.
            _running ??= RunCommitAsync();
            running = _running;
        }

        return await running.OrCancelledAsync(cancellationToken);
    }

    /// <summary>Makes all changes made before the call durable. May be called with the mount lock held, but must be
    /// awaited without it.</summary>
    /// <remarks>Completes sooner than <see cref="CommitAsync"/>, because it does not wait for the next transaction to
    /// open.</remarks>
    /// <returns>None; Isolated; or Cancelled, which cancels only the wait and not the commit.</returns>
    public async ValueTask<FsError> SyncAsync(CancellationToken cancellationToken)
    {
        Task<FsError> durable;
        lock (_gate)
        {
            if (IsIsolated)
                return FsError.Isolated;
            if (HasNothingToCommit)
                return FsError.None;
            _running ??= RunCommitAsync();
            durable = _durable.Task;
        }

        return await durable.OrCancelledAsync(cancellationToken);
    }

    /// <summary>Commits at the leader's request. May be called with the mount lock held.</summary>
    /// <remarks>The leader asks once for each transaction, and its request can overtake the response that opens that
    /// transaction. A log merge starts only if no mount misses the request.</remarks>
    internal async Task CommitOnRequestAsync()
    {
        bool mayMeanNext;
        lock (_gate)
            mayMeanNext = _running is not null && (_isCommitSent || _durable.Task.IsCompleted);
        if (await CommitAsync(CancellationToken.None) == FsError.None && mayMeanNext)
            _ = await CommitAsync(CancellationToken.None);
    }

    /// <summary>Refills <see cref="DataSpace"/> from the data_avail tree. Called without the mount lock.</summary>
    internal async ValueTask<FsError> TakeDataAsync(CancellationToken cancellationToken)
    {
        Task<FsError>? running;
        lock (_gate)
        {
            running = _running;
            if (running is null)
            {
                if (IsIsolated)
                    return FsError.Isolated;
                if (_dataSpace.FreeBlocks >= DataSpace.RefillThreshold)
                    return FsError.None;

                // Only one refill runs at a time, and never concurrently with a commit, which waits for it.
                running = _taking ??= TakeOnceAsync();
            }
        }

        var error = await running.OrCancelledAsync(cancellationToken);
        if (error != FsError.WouldBlock)
            return error;
        _counters.Add(Counter.TransCommitDataAllocLow);
        return await CommitAsync(cancellationToken);
    }

    private async Task<FsError> TakeOnceAsync()
    {
        await Task.Yield();
        try
        {
            return await TakePieceAsync();
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Isolate("Internal error while allocating data extents: " + exception);
            return FsError.Isolated;
        }
        finally
        {
            lock (_gate)
                _taking = null;
        }
    }

    // Returns NoSpace if the volume is full, or WouldBlock if a commit could obtain more blocks.
    private async ValueTask<FsError> TakePieceAsync()
    {
        var avail = _log.DataAvail;

        // A commit obtains more blocks unless the leader has none left and this mount has freed none.
        bool isLow = (avail.Flags.Value & AllocRoot.FlagLow) != 0
            && _freedData.Count == 0 && _log.DataFreed.TotalLen == 0UL;
        if (avail.TotalLen == 0UL)
            return isLow ? FsError.NoSpace : FsError.WouldBlock;
        var error = await OpenAllocatorAsync();
        if (error != FsError.None)
            return error;
        (error, avail, var taken) = await _extents!.TakeEarlyAsync(
            avail, DataSpace.RefillBlocks, CancellationToken.None);
        lock (_gate)
        {
            if (error == FsError.NoSpace)
                return FsError.WouldBlock;
            if (error == FsError.None && taken.Count > 0)
            {
                _log.DataAvail = avail;
                _dataSpace.Add(taken);
                return FsError.None;
            }
        }

        if (error == FsError.None)
            return isLow ? FsError.NoSpace : FsError.WouldBlock;
        Isolate($"Cannot read this mount's free data extents: {FsErrorTable.TextOf(error)}; {_extents.Fault}."
            + AdviceFor(error));
        return FsError.Isolated;
    }

    private async ValueTask<FsError> OpenAllocatorAsync()
    {
        if (_allocator is not null)
            return FsError.None;
        var (error, allocator, fault) = await ListAllocator.OpenAsync(
            _cache, _writer, _log.MetaAvail, _log.MetaFreed, CancellationToken.None);
        if (error == FsError.NoSpace)
            return error;
        if (allocator is null)
        {
            Isolate($"Cannot read this mount's metadata allocator lists: {FsErrorTable.TextOf(error)}; {fault}."
                + AdviceFor(error));
            return FsError.Isolated;
        }

        lock (_gate)
        {
            _allocator = allocator;
            _trees = new BtreeWriter(_cache, _writer, allocator);
            _extents = new ExtentAllocator(_cache, _writer, allocator);
        }

        return FsError.None;
    }

    private static string AdviceFor(FsError error) => FsErrorTable.ClassOf(error) == FsErrorClass.Corruption
        ? " If \"scoutfs check\" confirms corruption, use \"scoutfs repair\"."
        : "";

    private async Task<FsError> RunCommitAsync()
    {
        IsCommitting = true;
        _commitTimer = CommitTimes.Start();
        _durable = new TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously);
        var taking = _taking;
        await Task.Yield();
        FsError error;
        try
        {
            if (taking is not null)
                _ = await taking;
            error = await CommitStepsAsync();
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Isolate("Internal error during a commit: " + exception);
            error = FsError.Isolated;
        }

        lock (_gate)
        {
            IsCommitting = false;
            _running = null;
            CommitCount++;
            _ = _commitTimer.Stop();

            // Complete it under the mount lock, before the next commit can replace _durable.
            _ = _durable.TrySetResult(error);
        }

        return error;
    }

    private async ValueTask<FsError> CommitStepsAsync()
    {
        if (IsIsolated)
            return FsError.Isolated;

        // File data goes to a different device, so the data and metadata writes run concurrently.
        bool hasBlocks = !IsClean;
        var (data, isDeferred) = StartDataFlush();
        if (hasBlocks)
        {
            var error = await SortIntoBlocksAsync();
            if (error != FsError.None)
            {
                _ = await data;
                return error;
            }
        }

        while (true)
        {
            var error = hasBlocks ? await WriteBlocksAsync() : FsError.None;
            if (!isDeferred || error != FsError.None)
                error = error.Or(await data);
            if (IsIsolated)
                return FsError.Isolated;
            if (error == FsError.None)
            {
                OnSendingCommit();

                // Prefer the data writeback error: it is more specific than the leader's resulting commit failure.
                error = await _leader.CommitLogTreesAsync(_log, CancellationToken.None);
                if (error != FsError.Isolated)
                    error = (await data).Or(error);
            }

            if (error == FsError.None)
                break;
            if (!await DelayRetryAsync(error))
                return FsError.Isolated;
            (data, isDeferred) = StartDataFlush();
        }

        lock (_gate)
        {
            _items.CommitDone();
            _srchEntries.Clear();
            _freedData.Clear();
            ResetUncommitted();
            _writer.MoveTo(_cache);
            CommitStamp++;
            _counters.AddGated(Counter.TransCommitWritten);
        }

        _ = _durable.TrySetResult(FsError.None);
        while (!IsIsolated)
        {
            var (error, log) = await _leader.GetLogTreesAsync(CancellationToken.None);
            if (error == FsError.None)
            {
                lock (_gate)
                    Begin(log);
                EndRetrying();
                return FsError.None;
            }

            if (!await DelayRetryAsync(error))
                return FsError.Isolated;
        }

        return FsError.Isolated;
    }

    // A leader in this process can prepare its commit during data writeback, because it waits for the data before it
    // writes the super block. It must wait, regardless of size, if it has started to commit references to data that
    // could not be written.
    private (Task<FsError> Data, bool IsDeferred) StartDataFlush()
    {
        var data = _dataWriteback.FlushAsync(CancellationToken.None).AsTask();
        if (WithLeader is null)
            return (data, false);
        bool isSoon = _dataWriteback.MemoryBytes <= MaxDeferredBytes;
        if (isSoon || !WithLeader.AreOthersDurable)
            WithLeader.Others = data;
        return (data, isSoon);
    }

    private void EndRetrying()
    {
        if (RetryError == FsError.None)
            return;
        RetryError = FsError.None;
        OnRetry?.Invoke(FsError.None);
    }

    // Blocks this thread, which has nothing else to do until the blocks are durable.
    private async ValueTask<FsError> WriteBlocksAsync()
    {
        var error = await _writer.WriteAllAsync(CancellationToken.None);
        return error == FsError.None ? await _metaDevice.Blocking.FlushAsync(CancellationToken.None) : error;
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

    // Nothing else accesses the writer, the allocator or the log record while this runs.
    private async ValueTask<FsError> SortIntoBlocksAsync()
    {
        int needed;
        int available;
        int capacity;
        lock (_gate)
        {
            needed = NeededBlocks();
            available = AvailableBlocks();
            capacity = FreedListSlots();
        }

        var error = await OpenAllocatorAsync();
        if (error == FsError.None)
            error = await WriteItemsAsync();
        if (error == FsError.None && _srchEntries.Count > 0)
            error = await WriteSrchEntriesAsync();
        if (error == FsError.None)
            error = await ReturnDataAsync();
        if (error == FsError.Isolated)
            return error;
        if (error != FsError.None)
        {
            Isolate(
                $"Cannot prepare a commit: {FsErrorTable.TextOf(error)}; {_trees?.Fault}{_extents?.Fault}. "
                + "The last committed state is intact. Mount the volume again." + AdviceFor(error));
            return FsError.Isolated;
        }

        lock (_gate)
        {
            int used = Math.Max(available - AvailableBlocks(), capacity - FreedListSlots());
            OverrunBlocks = Math.Max(OverrunBlocks, used - needed);
            _log.MetaAvail = _allocator!.Avail;
            _log.MetaFreed = _allocator.Freed;
        }

        return FsError.None;
    }

    private async ValueTask<FsError> WriteItemsAsync()
    {
        lock (_gate)
            _items.CopyDirty(_dirty);
        if (_dirty.Count == 0)
            return FsError.None;
        var error = await WriteBloomAsync();
        if (error != FsError.None)
            return error;
        long owned = OwnedBlocks();
        (error, _log.ItemRoot) = await _trees!.ForceManyAsync(_log.ItemRoot, _dirty, CancellationToken.None);
        _logBlocks += owned - OwnedBlocks();
        _log.MaxItemSeq = _dirty.MaxSeq;
        return error;
    }

    // The mount's free blocks, including those that are not yet reusable. A tree grows by exactly the amount that this
    // drops.
    private long OwnedBlocks() => (long)(_allocator!.Avail.TotalNr.Value + _allocator.Freed.TotalNr.Value);

    // Sets the bloom bits of every lock range that has dirty items.
    private async ValueTask<FsError> WriteBloomAsync()
    {
        var lease = default(Blocks.BlockLease);
        if (!_log.BloomRef.IsNone)
        {
            while (!_cache.TryGet(_log.BloomRef, BlockMagic.Bloom, out lease))
            {
                var result = await _cache.LoadOrWaitAsync(_log.BloomRef, BlockMagic.Bloom, CancellationToken.None);
                if (result.Error != FsError.None)
                    return result.Error;
            }
        }

        using (lease)
            SetBloomBits(lease.Bytes);
        return FsError.None;
    }

    private void SetBloomBits(ReadOnlySpan<byte> present)
    {
        Span<byte> dirty = default;
        var range = default(LockRange);
        for (int i = 0; i < _dirty.Count; i++)
        {
            if (i > 0 && range.Contains(_dirty.Key(i)))
                continue;
            range = LockRange.Covering(_dirty.Key(i));
            _counters.Add(Counter.ForestSetBloomBits);
            var probe = new BloomProbe(range.Start);
            if (dirty.IsEmpty && !present.IsEmpty && probe.MayBeIn(present))
                continue;
            if (dirty.IsEmpty)
            {
                dirty = present.IsEmpty
                    ? _writer.Create(ref _log.BloomRef, BlockMagic.Bloom, _allocator!)
                    : _writer.Copy(ref _log.BloomRef, BlockMagic.Bloom, present, _allocator!);
            }

            probe.AddTo(dirty);
        }
    }

    private async ValueTask<FsError> ReturnDataAsync()
    {
        foreach (var extent in _dataSpace.Free)
        {
            (var error, _log.DataAvail) = await _extents!.InsertAsync(_log.DataAvail, extent, CancellationToken.None);
            if (error != FsError.None)
                return error;
        }

        foreach (var extent in _freedData)
        {
            (var error, _log.DataFreed) = await _extents!.InsertAsync(_log.DataFreed, extent, CancellationToken.None);
            if (error != FsError.None)
                return error;
        }

        return FsError.None;
    }

    private async ValueTask<FsError> WriteSrchEntriesAsync()
    {
        var log = new SrchLog(_cache, _writer, _allocator!, _log.SrchFile);
        foreach (var entry in _srchEntries)
        {
            if (log.PreparedEntries == 0)
            {
                var error = await log.PrepareAsync(1, CancellationToken.None);
                if (error != FsError.None)
                    return error;
            }

            log.Append(entry);
        }

        _log.SrchFile = log.File;
        return FsError.None;
    }
}
