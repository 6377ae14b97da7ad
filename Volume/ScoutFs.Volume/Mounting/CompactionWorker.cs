using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>Work that a mount does for its leader in the background: log merges and srch compactions (engine
/// §11.4).</summary>
/// <remarks>
/// Each piece comes with its own block lists and is written by its own writer, apart from the mount's transaction. A
/// piece that fails goes back with the error flag: never silently, its blocks would be lost. The next one is asked for
/// after the pause then, or damage would keep node and disk busy for ever.
/// </remarks>
internal sealed class CompactionWorker
{
    private static readonly TimeSpan MergePoll = TimeSpan.FromSeconds(5);

    // While changes are refused until a merge frees blocks, and when one is about to begin.
    private static readonly TimeSpan SoonMergePoll = TimeSpan.FromMilliseconds(250);

    // Until all mounts have finalised their trees, half a second by default, and some more.
    private const int QuestionsSoon = 8;

    private readonly ILeader _leader;
    private readonly TimeProvider _time;
    private readonly Func<bool> _isMetaLow;
    private readonly Func<TimeSpan> _compactPoll;
    private readonly LogMergeWorker _merger;
    private readonly SrchCompactor _compactor;
    private volatile TaskCompletionSource _hint = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates the workers of a mount.</summary>
    /// <param name="meta">Metadata device; each worker is a user of its own.</param>
    /// <param name="cache">Its cache.</param>
    /// <param name="leader">Who gives the work.</param>
    /// <param name="time">Clock.</param>
    /// <param name="prng">Randomness.</param>
    /// <param name="isMetaLow">Tells whether free metadata blocks are scarce.</param>
    /// <param name="compactPoll">Tells the pause between questions for compactions when there was none.</param>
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

    /// <summary>The leader has finalised the mount's log tree: a merge begins as soon as all others are. Any thread,
    /// with or without the gate.</summary>
    public void OnLogFinalized() => _ = _hint.TrySetResult();

    /// <summary>Merges until it is cancelled; asks again at once after work, else after a pause.</summary>
    public async Task MergeAsync(CancellationToken cancellationToken)
    {
        int soon = 0;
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
            soon = await WaitForHintAsync(soon > 0 || _isMetaLow() ? SoonMergePoll : MergePoll, cancellationToken)
                ? QuestionsSoon
                : Math.Max(soon - 1, 0);
        }
    }

    /// <summary>Compacts until it is cancelled; asks again at once after work, else after the pause.</summary>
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

    // The leader holds back whoever wants more blocks while a merge runs: nobody must sleep over that.
    private async ValueTask<bool> WaitForHintAsync(TimeSpan pause, CancellationToken cancellationToken)
    {
        using var passed = new CancellationTokenSource(pause, _time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(passed.Token, cancellationToken);
        if (await _hint.Task.OrCancelledAsync(end.Token) != FsError.None)
            return false;
        _hint = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return true;
    }

    private async ValueTask<bool> PauseAsync(FsError error, TimeSpan pause, CancellationToken cancellationToken) =>
        error == FsError.None || await _time.DelayAsync(pause, cancellationToken);
}
