using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Retention;

/// <summary>Says for which times a volume's catalogue is complete. Not thread-safe.</summary>
/// <remarks>A cleaning advances the start of the history before it removes records, and a reader asks after it has read
/// them. So the answer holds beside a cleaning too.</remarks>
internal sealed class HistoryCoverage(ArchiveView store, ulong number)
{
    private readonly string _folder = FolderOf(number);

    /// <summary>The periods that were lost with a store.</summary>
    public LostHistory Losses { get; } = new(store, number);

    /// <summary>The folder of its objects.</summary>
    public static string FolderOf(ulong number) => StoreKeys.OfVolume(number) + "history/";

    /// <summary>Fails if the whole history has expired. Call it after writing an heir mark or a lease.</summary>
    public async Task RequireAnyAsync(CancellationToken cancellationToken)
    {
        if (await Retirement.HasExpiredAsync(store, number, cancellationToken))
            throw new StoreException($"The volume {number:x16} was retired, and its history has expired.");
    }

    /// <summary>Says why the state at a time may lack files; null if none of them has expired.</summary>
    public async Task<string?> FindGapAsync(long time, CancellationToken cancellationToken) =>
        time < long.MaxValue && await FindStartAsync(cancellationToken) is var start && time < start
            ? $"The history is complete only from {ClockLog.TextOf(start)}. Files that were changed or deleted before "
            + "then may be missing, because their versions have expired."
            : null;

    /// <summary>Names the volumes that have the history from before this one began; null if there are none.</summary>
    public async Task<string?> FindOriginsAsync(CancellationToken cancellationToken) =>
        await (await store.ListVolumesAsync(cancellationToken)).Except([number]).ToAsyncEnumerable()
            .Where(async (other, end) => await VolumeRecord.IsHeirAsync(store, other, number, end)
                && !await Retirement.HasExpiredAsync(store, other, end))
            .Select(other => $"--from {other:x16}").ToListAsync(cancellationToken) is { Count: > 0 } options
            ? $"Versions from before the volume was moved, rolled back or rebuilt need {string.Join(" or ", options)}."
            : null;

    /// <summary>Records durably that states which ended at or before a time may be gone.</summary>
    public async Task AdvanceAsync(long time, CancellationToken cancellationToken)
    {
        var old = await ListAsync(cancellationToken);
        if (old.Exists(start => start >= time))
            return;
        time = Math.Max(time, await FindStartAsync(cancellationToken));
        await store.WriteDurablyAsync($"{_folder}{time}", "The history is complete from then.\n", cancellationToken);
        foreach (long start in old)
            _ = await store.DiscardAsync($"{_folder}{start}", cancellationToken);
    }

    /// <summary>Passes the start on to another store, before that gets the cleaned catalogue.</summary>
    public async Task CopyToAsync(ArchiveView target, CancellationToken cancellationToken)
    {
        if (await ListAsync(cancellationToken) is { Count: > 0 } starts)
            await new HistoryCoverage(target, number).AdvanceAsync(starts.Max(), cancellationToken);
    }

    private async Task<long> FindStartAsync(CancellationToken cancellationToken)
    {
        if (await ListAsync(cancellationToken) is { Count: > 0 } starts)
            return starts.Max();

        // The object is lost, or an older archiver has cleaned: anything before its retention period may be gone.
        long cleaned = (await CatalogueReader.ListOnceAsync(store, number, cancellationToken)).Select(PartName.Of)
            .Where(part => part.Level is PartName.WholeLevel).Select(part => part.Time.ToUnixTimeSeconds())
            .Append((await ClockLog.ReadAsync(store, number, cancellationToken)).Entries
                .LastOrDefault(one => one.IsCleaning).Time)
            .Max();
        var retention = await ArchiveRetention.ReadAsync(null, store, cancellationToken);
        var period = retention is { Generation: > 0 } ? retention.Period : ArchiveRetention.Default.Period;
        return Math.Max(0, cleaned - (long)period.TotalSeconds);
    }

    private Task<List<long>> ListAsync(CancellationToken end) => store.ListNumbersAsync<long>(_folder, end);
}
