using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Replication;

/// <summary>Makes the configured stores the stores of one archive, for "init". Not thread-safe.</summary>
internal sealed class StoreSetup(
    IReadOnlyList<StoreSettings> configured, Func<StoreSettings, IObjectStore> open, TimeProvider time) : IDisposable
{
    private readonly List<Found> _found = [];
    private readonly List<string> _unavailable = [];

    /// <summary>The mark of the archive, after <see cref="InspectAsync"/>; a new one if no store has any.</summary>
    public StoreMark Mark { get; private set; } =
        new() { Format = StoreMark.CurrentFormat, Id = UniqueIds.New().ToString("n") };

    /// <summary>A message for each store that cannot be set up now.</summary>
    public IReadOnlyList<string> Unavailable => _unavailable;

    /// <summary>No store holds an archive, after <see cref="InspectAsync"/>.</summary>
    public bool IsNewArchive { get; private set; }

    /// <summary>The first store can be set up.</summary>
    public bool HasFirst => _found[0].Settings == configured[0];

    /// <summary>Names of the stores that the labels list and the configuration no longer has. A store that is
    /// configured under another name is still there.</summary>
    public IEnumerable<string> Removed => _found.SelectMany(store => store.Label?.Stores.Split(' ') ?? [])
        .Except(configured.Select(store => _found.Find(one => one.Settings == store)?.Label?.Name ?? store.Name));

    /// <summary>Reads all stores, and changes nothing.</summary>
    /// <param name="replaced">Names of stores that may be empty although they have been in use.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NodeException">The stores cannot form one archive.</exception>
    public async Task InspectAsync(IReadOnlyCollection<string> replaced, CancellationToken cancellationToken)
    {
        if (replaced.Except(configured.Select(store => store.Name)).FirstOrDefault() is { } unknown)
            throw new NodeException($"The configuration has no store \"{unknown}\".", ExitCodes.Usage);
        foreach (var settings in configured)
        {
            IObjectStore? store = null;
            try
            {
                store = open(settings);
                store.Keyring?.IsBeingSetUp = true;
                var mark = await StoreMark.FindAsync(store, cancellationToken);
                if (mark is null && store.Keyring is null
                    && await Keyring.HasRemainsAsync(store, cancellationToken))
                    throw StoreMark.NeedsKey(store, null);
                _found.Add(new Found(settings, store, mark, await StoreLabel.ReadAsync(store, cancellationToken)));
            }
            catch (StoreException exception)
            {
                store?.Dispose();
                if (configured.Count == 1)
                    throw;
                _unavailable.Add($"The store \"{settings.Name}\" is unavailable: {exception.Message}");
            }
        }

        var marked = _found.FindAll(store => store.Mark is not null);
        if (marked.Count == 0 && _unavailable.Count > 0)
            throw new NodeException($"{_unavailable[0]} It may hold the archive, so nothing was changed.");
        if (marked.Find(store => store.Mark!.Id != marked[0].Mark!.Id) is { } other)
        {
            throw new NodeException(
                $"{marked[0].Store.Name} and {other.Store.Name} hold different archives, which cannot be joined. "
                + "Nothing was changed. A store that is added to an archive must be empty.");
        }

        // An empty directory may be the mount point of a disk that is not mounted.
        var known = marked.SelectMany(store => store.Label?.Stores.Split(' ') ?? []).Except(replaced).ToList();
        foreach (var empty in _found.FindAll(store => store.Mark is null && known.Contains(store.Settings.Name)))
        {
            _unavailable.Add(
                $"The store \"{empty.Settings.Name}\" has been in use, but {empty.Store.Name} holds no archive. Mount "
                + $"its disk. If it was replaced, run \"scoutfs-archiver init --replace {empty.Settings.Name}\".");
            _ = _found.Remove(empty);
            empty.Store.Dispose();
        }

        IsNewArchive = marked.Count == 0;
        Mark = marked.Select(store => store.Mark!).MaxBy(mark => mark.Format) ?? Mark;
    }

    /// <summary>Takes the ID of the volume's archive, if the first store has the volume's last marker.</summary>
    public async Task<bool> TryRecoverMarkAsync(IArchiveVolume volume, string id, CancellationToken cancellationToken)
    {
        var store = _found[0].Store;
        ulong number = await VolumeEpoch.FindMarkedNumberAsync(volume, cancellationToken);
        string seq = $"{(await volume.FindMarkAsync(cancellationToken)).Seq}";
        if (await store.FindLengthAsync(ArchiveKeys.Reached(number) + seq, cancellationToken) is null
            && await store.ReadTextAsync(ArchiveKeys.Announced(number), cancellationToken) != seq)
            return false;

        // The objects show the format.
        var parts = await store.ListAsync(ArchiveKeys.Catalogue(number), cancellationToken)
            .Select(found => PartName.TryParse(found.Key)).OfType<PartName>().ToListAsync(cancellationToken);
        int format = parts.Count == 0 || parts.Exists(part => part.IsIndexed) ? StoreMark.CurrentFormat
            : await store.ListAsync(ArchiveKeys.Receipts(number), cancellationToken).AnyAsync(cancellationToken)
                ? StoreMark.ProofFormat
                : 2;
        (Mark, IsNewArchive) = (new StoreMark { Format = format, Id = id }, false);
        return true;
    }

    /// <summary>Refuses to remove stores while an offline file has no copy in the remaining ones.</summary>
    /// <param name="volume">The archived volume.</param>
    /// <param name="abandoned">Names of stores that may be removed all the same.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NodeException">There is such a file.</exception>
    public async Task RequireRemovableAsync(
        IArchiveVolume volume, IReadOnlyCollection<string> abandoned, CancellationToken cancellationToken)
    {
        using var remaining = new StoreSet(
            null, [.. _found.Where(store => store.Mark is not null).Select(store => store.Settings)], open, time);
        if (Removed.Except(abandoned).FirstOrDefault() is not { } name)
            return;
        var faults = await Task.WhenAll(remaining.All.Select(store => store.FindRecoveryFaultAsync(cancellationToken)));
        var counted = remaining.All.Where((_, index) => faults[index] is null);
        if (await OfflineCoverage.FindUncoveredAsync(volume, counted, cancellationToken) is not { } ino)
            return;
        if (remaining.All.Zip(faults).FirstOrDefault(one => one.Second is not null) is ({ } unproven, var fault))
        {
            throw new NodeException(
                $"The store \"{name}\" was not removed: offline files need it, because copies in the store "
                + $"\"{unproven.Label.Name}\" do not count yet. {fault}");
        }

        throw new NodeException(NameText.Escape(
            $"{await volume.NameAsync(ino, cancellationToken)} is offline, and none of the available stores has its "
            + $"data. Nothing was changed. Put the store \"{name}\" back into the configuration until "
            + "\"scoutfs-archiver verify\" finds no fault. If that store is lost, run "
            + $"\"scoutfs-archiver init --abandon {name}\"."));
    }

    /// <summary>Marks and labels the available stores.</summary>
    /// <returns>Their locations, and whether each is new.</returns>
    /// <exception cref="NodeException">Two of them are the same location.</exception>
    public async Task<IReadOnlyList<(string Location, bool IsNew)>> ApplyAsync(CancellationToken cancellationToken)
    {
        await RequireDistinctAsync(cancellationToken);
        string[] names = [.. configured.Select(store => store.Name)];
        foreach (var (_, store, mark, _) in _found)
        {
            store.Protect();
            if (store.Keyring is { } keyring)
                await keyring.SetUpAsync(cancellationToken);
            if (mark is null)
                await Mark.WriteAsync(store, cancellationToken);
        }

        // Last, because an empty store that a label names counts as unmounted.
        foreach (var (settings, store, _, label) in _found)
        {
            var wanted = StoreLabel.Of(settings.Name, names);
            if (label != wanted && (label is not null || names.Length > 1))
                await wanted.WriteAsync(store, cancellationToken);
        }

        if (_found.Count > 1)
            await CopyNotesAsync(cancellationToken);
        return [.. _found.Select(store => (store.Store.Name, store.Mark is null))];
    }

    /// <summary>What the administrator must still do for the keys, after <see cref="ApplyAsync"/>.</summary>
    public async Task<List<string>> ListKeyStepsAsync(CancellationToken cancellationToken)
    {
        var steps = new List<string>();
        foreach (var (settings, store, mark, _) in _found)
        {
            if (store.Keyring is { HasReusedKey: true })
                steps.Add($"The new store \"{settings.Name}\" got no new key, because {settings.KeyFile} exists.");
            if (mark is null && store.Keyring is null && configured.Any(other => other.KeyFile is not null))
                steps.Add($"The new store \"{settings.Name}\" is NOT encrypted: it has no encryption.keyFile.");
            if (await store.FindRecoveryFaultAsync(cancellationToken) is not { } fault)
                continue;
            if (store.Keyring?.UnmovedRecoveryFile is { } file)
            {
                steps.AddRange(
                    $"The store \"{settings.Name}\" is encrypted. WITHOUT A KEY, ITS DATA CANNOT BE RECOVERED.",
                    $"  1. Copy its key, {settings.KeyFile}, to the other nodes.",
                    $"  2. Move its recovery key, {file}, off site: not onto the volume, and not into a store.",
                    "  3. Run \"scoutfs-archiver prove-key FILE\" with that copy. Until then, releases wait.");
            }
            else
            {
                steps.Add($"Copies in the store \"{settings.Name}\" do not count for a release. {fault}");
            }
        }

        return steps;
    }

    /// <inheritdoc/>
    public void Dispose() => _found.ForEach(store => store.Store.Dispose());

    private async Task RequireDistinctAsync(CancellationToken cancellationToken)
    {
        foreach (var (index, one) in _found.SkipLast(1).Index())
        {
            string key = $"{StoreKeys.Probe}{UniqueIds.New():n}";
            await one.Store.WriteTextAsync(key, "probe\n", cancellationToken);
            try
            {
                foreach (var other in _found.Skip(index + 1))
                {
                    if (await other.Store.FindLengthAsync(key, cancellationToken) is null)
                        continue;
                    throw new NodeException(
                        $"The stores \"{one.Settings.Name}\" ({one.Store.Name}) and \"{other.Settings.Name}\" "
                        + $"({other.Store.Name}) are the same location, which is one copy. Nothing was changed.",
                        ExitCodes.Usage);
                }
            }
            finally
            {
                await one.Store.DiscardAsync(key, cancellationToken);
            }
        }
    }

    // Before an archiver starts on a new first store, that needs the volume's last seq and its heirs.
    private async Task CopyNotesAsync(CancellationToken cancellationToken)
    {
        if (!HasFirst)
            return;
        using var stores = new StoreSet(
            Mark.Id, [.. _found.Select(store => store.Settings)], open, time);
        foreach (var source in stores.All.Skip(1))
        {
            foreach (ulong fsid in await VolumeRecord.ListNumbersAsync(source, cancellationToken))
                await StoreNotes.CopyAsync(source, stores.First, fsid, cancellationToken);
        }
    }

    private sealed record Found(StoreSettings Settings, IObjectStore Store, StoreMark? Mark, StoreLabel? Label);
}
