using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Platform.Threading;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>The records that the mover has packed into sorted runs, for any node. Thread-safe.</summary>
/// <remarks>A record begins as a file of its own, which takes precedence. The mover deletes that only after it has
/// published a manifest whose runs have the record. So a reader that misses the file, and then finds the manifest
/// unchanged, has the right answer.</remarks>
/// <param name="medium">The cache.</param>
/// <param name="isOfMover">The mover reads each manifest that it publishes, so its lookups need no listing.</param>
internal sealed class PlaceIndex(IObjectStore medium, bool isOfMover = false)
{
    /// <summary>The keys of runs end in this. The other objects in their folder are manifests.</summary>
    public const string RunEnding = ".run";

    private readonly KeyedLock<bool> _reading = new();

    // The number of calls of ReadManifestAsync, and how many of them preceded its last successful listing.
    private long _callCount;
    private long _answeredCount;

    // The last manifest, and the listing that led to it. After a power failure, its number may be used again.
    private volatile Tuple<PlaceManifest, List<string>> _known = new(PlaceManifest.None, []);

    /// <summary>The manifest that was read last.</summary>
    public PlaceManifest Known => _known.Item1;

    /// <summary>Reads the runs.</summary>
    public RunReader Runs { get; } = new(medium);

    /// <summary>The number in the name of a manifest; 0 for another name.</summary>
    public static long NumberOf(string name) =>
        long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;

    /// <summary>Reads the current manifest. The callers that wait for one listing share the next.</summary>
    public async Task<PlaceManifest> ReadManifestAsync(CancellationToken end)
    {
        long call = Interlocked.Increment(ref _callCount);
        using var held = await _reading.EnterAsync(true, end);
        if (call > _answeredCount)
        {
            long count = Interlocked.Read(ref _callCount);
            _known = await ListManifestAsync(end);
            _answeredCount = count;
        }

        return Known;
    }

    /// <summary>Runs a lookup until the manifest that it has used is still current after it.</summary>
    public async Task<T> ReadAsync<T>(Func<PlaceManifest, Task<T>> lookUp, CancellationToken end)
    {
        for (var manifest = Known; ;)
        {
            var lookup = lookUp(manifest);
            bool isKnown = await Attempt.OnStoreAsync(() => lookup) is null
                && isOfMover && Interlocked.Read(ref _answeredCount) > 0;
            var current = isKnown ? Known : await ReadManifestAsync(end);
            if (current.HasSameRuns(manifest))
                return await lookup;
            manifest = current;
        }
    }

    /// <summary>Fails unless each run has its length and its first record. The other blocks are not read.</summary>
    public Task RequireRunsAsync(CancellationToken end) => ReadAsync(
        async manifest =>
        {
            foreach (var run in manifest.Runs)
            {
                _ = await medium.FindLengthAsync(run.Key, end) == run.Bytes
                    ? await Runs.FindAsync(run, "", end)
                    : throw Runs.Damaged(run);
            }

            return true;
        },
        end);

    /// <summary>The newest record of a key; null if no run has one.</summary>
    public async Task<(byte[] Value, SortedRun Run)?> FindAsync(
        PlaceManifest manifest, string key, CancellationToken end)
    {
        foreach (var run in manifest.Runs)
        {
            if (await Runs.FindAsync(run, key, end) is { } value)
                return (value, run);
        }

        return null;
    }

    /// <summary>The newest record of a versioned object's key; null if no run has one.</summary>
    public async Task<PackedKey?> FindKeyAsync(PlaceManifest manifest, string key, CancellationToken end) =>
        await FindAsync(manifest, key, end) is var (value, run) ? PackedKey.Parse(value, run) : null;

    /// <summary>The records whose keys have a prefix, ascending. It has all that were packed before the call.</summary>
    public async IAsyncEnumerable<(RunRecord Record, SortedRun Run)> ListAsync(
        string prefix, [EnumeratorCancellation] CancellationToken end)
    {
        for (var (manifest, from) = (await ReadManifestAsync(end), prefix); ;)
        {
            await using var cursor = Runs.ScanAsync(manifest.Runs, from, end).GetAsyncEnumerator(end);
            var step = cursor.MoveNextAsync().AsTask();
            for (; await Attempt.OnStoreAsync(() => step) is null; step = cursor.MoveNextAsync().AsTask())
            {
                if (!await step || !cursor.Current.Record.Key.StartsWith(prefix, StringComparison.Ordinal))
                    yield break;
                from = cursor.Current.Record.Key + '\0';
                yield return cursor.Current;
            }

            // A merge may have replaced a run.
            var current = await ReadManifestAsync(end);
            if (current.HasSameRuns(manifest))
                _ = await step;
            manifest = current;
        }
    }

    private async Task<Tuple<PlaceManifest, List<string>>> ListManifestAsync(CancellationToken end)
    {
        for (long tried = -1; ;)
        {
            var names = await medium.ListNamesAsync(TapeKeys.Runs, end);
            names.Sort(StringComparer.Ordinal);
            if (names.SequenceEqual(_known.Item2))
                return _known;
            long number = names.Select(NumberOf).DefaultIfEmpty().Max();
            if (number == 0 && !names.Exists(name => name.EndsWith(RunEnding, StringComparison.Ordinal)))
                return new(PlaceManifest.None, names);
            var found = await medium.TryReadJsonAsync($"{TapeKeys.Runs}{number}", TapeJson.Default.PlaceManifest, end);
            if (found?.Number == number)
                return new(found, names);

            // The mover may have replaced it just now.
            tried = number != tried ? number : throw new StoreException(
                $"The manifest in {TapeKeys.Runs} of {medium.Name} is missing or damaged. Stop all archivers, provide "
                + "an empty cache, and run \"scoutfs-archiver tape recover\".");
        }
    }
}
