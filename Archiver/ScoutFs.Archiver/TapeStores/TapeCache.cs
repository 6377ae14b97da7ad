using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Libraries;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>The records in the cache of a tape store. Changes are durable after a flush. Thread-safe.</summary>
/// <param name="medium">The directory or bucket.</param>
/// <param name="time">The clock.</param>
/// <param name="requireLease">For a mover: called before each change.</param>
internal sealed class TapeCache(IObjectStore medium, TimeProvider time, Action? requireLease = null)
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

    /// <summary>The same for JSON.</summary>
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
            { Format: StoreMark.TapeFormat } mark => mark.Id,
            _ => throw new StoreException(
                $"{medium.Name} is not the cache of a tape store. Remove \"tape\" from its configuration, and add a "
                + "further store with \"tape\" and an empty cache."),
        };

    /// <summary>The same, but it must have one.</summary>
    public async Task<string> RequireStoreIdAsync(CancellationToken end) => await FindStoreIdAsync(end)
        ?? throw new StoreException(
            $"There is no archive in {medium.Name}. Mount its disk. For a new store, run \"scoutfs-archiver init\"; "
            + "after the loss of the cache, \"scoutfs-archiver tape recover\".");

    /// <summary>Marks the cache as that of a tape store, durably, unless it has a mark.</summary>
    public async Task WriteMarkAsync(string id, CancellationToken end)
    {
        await medium.FlushAsync(end);
        _ = await WriteAsync(
            StoreMark.Key, new StoreMark { Format = StoreMark.TapeFormat, Id = id }.ToJson(), end, false);
        await medium.FlushAsync(end);
    }

    /// <summary>The current version of a key; null if its pointer is absent or damaged.</summary>
    public async Task<BundleEntry?> FindAsync(string key, CancellationToken end) =>
        BundleEntry.TryParse(await medium.ReadTextAsync(TapeKeys.Pointers + key, end) ?? "") is { } entry
        && entry.Key == key ? entry : null;

    /// <summary>A version with its checksum; null unless it is the current one.</summary>
    public async Task<BundleEntry?> FindCurrentAsync(BundleEntry entry, CancellationToken end) =>
        await FindAsync(entry.Key, end) is { } current && current.Version == entry.Version ? current : null;

    /// <summary>Whether there is evidence that a versioned object is no longer needed.</summary>
    public async Task<bool> IsDeadAsync(BundleEntry entry, CancellationToken end) =>
        await FindAsync(entry.Key, end) is { } current
            ? current.Version != entry.Version
            : await HasAsync(TapeKeys.TombstoneOf(entry.Version), end);

    /// <summary>Makes a version the current one. It returns false if the key is taken and may not be replaced.
    /// The version that it replaces is deleted, unless <paramref name="keepsOld"/> is set.</summary>
    public async Task<bool> PointAsync(BundleEntry entry, bool mayReplace, CancellationToken end, bool keepsOld = false)
    {
        string key = TapeKeys.Pointers + entry.Key;
        if (await WriteAsync(key, entry.ToLine(), end, mayReplace: false))
            return true;

        // A lost object does not hold its key.
        var old = await FindAsync(entry.Key, end);
        if (!mayReplace && old is not null && await ExistsAsync(old, end))
            return false;
        old = keepsOld ? null : old;
        if (old is not null)
            await BuryAsync(old, end);
        _ = await WriteAsync(key, entry.ToLine(), end);
        if (old is not null && old.Version != entry.Version)
            await DropAsync(old, end);
        return true;
    }

    /// <summary>Replaces a missing or damaged pointer, given a published version, unless that was deleted.
    /// </summary>
    public async Task RepairPointerAsync(BundleEntry entry, CancellationToken end)
    {
        if (await FindAsync(entry.Key, end) is null && !await IsDeadAsync(entry, end))
            _ = await PointAsync(entry, mayReplace: false, end);
    }

    /// <summary>Writes the tombstone of a version, which takes effect once no pointer names it.</summary>
    public Task BuryAsync(BundleEntry entry, CancellationToken end) =>
        WriteAsync(TapeKeys.TombstoneOf(entry.Version), "", end);

    /// <summary>Removes the bytes and markers of a version that no pointer names.</summary>
    public async Task DropAsync(BundleEntry entry, CancellationToken end)
    {
        await medium.FlushAsync(end);
        await DeleteAsync(TapeKeys.BytesOf(entry), end);
        await DequeueAsync(entry, end);
    }

    /// <summary>Whether the cache has the bytes of a version.</summary>
    public async Task<bool> IsCachedAsync(BundleEntry entry, CancellationToken end) =>
        await medium.FindLengthAsync(TapeKeys.BytesOf(entry), end) == entry.Bytes;

    /// <summary>Whether those bytes have their checksum.</summary>
    public Task<bool> IsIntactAsync(BundleEntry entry, CancellationToken end) => Attempt.OrDefaultAsync(
        async () =>
            Convert.ToHexStringLower(await medium.ReadHashedAsync(TapeKeys.BytesOf(entry), null, end)) == entry.Sha256,
        exception => exception is StoreException { IsLoss: true });

    /// <summary>Whether a version is in the cache or on tape. An eviction cannot hide it from this order.</summary>
    public async Task<bool> ExistsAsync(BundleEntry entry, CancellationToken end) =>
        await IsCachedAsync(entry, end) || await LocateAsync(entry.Version, end) is not null;

    /// <summary>The last recorded place of a version.</summary>
    public Task<TapePlace?> FindPlaceAsync(string version, CancellationToken end) =>
        medium.TryReadJsonAsync(TapeKeys.PlaceOf(version), TapeJson.Default.TapePlace, end);

    /// <summary>Records one.</summary>
    public Task WritePlaceAsync(TapePlace place, CancellationToken end) =>
        WriteAsync(TapeKeys.PlaceOf(place.Member.Entry.Version), place, TapeJson.Default.TapePlace, end);

    /// <summary>The place of a version, unless it is known to be lost.</summary>
    public async Task<(TapePlace Place, Cartridge Cartridge)?> LocateAsync(string version, CancellationToken end)
    {
        if (await FindPlaceAsync(version, end) is not { IsBad: false } place)
            return null;
        var cartridge = await FindCartridgeAsync(place.Barcode, end) ?? Cartridge.Unknown(place.Barcode);
        return cartridge.State != CartridgeState.Lost
            && (cartridge.Label.Id is "" || cartridge.Label.Id == place.LabelId)
            ? (place, cartridge)
            : null;
    }

    /// <summary>Whether a version is on a cartridge that is kept. Only then may it leave the cache.</summary>
    public async Task<bool> IsSettledAsync(string version, CancellationToken end) =>
        await LocateAsync(version, end) is { Cartridge.IsKept: true };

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

    /// <summary>Keeps a copy of a bundle's index.</summary>
    public Task WriteIndexAsync(Bundle bundle, CancellationToken end) =>
        WriteAsync($"{TapeKeys.IndexesOf(bundle.Header.Label)}{bundle.Header.File}", bundle.Index, end);

    /// <summary>Reads that copy, without the unversioned objects; null if there is none.</summary>
    public async Task<List<BundleEntry>?> FindIndexAsync(TapeLabel label, int file, CancellationToken end) =>
        (await medium.ReadTextAsync($"{TapeKeys.IndexesOf(label)}{file}", end))?.Split('\n')
            .Select(BundleEntry.TryParse).OfType<BundleEntry>().Where(entry => entry.Version != TapeKeys.Unversioned)
            .ToList();

    /// <summary>Those of its objects whose place is in that file.</summary>
    public async Task<List<BundleMember>?> FindMembersAsync(TapeLabel label, int file, CancellationToken end) =>
        await FindIndexAsync(label, file, end) is not { } entries ? null : await entries.ToAsyncEnumerable()
            .Select(async (entry, token) => await FindPlaceAsync(entry.Version, token))
            .Where(place => place?.LabelId == label.Id && place.Member.File == file)
            .Select(place => place!.Member).ToListAsync(end);

    /// <summary>The entries of all such copies of a cartridge.</summary>
    public async IAsyncEnumerable<BundleEntry> ListEntriesAsync(
        TapeLabel label, [EnumeratorCancellation] CancellationToken end)
    {
        foreach (int file in await medium.ListNumbersAsync<int>(TapeKeys.IndexesOf(label), end))
        {
            foreach (var entry in await FindIndexAsync(label, file, end) ?? [])
                yield return entry;
        }
    }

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

    /// <summary>Opens the bytes of a version. The stream ends early where a read fails.</summary>
    public async Task<Stream> OpenAsync(BundleEntry entry, Action<StoreException> fail, CancellationToken end)
    {
        var stream = await Attempt.OrDefaultAsync(
            () => medium.OpenAsync(TapeKeys.BytesOf(entry), 0, null, end), NoteFailure) ?? Stream.Null;
        return ReadOnlyStream.Of(stream, (buffer, token) =>
            new(Attempt.OrDefaultAsync(() => stream.ReadAsync(buffer, token).AsTask(), NoteFailure)));

        bool NoteFailure(Exception exception)
        {
            if (exception is StoreException cause)
                fail(cause);
            return exception is StoreException;
        }
    }

    /// <summary>The health of the drives; empty if nothing is known.</summary>
    public async Task<IReadOnlyList<DriveHealth>> ReadDrivesAsync(CancellationToken end) =>
        await medium.TryReadJsonAsync(TapeKeys.Drives, TapeJson.Default.IReadOnlyListDriveHealth, end) ?? [];

    /// <summary>The status of the mover.</summary>
    public async Task<TapeStatus> ReadStatusAsync(CancellationToken end)
    {
        var status = await medium.TryReadJsonAsync(TapeKeys.Status, TapeJson.Default.TapeStatus, end)
            ?? new TapeStatus("", [], [], [], [], false);
        return time.GetUtcNow() - status.Time < MaxStatusAge ? status : status.AsStopped();
    }
}
