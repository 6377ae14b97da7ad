using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>The unversioned objects of a store, such that the catalogue has all that the others refer to.</summary>
/// <remarks>File data is queued before a part names it. A checkpoint is therefore complete once this snapshot, and a
/// later listing of the queue, are on tape.</remarks>
internal sealed class StoreSnapshot(TapeCache cache, TimeProvider time) : IDisposable
{
    // New parts are soon merged away, so the small ones are copied.
    private const long MaxCopiedBytes = 256 << 20;

    private readonly ScratchFile _copies = new();
    private readonly Dictionary<BundleEntry, long> _offsets = [];
    private readonly Dictionary<string, TapePlace> _places = [];
    private PlaceManifest? _index;
    private DateTimeOffset _takenAt;

    /// <summary>The folders outside the volumes.</summary>
    public static string[] RootFolders { get; } = [.. RootPrefixes(areFolders: true)];

    /// <summary>The marks and keys, which every bundle has.</summary>
    public List<BundleEntry> Root { get; } = [];

    /// <summary>The other small objects.</summary>
    public List<BundleEntry> State { get; } = [];

    /// <summary>The keys of all catalogue parts, and of the runs of the index.</summary>
    public List<string> Parts { get; private set; } = [];

    /// <summary>Those that are not on tape.</summary>
    public List<BundleEntry> NewParts { get; } = [];

    /// <summary>Those of them that have been written since. A merge may have deleted their places again.</summary>
    public ConcurrentDictionary<string, TapePlace> WrittenParts { get; } = new();

    /// <summary>Why objects could not be read.</summary>
    public ConcurrentDictionary<BundleEntry, StoreException> Failures { get; } = new();

    /// <summary>Takes the snapshot.</summary>
    public async Task TakeAsync(CancellationToken end)
    {
        _takenAt = time.GetUtcNow();
        List<string> root = [.. RootPrefixes(areFolders: false)];
        foreach (string folder in RootFolders)
            root.AddRange(await ListAsync(folder, end));
        foreach (string key in root)
            await AddAsync(Root, key, end);
        if (Root is not [{ Key: StoreMark.Key }, ..])
            throw new StoreException($"{cache.Medium.Name} has lost {TapeKeys.Mark}. Run \"scoutfs-archiver init\".");

        var keys = await ListAsync(StoreKeys.Volumes, end);
        foreach (string key in keys.Where(IsState))
            await AddAsync(State, key, end);

        // A listing during a merge can miss both a part and its replacement.
        Parts = keys.FindAll(TapeKeys.IsPart);
        do
            (keys, Parts) = (Parts, (await ListAsync(StoreKeys.Volumes, end)).FindAll(TapeKeys.IsPart));
        while (keys.Except(Parts).Any());

        var receipts = Parts.Select(ArchiveKeys.ReceiptOf).ToHashSet();
        _ = State.RemoveAll(entry => ObjectKind.Receipt.Has(entry.Key) && !receipts.Contains(entry.Key));

        // A tombstone in a run is younger than the marker of the object that has replaced its version.
        _index = await cache.MayPackAsync(end) ? await cache.Index.ReadManifestAsync(end) : null;
        var runs = _index?.Runs.ToDictionary(run => run.Key) ?? [];
        Parts.AddRange(runs.Keys);
        foreach (string key in Parts)
        {
            if (await cache.LocateAsync(TapeKeys.PartOf(key), end) is { Cartridge.IsKept: true, Place: var place })
                _places[key] = place;
            else if (!runs.TryGetValue(key, out var run))
                await AddAsync(NewParts, key, end);
            else if (await cache.IsIntactAsync(run.Entry, end))
                NewParts.Add(run.Entry);
            else
                throw cache.Index.Runs.Damaged(run);
        }
    }

    /// <summary>Whether all its catalogue parts have reached a tape.</summary>
    public ValueTask<bool> ArePartsOnTapeAsync(CancellationToken end) => Parts.Except(WrittenParts.Keys)
        .ToAsyncEnumerable().AllAsync(
            async (part, token) => await cache.IsSettledAsync(TapeKeys.PartOf(part), token), end);

