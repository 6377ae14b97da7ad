using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Moves the records of objects from their files into the <see cref="PlaceIndex"/>, and changes no answer of
/// the cache by that. Thread-safe.</summary>
internal sealed class PlacePacker(TapePool pool, TapeWriter writer) : IDisposable
{
    private const int MaxBatchCount = 20_000;
    private const int MaxBatchBytes = 32 << 20;
    private const int MaxResidentBytes = 1 << 20;

    private readonly SemaphoreSlim _packing = new(1);
    private readonly RunSet _runs = new(pool);

    private TapeCache Cache => pool.Cache;

    /// <summary>Packs if enough records have files. A failure only shows in the status.</summary>
    public Task RunAsync(CancellationToken end) => pool.TryAsync("The cache's records cannot be packed", async () =>
    {
        using var held = await _packing.HoldAsync(end);
        if (!await Cache.MayPackAsync(end))
            return;
        try
        {
            writer.IsPacking = true;
            if (await ListVersionsAsync(end).Take(pool.Settings.PackCount).CountAsync(end) == pool.Settings.PackCount)
                await PackAsync(end);
        }
        finally
        {
            writer.IsPacking = false;
        }

        if (!await _runs.HasGarbageAsync(end))
            return;

        // A flush may still be writing a run that a merge has replaced.
        using var paused = await writer.PauseAsync(end);
        await _runs.SweepAsync(end);
    });

    /// <inheritdoc/>
    public void Dispose() => _packing.Dispose();

    // Catalogue parts keep their files, and the empty tombstone of an earlier release does not name its key.
    private IAsyncEnumerable<string> ListVersionsAsync(CancellationToken end) =>
        Cache.Medium.ListAsync(TapeKeys.Places, end)
            .Concat(Cache.Medium.ListAsync(TapeKeys.Tombstones, end).Where(found => found.Bytes > 0))
            .Select(found => ObjectKind.NamesOf(found.Key)[^1].TrimEnd(TapeKeys.CopyEnding)).Where(TapeKeys.IsVersion);

    private async Task PackAsync(CancellationToken end)
    {
        // Between two flushes, all bundles that a cartridge's record counts have their places.
        List<Cartridge> cartridges;
        using (await writer.PauseAsync(end))
            cartridges = await Cache.ListCartridgesAsync(end);
        using var versions = new ScratchSort<string>(
            StringComparer.Ordinal, (file, version) => file.Write(version), reader => reader.ReadString());
        await foreach (string version in ListVersionsAsync(end))
            versions.Add(version, 100);

        var (batch, isComplete) = (new Batch(await _runs.OpenAsync(end)), true);
        foreach (string[] some in versions.Read().Chunk(WriteTurn.ParallelCount * 4))
        {
            var found = new ConcurrentBag<Loose>();
            await Parallel.ForEachAsync(some.Distinct(), Concurrency.Of(WriteTurn.ParallelCount, end), async (one, _) =>
            {
                if (await ReadAsync(one, end) is { } loose)
                    found.Add(loose);
                else if (await Cache.HasAsync(TapeKeys.PlaceOf(one), end))
                    isComplete = false;
            });
            foreach (var loose in found.OrderBy(one => one.Entry.Version, StringComparer.Ordinal))
                await AddAsync(batch, loose, end);
            batch = await CommitIfFullAsync(batch, end);
        }

        foreach (var (key, _) in await Cache.Medium.ListAsync(TapeKeys.Indexes, end).ToListAsync(end))
        {
            if (await Cache.Medium.ReadTextAsync(key, end) is { } text and not StoreCalls.Unreadable)
                batch.Bytes += (batch.Indexes[key] = TapeCache.PackIndex(text)).Length;
            batch = await CommitIfFullAsync(batch, end);
        }

        // A recovery must read the bundle of a damaged place.
        _ = await CommitAsync(batch, !isComplete ? null : cartridges
            .Where(one => one is { State: not (CartridgeState.Unscanned or CartridgeState.Lost), Label.Id: not "" })
            .ToDictionary(one => one.Label.Id, one => new PlaceManifest.Coverage(one.LastFile, one.Bytes)), end);
    }

    // Null: no file names the version's key. The tombstone is read first, because its writer changes the pointer later.
    private async Task<Loose?> ReadAsync(string version, CancellationToken end)
    {
        var files = await Cache.ReadPlaceFilesAsync(version, end);
        string? tombstone = await Cache.Medium.ReadTextAsync(TapeKeys.TombstoneOf(version), end);
        var entry = files is [var file, ..]
            ? file.Place.Member.Entry
            : BundleEntry.TryParse(tombstone?.Split('\n')[0] ?? "");
        if (entry?.Version != version || !TapeKeys.IsVersioned(entry.Key))
            return null;
        var current = await Cache.FindAsync(entry.Key, end);
        if (current is null && tombstone is null)
        {
            await Cache.RepairPointerAsync(entry, end);
            current = await Cache.FindAsync(entry.Key, end);
        }

        bool isDead = tombstone is not null && current?.Version != version;
        return new Loose(entry, files, current, isDead, isDead ? null : await ReadResidentAsync(entry, end));
    }

