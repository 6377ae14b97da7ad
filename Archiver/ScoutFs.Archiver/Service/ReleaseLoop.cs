using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Service;

/// <summary>Runs a mover's release passes: periodically, and at once when a recall or a writer needs space.</summary>
internal sealed class ReleaseLoop(
    IArchiveVolume volume, SpaceReleaser releaser, MoverGroup group, MoverReport report, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UrgentPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxWaitForSpace = TimeSpan.FromMinutes(10);

    private Task _flushing = Task.CompletedTask;

    /// <summary>The requests of this mover's recalls.</summary>
    public required SpaceRequests Recalls { get; init; }

    /// <summary>The demands of all nodes.</summary>
    public required SpaceRelief Relief { get; init; }

    /// <summary>The progress of the copies.</summary>
    public required ChangePositions Positions { get; init; }

    /// <summary>The files that are copied beside the change feed.</summary>
    public required LargeFileQueue LargeFiles { get; init; }

    /// <summary>The replication.</summary>
    public required StoreMaintenance Copies { get; init; }

    /// <summary>How long a change waits for its copy.</summary>
    public required TimeSpan Quiet { get; init; }

    /// <summary>Has the stores write their copies to their media, and returns whether that has succeeded.</summary>
    public required Func<CancellationToken, Task<bool>>? Flush { get; init; }

    /// <summary>Runs one pass, and returns the number of released files.</summary>
    public async Task<int> RunOnceAsync(CancellationToken cancellationToken)
    {
        // Any archiver may get any file, so the weakest policy would apply.
        if (!group.PoliciesDiffer)
        {
            return await releaser.ReleaseAsync(group.Shares, cancellationToken)
                + await releaser.ReleaseDueAsync(group.Shares, cancellationToken);
        }

        report.Warn(ReleasePolicies.Disagreement);
        return 0;
    }

    /// <summary>Runs until it is canceled or fails.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            for (long? stuckSince = null; ;)
                stuckSince = await StepAsync(stuckSince, ending.Token);
        }
        finally
        {
            await ending.CancelAsync();
            await _flushing.WaitAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Takes and returns the time since which a recall for a change has found no space.
    private async Task<long?> StepAsync(long? stuckSince, CancellationToken cancellationToken)
    {
        var recalled = Recalls.TakeRequest();
        var round = await Relief.BeginPassAsync(cancellationToken);
        bool isWanted = recalled is not null || round is not null;
        bool isCopied = round is not null && await IsCopiedAsync(round.Horizon, group.Shares, cancellationToken);

        // The release index and the free space show a change only after a sync, or some seconds later.
        await releaser.IndexAsync(recalled ?? new HashSet<ulong>(), cancellationToken);
        if (isWanted)
            await volume.SyncAsync(cancellationToken);
        int count = await RunOnceAsync(cancellationToken);
        if (count > 0)
        {
            if (isWanted)
                await volume.SyncAsync(cancellationToken);
            Recalls.NotifyFreed();
            Relief.OnReleased();
        }
        else if (round is not null)
        {
            OnNothingReleased(round, isCopied, cancellationToken);
        }

        bool isStuck = count == 0 && isWanted && Recalls.HasHeld;
        stuckSince = isStuck ? stuckSince ?? time.GetTimestamp() : null;
        if (stuckSince is { } since && !await ExpectsSpaceAsync(since, cancellationToken))
            Recalls.NotifyExhausted();

        // Limits the rate of passes while nothing can be released.
        if (count == 0 && isWanted)
            await Task.Delay(round is null ? Pause : UrgentPause, time, cancellationToken);
        var timeout = Relief.IsUrgent ? UrgentPause : count > 0 || round is not null ? Pause : Interval;
        await Recalls.WaitForRequestAsync(timeout, time, cancellationToken);
        return stuckSince;
    }

    private void OnNothingReleased(SpaceRelief.Round round, bool isCopied, CancellationToken cancellationToken)
    {
        var obstacles = group.PoliciesDiffer ? ReleaseObstacles.None : releaser.Obstacles;
        if (obstacles.HasFlag(ReleaseObstacles.Replication) && Copies.IsReplicationFailing)
            obstacles |= ReleaseObstacles.Outage;
        if (obstacles.HasFlag(ReleaseObstacles.Medium) && isCopied && Flush is not null && _flushing.IsCompleted)
            _flushing = FlushAsync(cancellationToken);
        Copies.Wanted.Raise();

        // The shards of a mover that has died will be this one's.
        bool isConclusive = group.PoliciesDiffer || releaser.IsRefused
            || (isCopied && !releaser.HasEnoughSpace && !group.HasSilentMover);
        Relief.OnNothingReleased(round, isConclusive, obstacles);
    }

    private async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (await Flush!(cancellationToken))
            return;
        Relief.OnStoreFailed();
        await Task.Delay(Interval, time, cancellationToken);
    }

    // Whether no change up to a seq can still give a file that may be released.
    private async Task<bool> IsCopiedAsync(ulong seq, IReadOnlySet<int> shards, CancellationToken cancellationToken) =>
        await volume.GetCommittedSeqAsync(cancellationToken) >= seq
        && !await releaser.HasFutureCandidateAsync(Positions.FirstOpen(shards), seq, cancellationToken)
        && LargeFiles.IsIdle(shards);

    // Other movers may still release their files, and files that are not archived yet may become candidates.
    private async Task<bool> ExpectsSpaceAsync(long stuckSince, CancellationToken cancellationToken) =>
        time.GetElapsedTime(stuckSince) < Quiet + MaxWaitForSpace
        && (group.Shares.Count < ShardAssignment.Count
            || await releaser.HasFutureCandidateAsync(
                Positions.FirstOpen(group.Shares),
                await volume.GetCommittedSeqAsync(cancellationToken),
                cancellationToken));
}