    /// <summary>Changes with all that a recovery needs, but not with heartbeats.</summary>
    public string DigestWith(IEnumerable<Cartridge> cartridges) => HashOf(Encoding.UTF8.GetBytes(string.Concat(
        Root.Concat(State.Where(entry => ObjectKind.Find(entry.Key)?.Tape == OnTape.NewCheckpoint))
            .Select(entry => entry.ToLine()).Concat(Parts)
            .Concat(cartridges.Where(one => one.State is not (CartridgeState.Empty or CartridgeState.Lost))
                .Select(one => one.HadReadError ? one.Label.Id + "!" : one.Label.Id)))));

    /// <summary>Makes the member that completes a checkpoint.</summary>
    public BundleEntry Describe(IReadOnlyList<Cartridge> cartridges)
    {
        var checkpoint = new TapeCheckpoint([.. Parts.Except(_index?.Runs.Select(run => run.Key) ?? [])], cartridges)
        {
            Index = _index,
            TakenAt = _takenAt,
            Places = [.. Parts.Select(key => WrittenParts.GetValueOrDefault(key) ?? _places.GetValueOrDefault(key))
                .OfType<TapePlace>()],
        };
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(checkpoint, TapeJson.Default.TapeCheckpoint);
        var entry = new BundleEntry(HashOf(json), json.Length, TapeKeys.Unversioned, TapeCheckpoint.Key);
        _offsets[entry] = _copies.Length;
        _copies.Append(json);
        return entry;
    }

    /// <summary>Opens an object of the snapshot or of the cache. The stream ends early where a read fails.
    /// </summary>
    public Task<Stream> OpenAsync(BundleEntry entry, CancellationToken end) =>
        _offsets.TryGetValue(entry, out long offset)
            ? Task.FromResult(_copies.Open((offset, entry.Bytes)))
            : cache.OpenAsync(entry, failure => Failures[entry] = failure, end);

    /// <summary>The bytes of <see cref="Root"/>, by key.</summary>
    public Dictionary<string, byte[]> CopyRoot() => Root.ToDictionary(entry => entry.Key, entry =>
    {
        byte[] bytes = new byte[entry.Bytes];
        _copies.Read(_offsets[entry], bytes);
        return bytes;
    });

    /// <summary>Whether <see cref="OpenAsync"/> gives the right bytes.</summary>
    public async Task<bool> IsIntactAsync(BundleEntry entry, CancellationToken end) =>
        _offsets.ContainsKey(entry) || (!Failures.ContainsKey(entry) && await cache.IsIntactAsync(entry, end));

    /// <inheritdoc/>
    public void Dispose() => _copies.Dispose();

    private static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private static IEnumerable<string> RootPrefixes(bool areFolders) => ObjectKind.All
        .Where(kind => kind.Tape == OnTape.EveryBundle && kind.IsFolder == areFolders).Select(kind => kind.PrefixOf(0));

    // An unknown object may be from a later release on another node.
    private static bool IsState(string key) =>
        ObjectKind.Find(key)?.Tape is null or OnTape.Checkpoint or OnTape.NewCheckpoint;

    private async Task<List<string>> ListAsync(string folder, CancellationToken end) =>
        await cache.Medium.ListAsync(folder, end).Select(found => found.Key).Where(BundleEntry.IsKey)
            .Order(StringComparer.Ordinal).ToListAsync(end);

    private async Task AddAsync(List<BundleEntry> entries, string key, CancellationToken end)
    {
        var (isPart, offset, length) = (TapeKeys.IsPart(key), _copies.Length, 0L);
        bool isCopied = !isPart || offset < MaxCopiedBytes;
        byte[]? hash = await Attempt.UnlessMissingAsync(
            () => cache.Medium.ReadHashedAsync(TapeKeys.StoredKeyOf(key), Consume, end));
        if (hash is null)
            return;
        entries.Add(new(
            Convert.ToHexStringLower(hash), length, isPart ? TapeKeys.VersionOfPart(key) : TapeKeys.Unversioned, key));
        if (isCopied)
            _offsets[entries[^1]] = offset;

        void Consume(ReadOnlyMemory<byte> bytes)
        {
            length += bytes.Length;
            if (isCopied)
                _copies.Append(bytes.Span);
        }
    }
}
