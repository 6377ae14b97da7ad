using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Bounds the versions of each object, as the <see cref="Rewrite"/> of its kind says.</summary>
/// <param name="medium">The directory, bucket or container.</param>
/// <param name="versions">Its versions; null for a directory, which has successors if it is a copy of a bucket.</param>
/// <param name="time">The clock.</param>
internal sealed class RewritingStore(IObjectStore medium, ObjectVersions? versions, TimeProvider time)
    : OwningStore(medium)
{
    /// <summary>A key is left after this many versions that stay. Some services allow only 1000.</summary>
    public const int MaxVersions = 256;

    private const int TrimInterval = 8;
    private const int SampleInterval = 16;
    private const int RefusedTrimInterval = 64;
    private const int MaxCounted = 10_000;
    private const int MaxBufferedBytes = 4 << 20;

    // An earlier release cannot read successors, so none is made without need for this long after it has shown itself.
    private static readonly TimeSpan Hold = TimeSpan.FromHours(1);

    // It shows itself within this time, by deleting a heartbeat that seems to have stopped. An outdated "announced"
    // could make it report a rollback, so that kind waits for this sign.
    private static readonly TimeSpan DetectionTime = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, RotatedKeys> _rotated = new();

    // By key of the medium: this process's changes, and how many versions could not be deleted.
    private readonly ConcurrentDictionary<string, (long Changes, int Stuck)> _counts = new();
    private volatile Tuple<long, TimeSpan> _hold = new(time.GetTimestamp(), TimeSpan.Zero);

    /// <inheritdoc/>
    public override IObjectWriter Create(string key, long expectedBytes) =>
        Rotates(key)
        || (RewriteOf(key) != Rewrite.Never && versions is not null && expectedBytes <= MaxBufferedBytes)
            ? new BufferedWriter((bytes, mayReplace, end) => PublishAsync(key, bytes, mayReplace, end))
            : Inner.Create(key, expectedBytes);

    /// <inheritdoc/>
    public override Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken) =>
        Rotates(key)
            ? OpenRotatingAsync(key, offset, length, cancellationToken)
            : Inner.OpenAsync(key, offset, length, cancellationToken);

    /// <inheritdoc/>
    public override async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        (await FindAsync(key, cancellationToken)).Current is not { } successor
            ? await Inner.FindLengthAsync(key, cancellationToken)
            : successor.IsDeletion ? null : successor.Stored.Bytes;

    /// <inheritdoc/>
    public override async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var rotated = ObjectKind.Below(folder).Any(kind => kind.Rotates)
            ? await RotatedOf(folder).ListAsync(folder, cancellationToken)
            : [];
        await foreach (var found in Inner.ListAsync(folder, cancellationToken))
        {
            if (!rotated.ContainsKey(found.Key))
                yield return found;
        }

        foreach (var successor in rotated.Values.Where(one => !one.IsDeletion))
            yield return successor.Stored with { Key = successor.Owner };
    }

    /// <inheritdoc/>
    public override Task DeleteAsync(string key, CancellationToken cancellationToken) => RewriteOf(key) == Rewrite.Never
        ? Inner.DeleteAsync(key, cancellationToken)
        : ChangeAsync(key, null, cancellationToken);

    /// <inheritdoc/>
    public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        (await FindAsync(key, cancellationToken)).Key is { } stored
            ? await Inner.AssessAsync(stored, cancellationToken)
            : null;

    /// <inheritdoc/>
    public override async Task RequestRestoreAsync(string key, CancellationToken cancellationToken)
    {
        // Finding the successor reads the object at the key.
        await Inner.RequestRestoreAsync(key, cancellationToken);
        var place = await Attempt.OrDefaultAsync(
            () => FindAsync(key, cancellationToken).AsTask(), failure => failure is StoreException { IsCold: true });
        if (place?.Current is { } successor)
            await Inner.RequestRestoreAsync(successor.Stored.Key, cancellationToken);
    }

    private static Rewrite RewriteOf(string key) => ObjectKind.Find(key)?.Rewrite ?? Rewrite.Never;

    private static bool Rotates(string key) => ObjectKind.Find(key) is { Rotates: true };

    // Each write of such an object may come from another process, so the bytes select the sample.
    private static bool IsSample(ScratchFile? bytes) =>
        bytes?.ReadChunks().FirstOrDefault() is { } start && SHA256.HashData(start)[0] % SampleInterval == 0;

    private static bool MayBeLimit(Exception exception) =>
        exception is StoreException { MayBeVersionLimit: true, IsFull: false, IsTooLarge: false };

    private RotatedKeys RotatedOf(string key) => _rotated.GetOrAdd(
        ObjectKind.Find(key) is { Rewrite: Rewrite.Sampled } kind ? kind.PrefixOf(StoreKeys.FsidOf(key) ?? 0) : "",
        scope => new(Inner, scope, time));

    private async ValueTask<RotatedKeys.Place> FindAsync(string key, CancellationToken end) =>
        Rotates(key) ? await RotatedOf(key).FindAsync(key, end) : new(key, [], null);

    private async Task<Stream> OpenRotatingAsync(string key, long offset, long? length, CancellationToken end)
    {
        for (string? tried = null; (await FindAsync(key, end)).Key is { } stored && stored != tried; tried = stored)
        {
            try
            {
                return await Inner.OpenAsync(stored, offset, length, end);
            }
            catch (StoreException exception) when (exception.IsMissing && stored != key)
            {
                // Another process has just made the next successor.
            }
        }

        throw new StoreException($"{Name} has no {key}.", isMissing: true);
    }

    private async Task<bool> PublishAsync(string key, ScratchFile bytes, bool mayReplace, CancellationToken end)
    {
        if (!mayReplace)
        {
            return (await FindAsync(key, end)).Current is null or { IsDeletion: true }
                && await Inner.WriteAsync(key, bytes.Length, bytes.ReadChunks(), mayReplace, end);
        }

        await ChangeAsync(key, bytes, end);
        return true;
    }

    // Replaces an object, or without bytes deletes it. Either adds a version.
    private async Task ChangeAsync(string key, ScratchFile? bytes, CancellationToken end)
    {
        var place = await FindAsync(key, end);
        if (place is { Current: null, All: not [] })
            _hold = new(time.GetTimestamp(), Hold);
        if (bytes is null && place.Current is { } current)
        {
            // This fails if the credentials may not delete, which callers rely on.
            _ = await Attempt.CatchAsync(() => Inner.DeleteAsync(current.Stored.Key, end), MayBeLimit);
        }
        else if (place.Key is { } stored && (bytes is null || !IsUsedUp(key, stored))
            && await TryChangeInPlaceAsync(key, stored, bytes, end))
        {
            if (place.Current is null)
                await RotatedOf(key).DropAsync(place, end);
            if (bytes is not null || !IsUsedUp(key, stored))
                return;
        }

        await RotatedOf(key).AddAsync(place, bytes, end);
        await RotatedOf(key).DropAsync(place, end);
    }

    private bool IsUsedUp(string key, string stored) =>
        Rotates(key) && _counts.GetValueOrDefault(stored).Stuck >= MaxVersions
        && (stored != key || (_hold is var (since, hold)
            && time.GetElapsedTime(since) >= hold + (ObjectKind.Announced.Has(key) ? DetectionTime : default)));

    // Returns false if the object needs a successor.
    private async Task<bool> TryChangeInPlaceAsync(string key, string stored, ScratchFile? bytes, CancellationToken end)
    {
        if (await Attempt.CatchAsync(SendAsync, MayBeLimit) is not null)
        {
            _ = await Attempt.OnStoreAsync(() => versions!.TrimAsync(stored, keptCount: 0, end));
            bool mayRotate = Rotates(key);
            if (await Attempt.CatchAsync(SendAsync, exception => mayRotate && MayBeLimit(exception)) is not null)
                return false;
        }

        if (versions is not { IsVersioned: true } || RewriteOf(key) == Rewrite.Seldom)
            return true;
        if (RewriteOf(key) == Rewrite.Sampled)
            return !(IsSample(bytes) && await TrimAsync(stored, end) >= MaxVersions);
        await CountAsync(stored, end);
        return true;

        Task SendAsync() => bytes is null
            ? Inner.DeleteAsync(stored, end)
            : Inner.WriteAsync(stored, bytes.Length, bytes.ReadChunks(), mayReplace: true, end);
    }

    // The change has succeeded, so a failure here only counts as a refusal.
    private async Task<int?> TrimAsync(string stored, CancellationToken end)
    {
        int? listed = 0;
        _ = await Attempt.OnStoreAsync(
            async () => listed = await versions!.TrimAsync(stored, ObjectVersions.KeptCount, end));
        return listed;
    }

    // The first change trims too, because a command may make no other.
    private async Task CountAsync(string stored, CancellationToken end)
    {
        if (_counts.Count > MaxCounted)
            _counts.Clear();
        var (changes, stuck) = _counts.AddOrUpdate(
            stored, (0, 0), (_, old) => (old.Changes + 1, old.Stuck > 0 ? old.Stuck + 1 : 0));
        if (changes % (stuck > 0 ? RefusedTrimInterval : TrimInterval) != 0)
            return;
        int? listed = await TrimAsync(stored, end);
        _counts[stored] = (changes, listed is { } count ? Math.Max(count, Math.Max(stuck, 1)) : 0);
    }
}
