using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Libraries;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>The records in the cache of a tape store. Changes are durable after a flush. Thread-safe.</summary>
/// <param name="medium">The directory or bucket.</param>
/// <param name="time">The clock.</param>
/// <param name="requireLease">For a mover: called before each change.</param>
internal sealed partial class TapeCache(IObjectStore medium, TimeProvider time, Action? requireLease = null)
{
    private static readonly TimeSpan MaxStatusAge = TimeSpan.FromMinutes(5);

    /// <summary>The directory or bucket.</summary>
    public IObjectStore Medium => medium;

    /// <summary>Writes a record, even if the cache is full. It returns false if the key is taken and may not be
    /// replaced.</summary>
    public Task<bool> WriteAsync(string key, string text, CancellationToken end, bool mayReplace = true)
    {
        requireLease?.Invoke();
        _ = ObjectKind.RequireKnown(key);
        return medium.SpendingReserveAsync(
            () => mayReplace
                ? medium.WriteAsync(key, text.Length, [Encoding.UTF8.GetBytes(text)], mayReplace, end)
                : medium.TryWriteNewTextAsync(key, text, end),
            end);
    }

    /// <summary>Writes a record as JSON, even if the cache is full.</summary>
    public Task WriteAsync<T>(string key, T value, JsonTypeInfo<T> type, CancellationToken end) =>
        WriteAsync(key, JsonSerializer.Serialize(value, type), end);

    /// <summary>Deletes a record or cached bytes.</summary>
    public Task DeleteAsync(string key, CancellationToken end)
    {
        requireLease?.Invoke();
        return medium.DeleteAsync(key, end);
    }

    /// <summary>Whether a key exists.</summary>
    public async Task<bool> HasAsync(string key, CancellationToken end) =>
        await medium.FindLengthAsync(key, end) is not null;

    /// <summary>Whether a write has found the medium full.</summary>
    public async Task<bool> IsFullAsync(CancellationToken end) =>
        await medium.IsReserveSpentAsync(end) || await HasAsync(TapeKeys.Full, end);

    /// <summary>The ID in the store's labels; null if it has no mark.</summary>
    public async Task<string?> FindStoreIdAsync(CancellationToken end) =>
        await Attempt.UnlessMissingAsync(() => StoreMark.ReadAnyAsync(medium, end)) switch
        {
            null => null,
            { IsOfTapeCache: true } mark => mark.Id,
            _ => throw new StoreException(
                $"{medium.Name} is not the cache of a tape store. Remove \"tape\" from its configuration, and add a "
                + "further store with \"tape\" and an empty cache."),
        };

    /// <summary>The ID in the store's labels. The store must have a mark.</summary>
    public async Task<string> RequireStoreIdAsync(CancellationToken end) => await FindStoreIdAsync(end)
        ?? throw new StoreException(
            $"There is no archive in {medium.Name}. Mount its disk. For a new store, run \"scoutfs-archiver init\"; "
            + "after the loss of the cache, \"scoutfs-archiver tape recover\".");

    /// <summary>Whether its format permits a <see cref="PlaceIndex"/>.</summary>
    public async Task<bool> MayPackAsync(CancellationToken end) =>
        (await StoreMark.ReadAnyAsync(medium, end)).Format == StoreMark.PackedTapeFormat;

    /// <summary>Marks the cache as that of a tape store, durably.</summary>
    /// <param name="id">The ID of the store.</param>
    /// <param name="mayPack">Choose the format that earlier releases refuse, even if it has no index yet.</param>
    /// <param name="end">Cancels the call.</param>
    /// <param name="mayReplace">It may have a mark already. Otherwise that stays.</param>
    public async Task WriteMarkAsync(string id, bool mayPack, CancellationToken end, bool mayReplace = false)
    {
        mayPack = mayPack || await medium.ListAsync(TapeKeys.Runs, end).AnyAsync(end);
        var mark = new StoreMark { Format = mayPack ? StoreMark.PackedTapeFormat : StoreMark.TapeFormat, Id = id };
        await medium.FlushAsync(end);
        _ = await WriteAsync(StoreMark.Key, mark.ToJson(), end, mayReplace);
        await medium.FlushAsync(end);
    }

    /// <summary>The record of a cartridge; null if it has none.</summary>
    public async Task<Cartridge?> FindCartridgeAsync(string barcode, CancellationToken end) =>
        await medium.ReadTextAsync(TapeKeys.Cartridges + barcode, end) is not { } text ? null
        : StoreCalls.TryParse(text, TapeJson.Default.Cartridge) is { } found && found.Barcode == barcode ? found
        : Cartridge.Unknown(barcode);

    /// <summary>All of them, by barcode.</summary>
    public async Task<List<Cartridge>> ListCartridgesAsync(CancellationToken end) =>
        await (await medium.ListNamesAsync(TapeKeys.Cartridges, end)).Where(TapeLabel.IsName)
            .Order(StringComparer.Ordinal).ToAsyncEnumerable()
            .Select(async (barcode, token) => await FindCartridgeAsync(barcode, token)).OfType<Cartridge>()
            .ToListAsync(end);

    /// <summary>Lists the versions in a folder, without their checksums.</summary>
    public IAsyncEnumerable<BundleEntry> ListAsync(string folder, CancellationToken end) =>
        medium.ListAsync(folder, end).Select(found => TapeKeys.TryParse(found.Key)).OfType<BundleEntry>();

    /// <summary>Creates the marker of a version in a folder, unless it exists.</summary>
    public async Task AddMarkerAsync(string folder, BundleEntry entry, CancellationToken end)
    {
        if (!await HasAsync(folder + TapeKeys.NameOf(entry), end))
            _ = await WriteAsync(folder + TapeKeys.NameOf(entry), "", end);
    }

    /// <summary>Takes a version off the queue.</summary>
    public async Task DequeueAsync(BundleEntry entry, CancellationToken end)
    {
        await DeleteAsync(TapeKeys.Stuck + TapeKeys.NameOf(entry), end);
        await DeleteAsync(TapeKeys.Queue + TapeKeys.NameOf(entry), end);
    }

    /// <summary>The health of the drives; empty if nothing is known.</summary>
    public async Task<IReadOnlyList<DriveHealth>> ReadDrivesAsync(CancellationToken end) =>
        await medium.TryReadJsonAsync(TapeKeys.Drives, TapeJson.Default.IReadOnlyListDriveHealth, end) ?? [];

    /// <summary>The status of the mover.</summary>
    public async Task<TapeStatus> ReadStatusAsync(CancellationToken end)
    {
        var status = await medium.TryReadJsonAsync(TapeKeys.Status, TapeJson.Default.TapeStatus, end)
            ?? new TapeStatus("", [], [], [], [], false);
        var age = time.GetUtcNow() - status.Time;
        return (age < MaxStatusAge ? status : status.AsStopped()) with
        {
            SilentSince = age > 2 * TapeStatus.Interval ? status.Time : null,
        };
    }
}
