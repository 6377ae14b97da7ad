using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Copies;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Moving;

/// <summary>The leading archiver's work on the catalogue: it notes the clock, and repairs, merges and cleans when that
/// is due. Not thread-safe.</summary>
internal sealed class CatalogueUpkeep(
    IArchiveVolume volume,
    IObjectStore store,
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
    private long? _cleaningBegan;
    private long? _repairFailed;

    /// <summary>Adds to the <see cref="ClockLog"/>, and reports a jump.</summary>
    public async Task NoteClockAsync(CancellationToken cancellationToken)
    {
        ulong seq = (await volume.GetSpaceAsync(cancellationToken)).CommittedSeq;
        var now = new ClockLog.Entry(time.GetUtcNow().ToUnixTimeSeconds(), seq);
        if (await ClockLog.NoteAsync(store, epoch.Number, now, settings.Keep, cancellationToken) is { } jump)
            report.Say(jump);
    }

    /// <summary>Checks the catalogue, and repairs it if necessary.</summary>
    /// <returns>Whether it is complete.</returns>
    public async Task<bool> RepairAsync(CancellationToken cancellationToken)
    {
        bool isComplete = await stores.MakeCatalogueRepair(epoch.ClaimAsync)
            .RunAsync(_cleaner.HasDamagedParts, cancellationToken);
        _repairFailed = isComplete ? null : time.GetTimestamp();
        if (isComplete)
            _cleaner.ForgetDamagedParts();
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
            _ = await _cleaner.MergeAsync(epoch.Number, cancellationToken);
            foreach (string damage in _cleaner.Damage)
                report.Say(damage);

            // Data whose records are still being copied back would look unused.
            if (await IsCleaningDueAsync(cancellationToken) && await stores.FillFirstAsync(cancellationToken))
                await CleanAsync(cancellationToken);
        }
    }

    private async Task CleanAsync(CancellationToken cancellationToken)
    {
        await epoch.ClaimAsync(cancellationToken);
        await DeferredObjects.DeliverAsync(volume, store, cancellationToken);
        _cleaningBegan = time.GetTimestamp();
        var result = await _cleaner.CleanAsync(epoch.Number, isDry: false, progress: null, cancellationToken);
        foreach (string notice in result.Notices)
            report.Say(notice);
        await MaintenanceTimes.NoteCleanedAsync(store, epoch.Number, time, cancellationToken);
    }

    // The time of the last cleaning is in the store, so neither a restart nor a new leader postpones the next.
    private async Task<bool> IsCleaningDueAsync(CancellationToken cancellationToken)
    {
        var every = settings.Every;
        var pause = every < RetryCleaning ? every : RetryCleaning;
        if (every == TimeSpan.Zero || (_cleaningBegan is { } began && time.GetElapsedTime(began) < pause))
            return false;
        var times = await MaintenanceTimes.ReadAsync(store, epoch.Number, cancellationToken);
        return times.SinceCleaning(time.GetUtcNow()) >= every;
    }
}
