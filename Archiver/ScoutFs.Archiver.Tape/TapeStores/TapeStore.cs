using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Platform.Threading;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>A cold store whose file data a mover takes from a cache to tape, and back on request.</summary>
/// <param name="medium">The cache, which all nodes reach. No call waits for a drive.</param>
/// <param name="delay">How long data may wait for the mover.</param>
/// <param name="time">The clock.</param>
internal sealed class TapeStore(IObjectStore medium, TimeSpan delay, TimeProvider time) : OwningStore(medium)
{
    private const int MaxChecked = 10_000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    // The versions whose cached bytes were compared with their checksum.
    private readonly ConcurrentDictionary<string, bool> _checked = new();
    private readonly KeyedLock<string> _checking = new();
    private volatile Tuple<TapeStatus, long>? _status;

    /// <summary>The mover labels blank cartridges by itself.</summary>
    public bool HasScratchPool { get; init; }

    private TapeCache Cache => field ??= new TapeCache(Inner, time);

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        if (key == StoreMark.Key && await Cache.FindStoreIdAsync(cancellationToken) is null)
        {
            throw await Cache.HasAsync(TapeKeys.Recovering, cancellationToken)
                ? new StoreException($"The recovery of {Name} is unfinished. Run \"scoutfs-archiver tape recover\".")
                : new StoreException($"{Name} has no {key}.", isMissing: true);
        }

        if (!TapeKeys.IsVersioned(key))
            return await Inner.OpenAsync(TapeKeys.StoredKeyOf(key), offset, length, cancellationToken);

