using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Platform.Threading;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>Where each version is on tape.</summary>
/// <remarks>A mover that is paused past its lease may complete one write or deletion for a version at any later time.
/// That cannot undo a change of a place, because each change is in two files and the latest record counts.</remarks>
internal sealed partial class TapeCache
{
    // Keeps the changes of one place apart, and from the deletion of its files.
    private readonly KeyedLock<string> _placing = new();

    /// <summary>The last recorded place of a version.</summary>
    public async Task<TapePlace?> FindPlaceAsync(BundleEntry entry, CancellationToken end)
    {
        string key = TapeKeys.PlaceOf(entry.Version);
        var first = await ReadPlaceAsync(key, end);
        return TapeKeys.IsVersioned(entry.Key) ? await Index.ReadAsync(LookUpAsync, end) : first;

        async Task<TapePlace?> LookUpAsync(PlaceManifest manifest)
        {
            var packed = (await Index.FindKeyAsync(manifest, entry.Key, end))?.Find(entry.Version)?.Place;
            var copy = (first ?? packed) is null ? null : await ReadPlaceAsync(key + TapeKeys.CopyEnding, end);
            return TapePlace.Later(TapePlace.Later(first, copy), packed);
        }
    }

    /// <summary>The intact files with places of a version, by key.</summary>
    public async Task<List<(string Key, TapePlace Place)>> ReadPlaceFilesAsync(string version, CancellationToken end)
    {
        List<(string, TapePlace)> files = [];
        foreach (string key in (string[])[TapeKeys.PlaceOf(version), TapeKeys.PlaceOf(version) + TapeKeys.CopyEnding])
        {
            if (await ReadPlaceAsync(key, end) is { } place)
                files.Add((key, place));
        }

        return files;
    }

    /// <summary>Records a place. That of a catalogue part has one file, whose loss only causes another copy.</summary>
    public async Task WritePlaceAsync(TapePlace place, CancellationToken end)
    {
        var (entry, key) = (place.Member.Entry, TapeKeys.PlaceOf(place.Member.Entry.Version));
        using var held = await _placing.EnterAsync(entry.Version, end);
        if (TapeKeys.IsVersioned(entry.Key) && await FindPlaceAsync(entry, end) is { } old)
            await WriteAsync(key + TapeKeys.CopyEnding, place = place.After(old), TapeJson.Default.TapePlace, end);
        await WriteAsync(key, place, TapeJson.Default.TapePlace, end);
    }

    /// <summary>Deletes files that <see cref="ReadPlaceFilesAsync"/> has returned, unless they have changed since.
    /// </summary>
    public async Task DeletePlaceFilesAsync(IEnumerable<(string Key, TapePlace Place)> files, CancellationToken end)
    {
        foreach (var (key, place) in files.Reverse())
        {
            using var held = await _placing.EnterAsync(place.Member.Entry.Version, end);
            if (await ReadPlaceAsync(key, end) == place)
                await DeleteAsync(key, end);
        }
    }

    /// <summary>The place of a version, unless it is known to be lost.</summary>
    public async Task<(TapePlace Place, Cartridge Cartridge)?> LocateAsync(BundleEntry entry, CancellationToken end)
    {
        if (await FindPlaceAsync(entry, end) is not { IsBad: false } place)
            return null;
        var cartridge = await FindCartridgeAsync(place.Barcode, end) ?? Cartridge.Unknown(place.Barcode);
        return cartridge.State != CartridgeState.Lost
            && (cartridge.Label.Id is "" || cartridge.Label.Id == place.LabelId)
            ? (place, cartridge)
            : null;
    }

    /// <summary>Whether a version is on a cartridge that is kept. Only then may it leave the cache.</summary>
    public async Task<bool> IsSettledAsync(BundleEntry entry, CancellationToken end) =>
        await LocateAsync(entry, end) is { Cartridge.IsKept: true };

    private Task<TapePlace?> ReadPlaceAsync(string key, CancellationToken end) =>
        medium.TryReadJsonAsync(key, TapeJson.Default.TapePlace, end);
}
