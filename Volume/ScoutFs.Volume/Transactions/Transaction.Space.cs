using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <content>Free space: counting it with uncommitted changes, and requesting more.</content>
public sealed partial class Transaction
{
    private readonly UncommittedCounts _counts;

    // The leader may or may not have counted the frozen changes.
    private bool _isCommitSent;
    private Task<FsError>? _taking;
    private bool _wantsData;

    /// <inheritdoc cref="LogTreeWriter.RefillCount"/>
    internal long RefillCount => _writer.RefillCount;

    /// <summary>Whether the mount has too few data blocks for the largest operation.</summary>
    internal bool IsDataExhausted => _writer.UntakenDataBlocks < DataSpace.RefillThreshold;

    /// <summary>Whether the commit can afford changes of the data_avail tree that only improve placement.</summary>
    internal bool HasSpareBlocks =>
        NeededBlocks() + (2 * CommitBudget.BaseBlocks) < Math.Min(_writer.AvailableBlocks, _writer.FreedListSlots);

    /// <summary>Data blocks of 4 KiB that were freed in the open transaction.</summary>
    internal long FreedDataBlocks { get; private set; }

    /// <summary>Returns the leader's counts, adjusted for this mount's uncommitted data blocks and inodes. Called
    /// without the mount lock.</summary>
    internal async ValueTask<(FsError Error, WireStatFs Counts)> StatFsAsync(CancellationToken cancellationToken)
    {
        const int attempts = 3;
        for (int attempt = 1; ; attempt++)
        {
            ulong stamp;
            lock (_gate)
                stamp = CommitStamp;
            var (error, counts) = await _leader.StatFsAsync(cancellationToken);
            if (error != FsError.None)
                return (error, counts);
            Task committed;
            lock (_gate)
            {
                // Under constant commits the error is one small transaction.
                if ((stamp == CommitStamp && !_isCommitSent) || attempt == attempts || RetryError != FsError.None)
                    return (error, _counts.AddTo(counts));
                committed = _isCommitSent ? _durable.Task : Task.CompletedTask;
            }

            await WaitBrieflyAsync(committed, cancellationToken);
        }
    }

    /// <summary>Ends the transaction if it has a checkpoint, so that the committed seq can cover what was synced.
    /// Called without the mount lock.</summary>
    internal Task CloseCheckpointedAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return HasCheckpoint && RetryError == FsError.None
                ? WaitBrieflyAsync(CloseAsync(CancellationToken.None).AsTask(), cancellationToken)
                : Task.CompletedTask;
        }
    }

    /// <summary>Refills <see cref="DataSpace"/> from the data_avail tree. Called without the mount lock.</summary>
    internal async ValueTask<FsError> TakeDataAsync(CancellationToken cancellationToken)
    {
        Task<FsError> awaited;
        bool isOwn;
        lock (_gate)
        {
            if (IsIsolated)
                return FsError.Isolated;
            bool isSearch = DataSpace.HasSearches && _running is null;
            if (!IsClosing && !isSearch && DataSpace.FreeBlocks >= DataSpace.RefillThreshold)
                return FsError.None;

            // Only one refill runs at a time, and never concurrently with a commit, which waits for it.
            isOwn = _taking is null;
            awaited = _taking ?? _running ?? (_taking = TakeOnceAsync());
        }

        var error = await awaited.OrCancelledAsync(cancellationToken);

        // An earlier refill may have left blocks in windows, because the pool still had enough.
        if (error == FsError.NoSpace && !isOwn && DataSpace.Windows.Blocks > 0)
            return FsError.None;
        if (error != FsError.WouldBlock)
            return error;
        _counters.Add(Counter.TransCommitDataAllocLow);
        return await CommitAsync(cancellationToken);
    }

    /// <summary>Commits and, if this mount has run out of data blocks, asks the leader to reclaim some from other
    /// mounts. Called without the mount lock.</summary>
    /// <returns>None, whether or not blocks were granted; Isolated; Cancelled.</returns>
    internal async ValueTask<FsError> RequestSpaceAsync(CancellationToken cancellationToken)
    {
        long refills = RefillCount;
        lock (_gate)
            _wantsData = true;
        var error = await CommitAsync(cancellationToken);

        // A commit that was already in flight did not carry the request.
        bool isMissed;
        lock (_gate)
            isMissed = _wantsData && RefillCount == refills;
        return error == FsError.None && isMissed ? await CommitAsync(cancellationToken) : error;
    }

    // A commit that fails is retried forever, and a query must not wait for that.
    private async Task WaitBrieflyAsync(Task commit, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(RetryDelay, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        _ = await commit.OrCancelledAsync(either.Token);
    }

    private async Task<FsError> TakeOnceAsync()
    {
        await Task.Yield();
        try
        {
            var error = await new DataRefill(_gate, _writer, this, () => _freedData.Count > 0).RunAsync();
            if (error is FsError.None or FsError.NoSpace or FsError.WouldBlock)
                return error;
            Isolate($"Cannot read this mount's free data extents: {FsErrorTable.TextOf(error)}; {_writer.Fault}."
                + MountIsolation.AdviceFor(error));
            return FsError.Isolated;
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

    // A mount requests blocks by committing an exhausted allocator without the low flag (docs/internals/protocol.md).
    private void OnSendingCommit(bool isCheckpoint)
    {
        lock (_gate)
        {
            _isCommitSent = true;
            if (isCheckpoint)
                return;
            ref var avail = ref _writer.Log.DataAvail;
            if (_wantsData && avail.TotalLen < DataSpace.RefillThreshold)
                avail.Flags = avail.Flags.Value & ~AllocRoot.FlagLow;
            _wantsData = false;
        }
    }
}