        for (BundleEntry? tried = null; ;)
        {
            var entry = await Cache.FindAsync(key, cancellationToken);
            if (entry is null || entry == tried)
            {
                var lost = entry is null ? null : await Cache.FindPlaceAsync(entry, cancellationToken);
                string hint = lost is null
                    ? "Scan any cartridge that \"scoutfs-archiver tape list\" shows as unscanned."
                    : $"\"scoutfs-archiver tape verify {lost.Barcode}\" may bring it back, or \"tape scan\" of a "
                        + "repacked cartridge that had it.";
                throw new StoreException(
                    $"{key} is neither in {Name} nor readable on its tapes. {hint}", isMissing: true);
            }

            // The check would read a large object from the cache a second time.
            if (!RepeatableRead.IsFirstAttempt || length is null || entry.Bytes <= ContentsPiece.MaxBytes
                || ContainerKey.TryParse(key) is not null)
                await DropIfDamagedAsync(entry, cancellationToken);
            var stream = await Attempt.UnlessMissingAsync(
                () => Cache.OpenBytesAsync(entry, offset, length, cancellationToken));
            if (stream is not null)
                return stream;
            if (await Cache.LocateAsync(entry, cancellationToken) is { Cartridge: var cartridge })
                throw await ExplainColdAsync(entry, cartridge, cancellationToken);

            // It may have been replaced meanwhile.
            tried = entry;
        }
    }

    /// <inheritdoc/>
    public override async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken)
    {
        if (!TapeKeys.IsVersioned(key))
            return await Inner.FindLengthAsync(TapeKeys.StoredKeyOf(key), cancellationToken);
        for (BundleEntry? tried = null; await Cache.FindAsync(key, cancellationToken) is { } entry
            && entry != tried; tried = entry)
        {
            if (await Cache.ExistsAsync(entry, cancellationToken))
                return entry.Bytes;
        }

        return null;
    }

    /// <inheritdoc/>
    public override async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var found in Inner.ListAsync(folder, cancellationToken))
            yield return found;
        if (!ObjectKind.Below(folder).Any(kind => kind.Tape == OnTape.Versioned))
            yield break;
        await foreach (string key in Cache.ListKeysAsync(folder, cancellationToken))
        {
            if (await FindLengthAsync(key, cancellationToken) is { } bytes)
                yield return new StoredObject(key, bytes);
        }
    }

    /// <inheritdoc/>
    public override async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        if (!TapeKeys.IsVersioned(key))
        {
            await Inner.DeleteAsync(TapeKeys.StoredKeyOf(key), cancellationToken);
            await OnStoredAsync(key, cancellationToken);
        }
        else if (await Cache.FindAsync(key, cancellationToken) is { } entry)
        {
            await Cache.BuryAsync(entry, cancellationToken);
            await Inner.DeleteAsync(TapeKeys.Pointers + key, cancellationToken);
            await Cache.DropAsync(entry, cancellationToken);
        }
    }

    /// <inheritdoc/>
    /// <remarks>A reader calls this before it rereads bad data, so cached bytes are then checked again.</remarks>
    public override Task RequireAvailableAsync(CancellationToken cancellationToken)
    {
        _checked.Clear();
        return Inner.RequireAvailableAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken)
    {
        if (!TapeKeys.IsVersioned(key))
            return await Inner.AssessAsync(key, cancellationToken);
        if (await Cache.FindAsync(key, cancellationToken) is not { } entry)
            return null;
        var cached = new Assessment(
            entry.Bytes, entry.Version, "It is not on tape yet. \"scoutfs-archiver tape flush\" writes it now.")
        {
            IsCold = TapeKeys.IsEvictable(key),
            IsPending = true,
        };
        if (await Cache.LocateAsync(entry, cancellationToken) is not var (place, cartridge))
            return await Cache.ExistsAsync(entry, cancellationToken) ? cached : null;
        return cached with
        {
            Fault = cartridge.IsTrusted ? null : cartridge.FindProblem() ?? "Its cartridge was repacked.",
            IsReadBack = !place.IsUnread,
            IsPending = false,
        };
    }

    /// <inheritdoc/>
    public override async Task RequestRestoreAsync(string key, CancellationToken cancellationToken)
    {
        if (await Cache.FindAsync(key, cancellationToken) is { } entry
            && !await Cache.IsCachedAsync(entry, cancellationToken))
            await Cache.AddMarkerAsync(TapeKeys.Requests, entry, cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task<IReadOnlyList<string>> LocateAsync(string key, CancellationToken cancellationToken)
    {
        if (await Cache.FindAsync(key, cancellationToken) is not { } entry)
            return [];
        if (await Cache.LocateAsync(entry, cancellationToken) is { Cartridge: var cartridge })
            return [cartridge.Barcode];
        return !await Cache.ExistsAsync(entry, cancellationToken)
            && await Cache.FindPlaceAsync(entry, cancellationToken) is { } lost
                ? [lost.Barcode]
                : [];
    }

    /// <inheritdoc/>
    public override async Task<MediaHealth?> ReadMediaHealthAsync(CancellationToken cancellationToken) =>
        await TapeHealth.ReadAsync(Cache, time.GetUtcNow() - delay, HasScratchPool, cancellationToken);

    /// <inheritdoc/>
    protected override async ValueTask<IObjectWriter> CreateAsync(
        string key, long expectedBytes, CancellationToken cancellationToken)
    {
        if (key == StoreMark.Key)
        {
            // If only the mark was lost, the cartridges' records have its ID.
            var known = (await Cache.ListCartridgesAsync(cancellationToken)).Find(one => one.Label.Store.Length > 0);
            string id = known?.Label.Store ?? $"{UniqueIds.New():n}";
            await Cache.WriteMarkAsync(id, mayPack: known is null, cancellationToken);
        }

        // Recalls need space too. A file that has begun may finish.
        if (TapeKeys.IsEvictable(key) && (!SegmentManifest.IsSegment(key) || key.TrimEnd('0')[^1] == '/')
            && (await ReadStatusAsync(cancellationToken)).IsBehind)
            throw new StoreException($"{Name} takes no data while half of its tape.cacheSize waits for tape.");
        if (!TapeKeys.IsVersioned(key))
            return Inner.Create(TapeKeys.StoredKeyOf(key), expectedBytes);
        string version = TapeKeys.NewVersion(time.GetUtcNow(), SourceDirectory.Ino);
        return new Writer(this, new BundleEntry("", 0, version, key), expectedBytes);
    }

    /// <summary>A catalogue part that is repaired goes to tape again.</summary>
    protected override Task OnStoredAsync(string key, CancellationToken cancellationToken) => TapeKeys.IsPart(key)
        ? Inner.DeleteAsync(TapeKeys.PlaceOf(TapeKeys.VersionOfPart(key)), cancellationToken)
        : Task.CompletedTask;

    private async Task<TapeStatus> ReadStatusAsync(CancellationToken end) =>
        _status is var (known, at) && time.GetElapsedTime(at) < PollInterval / 2
            ? known
            : (_status = new(await Cache.ReadStatusAsync(end), time.GetTimestamp())).Item1;

    // Damage in the cache must not pass for the loss of a copy that a tape has.
    private async Task DropIfDamagedAsync(BundleEntry entry, CancellationToken end)
    {
        using var held = await _checking.EnterAsync(entry.Version, end);
        if (_checked.ContainsKey(entry.Version) || !await Cache.HasAsync(TapeKeys.BytesOf(entry), end)
            || await Cache.LocateAsync(entry, end) is not { Cartridge.IsTrusted: true, Place: var place })
            return;
        if (_checked.Count > MaxChecked)
            _checked.Clear();

        // If the pointer is what is damaged, the mover would restore the same bytes forever.
        if (!await Cache.IsIntactAsync(entry, end)
            && (place.Member.Entry == entry || !await Cache.IsIntactAsync(place.Member.Entry, end)))
            await Inner.DeleteAsync(TapeKeys.BytesOf(entry), end);
        else if (TapeKeys.IsEvictable(entry.Key))
            _checked[entry.Version] = true;
    }

    private async Task<StoreException> ExplainColdAsync(BundleEntry entry, Cartridge cartridge, CancellationToken end)
    {
        // No caller expects the other objects to be cold.
        if (!TapeKeys.IsEvictable(entry.Key))
            await Cache.AddMarkerAsync(TapeKeys.Requests, entry, end);
        var status = await ReadStatusAsync(end);
        string? obstacle = status.Time is null ? TapeHealth.NoMover
            : status.Wanted.Contains(cartridge.Barcode) ? status.AskFor(cartridge.Barcode)
            : status.Problems.FirstOrDefault(one => one.StartsWith(cartridge.Barcode + " ", StringComparison.Ordinal));
        return new StoreException($"The data is on the tape {cartridge.Barcode}. {obstacle}".TrimEnd())
        {
            IsCold = true,
            RetryAfter = PollInterval,
            NeedsOperator = obstacle is not null && status.Time is not null,
            NeedsMover = status.Time is null,
        };
    }

    private sealed class Writer(TapeStore store, BundleEntry started, long expectedBytes) : IObjectWriter
    {
        private readonly IObjectWriter _bytes = store.Inner.Create(TapeKeys.BytesOf(started), expectedBytes);
        private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        private long _length;

        public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            _hash.AppendData(bytes.Span);
            _length += bytes.Length;
            return StoreAsync(bytes, cancellationToken);
        }

        public Task CompleteAsync(CancellationToken cancellationToken) =>
            PublishAsync(mayReplace: true, cancellationToken);

        public Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken) =>
            PublishAsync(mayReplace: false, cancellationToken);

        public ValueTask DisposeAsync()
        {
            _hash.Dispose();
            return _bytes.DisposeAsync();
        }

        // Writes bytes, or without any, completes them. The mover is told of a full medium, because its own small
        // writes may still succeed.
        private async ValueTask StoreAsync(ReadOnlyMemory<byte>? bytes, CancellationToken end)
        {
            try
            {
                await (bytes is { } some ? _bytes.WriteAsync(some, end) : new(_bytes.CompleteAsync(end)));
            }
            catch (StoreException exception) when (exception.IsFull)
            {
                _ = await Attempt.OnStoreAsync(() => store.Cache.WriteAsync(TapeKeys.Full, "", CancellationToken.None));
                throw;
            }
        }

        // The marker comes first, so that the mover finds what an interrupted write leaves.
        private async Task<bool> PublishAsync(bool mayReplace, CancellationToken end)
        {
            var entry = started with { Bytes = _length, Sha256 = Convert.ToHexStringLower(_hash.GetHashAndReset()) };
            string marker = TapeKeys.Queue + TapeKeys.NameOf(entry);
            _ = await store.Cache.WriteAsync(marker, "", end);
            await StoreAsync(null, end);
            await store.FlushAsync(end);
            if (!await store.Cache.PointAsync(entry, mayReplace, end, isNew: true))
            {
                await store.Cache.DropAsync(entry, end);
                return false;
            }

            // With this line, the mover repairs a lost pointer. An empty marker would pass for an unfinished write.
            _ = await store.Cache.WriteAsync(marker, entry.ToLine(), end);
            return true;
        }
    }
}
