using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>Runs log merges and srch compactions for the leader, in the background.</summary>
/// <remarks>
/// Each request has its own block lists and its own writer, independent of the mount's transaction. A failed request is
/// always returned with the error flag, because its blocks would otherwise leak. The worker then waits one poll
/// interval, so that corruption cannot keep the node and disk busy forever.
/// </remarks>
internal sealed class CompactionWorker
{
    private static readonly TimeSpan MergePoll = TimeSpan.FromSeconds(5);

    // Poll interval while changes are refused until a merge frees blocks, and when a merge is about to start.
    private static readonly TimeSpan FastMergePoll = TimeSpan.FromMilliseconds(250);

    // Enough fast polls to outlast the wait for all mounts to finalize their log trees (500 ms by default).
    private const int FastPollCount = 8;

    private readonly ILeader _leader;
    private readonly TimeProvider _time;
    private readonly Func<bool> _isMetaLow;
    private readonly Func<TimeSpan> _compactPoll;
    private readonly LogMergeWorker _merger;
    private readonly SrchCompactor _compactor;
    private volatile TaskCompletionSource _hint = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates the workers of a mount.</summary>
    /// <param name="meta">Metadata device; each worker opens it separately.</param>
    /// <param name="cache">The metadata block cache.</param>
    /// <param name="leader">The leader, which assigns the work.</param>
    /// <param name="time">Clock.</param>
    /// <param name="prng">Random number generator.</param>
    /// <param name="isMetaLow">Returns whether free metadata blocks are low.</param>
    /// <param name="compactPoll">Returns the interval at which to poll for compactions when idle.</param>
    public CompactionWorker(
        SharedDevice meta,
        BlockCache cache,
        ILeader leader,
        TimeProvider time,
        Prng prng,
        Func<bool> isMetaLow,
        Func<TimeSpan> compactPoll)
    {
        _leader = leader;
        _time = time;
        _isMetaLow = isMetaLow;
        _compactPoll = compactPoll;
        _merger = new LogMergeWorker(meta.Open(), cache, prng.Fork("merges"));
        _compactor = new SrchCompactor(meta.Open(), cache, prng.Fork("compactions"));
    }

    /// <summary>Signals that the leader finalized this mount's log tree, so a merge starts once all others are
    /// finalized too. Thread-safe, with or without the mount-wide lock.</summary>
    public void OnLogFinalized() => _ = _hint.TrySetResult();

    /// <summary>Runs merges until canceled. Polls again immediately after a merge, otherwise after an
    /// interval.</summary>
    public async Task MergeAsync(CancellationToken cancellationToken)
    {
        int fastPolls = 0;
        while (!cancellationToken.IsCancellationRequested)
        {
            var (error, request) = await _leader.GetLogMergeAsync(cancellationToken);
            if (error == FsError.None)
            {
                var (complete, failure, _) = await _merger.RunAsync(request, CancellationToken.None);
                error = await _leader.CommitLogMergeAsync(complete, CancellationToken.None);
                if (error == FsError.None)
                    error = failure;
            }

            if (error == FsError.Isolated)
                return;
            if (error == FsError.None)
                continue;
            var interval = fastPolls > 0 || _isMetaLow() ? FastMergePoll : MergePoll;
            fastPolls = await WaitForHintAsync(interval, cancellationToken)
                ? FastPollCount
                : Math.Max(fastPolls - 1, 0);
        }
    }

    /// <summary>Runs compactions until canceled. Polls again immediately after one, otherwise after an
    /// interval.</summary>
    public async Task CompactAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var (error, compact) = await _leader.GetSrchCompactAsync(cancellationToken);
            if (error == FsError.None && compact.Nr == 0)
                error = FsError.NotFound;
            if (error == FsError.None)
            {
                var (done, failure, _) = await _compactor.RunAsync(compact, CancellationToken.None);
                error = await _leader.CommitSrchCompactAsync(done, CancellationToken.None);
                if (error == FsError.None)
                    error = failure;
            }

            if (error == FsError.Isolated || !await PauseAsync(error, _compactPoll(), cancellationToken))
                return;
        }
    }

    // The leader blocks mounts that need more blocks while a merge is pending, so a hint must cut the sleep short.
    private async ValueTask<bool> WaitForHintAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        using var passed = new CancellationTokenSource(delay, _time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(passed.Token, cancellationToken);
        if (await _hint.Task.OrCancelledAsync(end.Token) != FsError.None)
            return false;
        _hint = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return true;
    }

    private async ValueTask<bool> PauseAsync(FsError error, TimeSpan delay, CancellationToken cancellationToken) =>
        error == FsError.None || await _time.DelayAsync(delay, cancellationToken);
}
