using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Accounting;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Service;

/// <summary>A mover's accounting beside the change feed. It needs no store, so quotas also count during an outage.
/// </summary>
internal sealed class UsageUpkeep(
    IArchiveVolume volume,
    MoverGroup group,
    ChangePositions positions,
    SpaceRelief relief,
    MoverReport report,
    TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // A backfill reads all inodes, and a corrupt one makes every pass fail.
    private static readonly TimeSpan BackfillRetryInterval = TimeSpan.FromHours(6);

    // Counting moves a file to the end of the change feed, beyond the changes that a waiting writer needs archived.
    private readonly FolderRecount _recount = new(volume, report, async cancellationToken =>
    {
        while (relief.Horizon > 0)
            await Task.Delay(Pause, time, cancellationToken);
    });

    private long? _backfillFailedAt;

    /// <summary>Notes that a volume without archived files needs no backfill, which would later read them all again.
    /// </summary>
    public Task BeginAsync(CancellationToken cancellationToken) =>
        group is { IsLeader: true, HasOlderMover: false } && positions.ToDurable().All(seq => seq == 0)
            ? _recount.BackfillAsync(positions, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Does the counting that is due for unchanged files.</summary>
    /// <returns>Whether it has finished outdated directories.</returns>
    public async Task<bool> RecountAsync(CancellationToken cancellationToken)
    {
        if (group.IsLeader)
        {
            await _recount.CheckRootAsync(cancellationToken);
            bool isDue = _backfillFailedAt is not { } at || time.GetElapsedTime(at) >= BackfillRetryInterval;
            if (isDue && !group.HasOlderMover && !await _recount.BackfillAsync(positions, cancellationToken))
                _backfillFailedAt = time.GetTimestamp();
        }

        return await _recount.RecountAsync(group.Shares, cancellationToken);
    }

    /// <summary>Repeats that until it is canceled.</summary>
    public async Task RecountAlwaysAsync(CancellationToken cancellationToken)
    {
        while (true)
            await Task.Delay(await RecountAsync(cancellationToken) ? Pause : Interval, time, cancellationToken);
    }

    /// <summary>Follows the policy, and counts changes for quotas without their quiet time, until it is canceled.
    /// </summary>
    public async Task CountAheadAsync(CancellationToken cancellationToken)
    {
        var (shards, next) = (group.Shares, 0UL);
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            var policy = await volume.GetPolicyAsync(isFresh: true, cancellationToken);
            group.HasRules = policy.Rules.Count > 0;
            if (policy.Counted.Count == 0 || (await volume.ListQuotaRulesAsync(cancellationToken)).Count == 0)
                continue;
            if (group.IsLeader)
                await new VolumeQuotas(volume).EnforceAsync(cancellationToken);
            if (!shards.SetEquals(group.Shares))
                (shards, next) = (group.Shares, 0);
            next = Math.Max(next, positions.FirstOpen(shards));
            if (shards.Count > 0)
                next = await _recount.CountAheadAsync(next, shards, cancellationToken);
        }
    }
}