    // Null: the object keeps its file, if it has one.
    private async Task<byte[]?> ReadResidentAsync(BundleEntry entry, CancellationToken end)
    {
        if (TapeKeys.IsEvictable(entry.Key) || entry.Bytes > MaxResidentBytes)
            return null;
        using var bytes = new MemoryStream();
        await using (var source = await Cache.OpenAsync(entry, _ => { }, end))
            await source.CopyToAsync(bytes, end);
        byte[] data = bytes.ToArray();
        return Convert.ToHexStringLower(SHA256.HashData(data)) == entry.Sha256 ? data : null;
    }

    private async Task AddAsync(Batch batch, Loose loose, CancellationToken end)
    {
        var (key, version, current) = (loose.Entry.Key, loose.Entry.Version, loose.Current);
        var old = batch.Keys.GetValueOrDefault(key) ?? await Cache.Index.FindKeyAsync(batch.Manifest, key, end);
        var writes = old?.Versions.ToDictionary(one => one.Version) ?? [];
        var known = writes.GetValueOrDefault(version) ?? new(version);
        var place = loose.Places.Select(file => file.Place).Append(known.Place).Aggregate(TapePlace.Later);
        writes[version] = loose.IsDead || (known.IsDead && current?.Version != version)
            ? new(version) { IsDead = true }
            : new(version) { Place = place, Data = loose.Data ?? known.Data };
        if (current is not null)
            _ = writes.TryAdd(current.Version, new(current.Version));
        batch.Keys[key] = new([.. writes.Values.Select(one => one.Version == current?.Version
            ? one with { IsCurrent = true, IsDead = false, Entry = one.Place?.Member.Entry == current ? null : current }
            : one with { IsCurrent = false, Entry = null })]);
        batch.Sources.Add(loose);
        batch.Bytes += batch.Keys[key].Versions.Sum(one => one.Data?.Length ?? 0);
    }

    private async Task<Batch> CommitIfFullAsync(Batch batch, CancellationToken end) =>
        batch is { Sources.Count: < MaxBatchCount, Bytes: < MaxBatchBytes }
            ? batch
            : await CommitAsync(batch, null, end);

    // Returns the next batch.
    private async Task<Batch> CommitAsync(
        Batch batch, Dictionary<string, PlaceManifest.Coverage>? covered, CancellationToken end)
    {
        var records = batch.Keys.Keys.Concat(batch.Indexes.Keys).Order(StringComparer.Ordinal).Select(key =>
            new RunRecord(key, batch.Indexes.GetValueOrDefault(key) ?? batch.Keys[key].ToBytes()));
        var manifest = batch.Manifest with { Covered = covered ?? batch.Manifest.Covered };
        if (batch.Keys.Count + batch.Indexes.Count == 0 && covered is null)
            return batch;
        var run = await _runs.WriteAsync(records.ToAsyncEnumerable(), batch.Bytes, end);
        manifest = await _runs.PublishAsync(manifest with { Runs = [run, .. manifest.Runs] }, end);

        await Parallel.ForEachAsync(
            batch.Sources,
            Concurrency.Of(WriteTurn.ParallelCount, end),
            async (loose, _) => await DeleteFilesAsync(loose, batch.Keys[loose.Entry.Key], end));
        foreach (string key in batch.Indexes.Keys)
            await Cache.DeleteAsync(key, end);
        await Cache.Medium.FlushAsync(end);
        return new Batch(await _runs.MergeAsync(manifest, end));
    }

    // The place goes last, so that the next pass finds what an interruption leaves.
    private async Task DeleteFilesAsync(Loose loose, PackedKey packed, CancellationToken end)
    {
        var (entry, write) = (loose.Entry, packed.Find(loose.Entry.Version)!);
        if (write.IsCurrent && await Cache.FindLooseAsync(entry.Key, end) == packed.Current
            && !await Cache.HasAsync(TapeKeys.TombstoneOf(entry.Version), end))
            await Cache.DeleteAsync(TapeKeys.Pointers + entry.Key, end);
        if (!TapeKeys.IsEvictable(entry.Key) && write is { IsDead: true } or { Data: not null })
            await Cache.DeleteAsync(TapeKeys.BytesOf(entry), end);
        if (write.IsDead)
            await Cache.DeleteAsync(TapeKeys.TombstoneOf(entry.Version), end);
        await Cache.DeletePlaceFilesAsync(loose.Places, end);
    }

    // What the files say about one version.
    private sealed record Loose(
        BundleEntry Entry, List<(string Key, TapePlace Place)> Places, BundleEntry? Current, bool IsDead, byte[]? Data);

    // The records of one new run.
    private sealed record Batch(PlaceManifest Manifest)
    {
        public Dictionary<string, PackedKey> Keys { get; } = [];

        public Dictionary<string, byte[]> Indexes { get; } = [];

        public List<Loose> Sources { get; } = [];

        public long Bytes { get; set; }
    }
}
