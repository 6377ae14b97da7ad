using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Service;

/// <summary>The leading archiver's work on the catalogue: it notes the clock, and repairs, merges and cleans when that
/// is due. Not thread-safe.</summary>
internal sealed class CatalogueUpkeep(
    IArchiveVolume volume,
    ArchiveView store,
    VolumeEpoch epoch,
    StoreMaintenance stores,
    CleanSettings settings,
    MoverReport report,
    TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryCleaning = TimeSpan.FromHours(1);

    // Each attempt reads the whole catalogue.
    private static readonly TimeSpan RetryRepair = TimeSpan.FromMinutes(10);

    private readonly CatalogueCleaner _cleaner = new(volume, store, settings, time);
    private ArchiveRetention? _retention;
    private long? _cleaningBegan;
    private long? _repairFailed;

    /// <summary>Records the retention, adds to the <see cref="ClockLog"/>, and reports a jump.</summary>
    public async Task NoteClockAsync(CancellationToken cancellationToken)
    {
        var retention = await ArchiveRetention.ApplyAsync(volume, store, settings, cancellationToken);
        if (_retention is not null && retention.Period != _retention.Period)
            report.Warn($"The retention has changed from {_retention.Period.Days} to {retention.Period.Days} days.");
        if (retention != _retention && retention.FindNotice(settings) is { } notice)
            report.Warn(notice);
        _retention = retention;
        ulong seq = await volume.GetCommittedSeqAsync(cancellationToken);
        var now = ClockLog.Entry.Read(time, volume.MountId, seq);
        if (await ClockLog.NoteAsync(store, epoch.Number, now, retention.Period, cancellationToken) is { } jump)
            report.Warn(jump);
    }

    /// <summary>Checks the catalogue, and repairs it if necessary.</summary>
    /// <returns>Whether it is complete.</returns>
    public async Task<bool> RepairAsync(CancellationToken cancellationToken)
    {
        bool isComplete = await stores.MakeCatalogueRepair(epoch.ClaimAsync)
            .RunAsync(_cleaner.Damaged.Keys.Count > 0, cancellationToken);
        _repairFailed = isComplete ? null : time.GetTimestamp();
        if (isComplete)
            _cleaner.Damaged.Clear();
        return isComplete;
    }

    /// <summary>Runs until it is canceled.</summary>
    public async Task RunAsync(Func<bool> isLeader, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            if (!isLeader())
                continue;
            await NoteClockAsync(cancellationToken);
            if (_repairFailed is not { } failed || time.GetElapsedTime(failed) > RetryRepair)
                _ = await RepairAsync(cancellationToken);
            _ = await MakeMerger().MergeAsync(cancellationToken);
            foreach (string damage in _cleaner.Damage)
                report.Warn(damage);

            // Data whose records are still being copied back would look unused.
            if (await IsCleaningDueAsync(cancellationToken) && await stores.FillFirstAsync(cancellationToken))
                _ = await store.Set.Failures.TrackAsync(volume, "clean", () => CleanAsync(cancellationToken));
        }
    }

    /// <summary>Does the small merges that are due, so that lookups stay fast without a service.</summary>
    public async Task MergeOnceAsync(CancellationToken cancellationToken)
    {
        // If deleting is denied, a cleaning with other credentials merges them.
        if (await StoreMark.HasIndexAsync(store, cancellationToken))
            _ = await Attempt.UnlessDeniedAsync(() => MakeMerger().MergeAsync(cancellationToken));
    }

    /// <summary>Takes part in large merges and in sweeps until it is canceled, beside <see cref="RunAsync"/>.</summary>
    public async Task HelpAsync(Func<bool> isLeader, CancellationToken cancellationToken)
    {
        var helper = new CatalogueCleaner(volume, store, settings, time) { OnlyHelps = true };
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            await MakeMerger().ContinueAsync(cancellationToken);
            if (isLeader())
                continue;

            // The ledger has these, and the leading archiver repairs them.
            _cleaner.Damaged.Clear();
            _ = await ArchiveRetention.ApplyAsync(volume, store, settings, cancellationToken);
            if (settings.Every == TimeSpan.Zero
                || await CleanState.ReadAsync(store, epoch.Number, cancellationToken) is not { Sweep: not null }
                || !await stores.FillFirstAsync(cancellationToken))
                continue;
            _ = await helper.CleanAsync(epoch.Number, isDry: false, progress: null, cancellationToken);
        }
    }

    private CatalogueMerger MakeMerger() => new(store, epoch.Number, _cleaner.Damaged, time);

    private async Task<int> CleanAsync(CancellationToken cancellationToken)
    {
        _cleaningBegan = time.GetTimestamp();
        var result = await _cleaner.CleanAsync(epoch.Number, isDry: false, progress: null, cancellationToken);
        foreach (string notice in result.Notices)
            report.Warn(notice);
        await _cleaner.FinishAsync(epoch.Number, cancellationToken);
        return ExitCodes.Success;
    }

    // The time of the last cleaning is in the store, so neither a restart nor a new leader postpones the next.
    private async Task<bool> IsCleaningDueAsync(CancellationToken cancellationToken)
    {
        var every = settings.Every;
        var pause = every < RetryCleaning ? every : RetryCleaning;
        if (every == TimeSpan.Zero || (_cleaningBegan is { } began && time.GetElapsedTime(began) < pause))
            return false;
        var times = await MaintenanceTimes.ReadAsync(store, epoch.Number, cancellationToken);
        return times.SinceCleaning(time.GetUtcNow()) >= every
            || await store.Set.First.Reserve.IsSpentAsync(cancellationToken);
    }
}
