using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <content>Free space: counting it with uncommitted changes, and requesting more.</content>
public sealed partial class Transaction
{
    // Changes since the last durable commit.
    private long _freedDataBlocks;
    private long _addedInodes;

    // The leader may or may not have counted those changes.
    private bool _isCommitSent;

    private bool _wantsData;
    private long _refillCount;

    /// <summary>Increases when a transaction opens with more data blocks than the previous one left, or with the
    /// metadata low flag cleared. May be read without the mount lock.</summary>
    internal long RefillCount => Interlocked.Read(ref _refillCount);

    /// <summary>Whether the mount has too few data blocks for the largest operation.</summary>
    internal bool IsDataExhausted => _log.DataAvail.TotalLen < DataSpace.RefillThreshold;

    /// <summary>Data blocks of 4 KiB that were freed since the last commit.</summary>
    internal long FreedDataBlocks => _freedDataBlocks;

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
                    return (error, WithUncommitted(counts));
                committed = _isCommitSent ? _durable.Task : Task.CompletedTask;
            }

            // A commit that fails is retried forever; statfs must not wait for that.
            using var timeout = new CancellationTokenSource(RetryDelay, _time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            _ = await committed.OrCancelledAsync(either.Token);
        }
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

    private WireStatFs WithUncommitted(WireStatFs counts)
    {
        long free = (long)counts.FreeDataBlocks.Value + _freedDataBlocks - _dataSpace.AllocatedBlocks;
        counts.FreeDataBlocks = Math.Min((ulong)Math.Max(free, 0), counts.TotalDataBlocks.Value);
        counts.InodeCount = (ulong)Math.Max((long)counts.InodeCount.Value + _addedInodes, 0);
        return counts;
    }

    // A mount requests blocks by committing an exhausted allocator without the low flag (docs/internals/protocol.md).
    private void OnSendingCommit()
    {
        lock (_gate)
        {
            if (_wantsData && IsDataExhausted)
                _log.DataAvail.Flags = _log.DataAvail.Flags.Value & ~AllocRoot.FlagLow;
            _wantsData = false;
            _isCommitSent = true;
        }
    }

    private void ResetUncommitted()
    {
        _isCommitSent = false;
        _freedDataBlocks = 0;
        _addedInodes = 0;
        _dataSpace.AllocatedBlocks = 0;
    }

    private void CountRefill(in LogTrees next)
    {
        if (next.DataAvail.TotalLen.Value > _log.DataAvail.TotalLen.Value
            || (IsMetaLow && (next.MetaAvail.Flags.Value & AllocRoot.FlagLow) == 0))
        {
            _ = Interlocked.Increment(ref _refillCount);
        }
    }
}
