using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Deletes the versions that a service keeps of what the archiver has rewritten or deleted. Thread-safe.
/// </summary>
/// <remarks>The versions of data and catalogue objects that another program has deleted or overwritten stay: they are
/// what versioning is there to protect.</remarks>
/// <param name="store">The medium.</param>
/// <param name="advice">What to tell the administrator if the service refuses.</param>
internal abstract class ObjectVersions(IObjectStore store, string advice)
{
    /// <summary>How many earlier versions stay, so that an administrator can undo another program's write.</summary>
    public const int KeptCount = 2;

    /// <summary>The ID from a time without versioning. While that is suspended, each new object has it.</summary>
    protected const string NullVersion = "null";

    private const int ParallelCount = 8;

    // These bound the delay of a write or deletion.
    private const int MaxListed = 1000;
    private const int MaxTrimmed = 64;

    // Bounds the memory of a sweep.
    private const int MaxSwept = 200_000;

    private volatile bool _isVersioned;
    private volatile string? _notice;

    /// <summary>A response has shown that the service keeps versions.</summary>
    public bool IsVersioned => _isVersioned;

    /// <summary>A warning that versions could not be deleted; null: that has not happened.</summary>
    public string? Notice => _notice;

    /// <summary>Notes the version ID in the response to a write.</summary>
    public void OnWritten(string? id)
    {
        if (id is not (null or "" or NullVersion))
            _isVersioned = true;
    }

    /// <summary>Deletes some of the earlier versions and delete markers of an object.</summary>
    /// <returns>Null if the service allows that. Otherwise how many it has listed, which may be none.</returns>
    public async Task<int?> TrimAsync(string key, int keptCount, CancellationToken end)
    {
        List<Entry> versions = [];
        return await TryAsync(async () =>
        {
            versions = await ListOfAsync(key, end);
            await DeleteAllAsync([.. EarlierOf(versions).SkipLast(keptCount).Take(MaxTrimmed)], end);
        }) ? null : versions.Count;
    }

    /// <summary>Deletes the versions of an object that has just got a delete marker.</summary>
    public Task PurgeAsync(string key, CancellationToken end) => TryAsync(async () =>
    {
        _isVersioned = true;
        var versions = await ListOfAsync(key, end);
        if (versions.Find(version => version.IsCurrent) is not { IsMarker: true } marker)
            return;

        // The marker last, or an earlier version would become current. A sweep finishes a long list.
        await DeleteAllAsync([.. versions.Where(version => version != marker).Take(MaxTrimmed)], end);
        if (marker.Id != NullVersion && versions.Count <= MaxTrimmed + 1)
            await DeleteAsync(marker, end);
    });

    /// <summary>Deletes the earlier versions of all rewritten kinds, if they were written before a time.</summary>
    /// <remarks>A cleaning writes or deletes objects first, which shows whether the store is versioned.</remarks>
    public async Task SweepAsync(DateTime before, CancellationToken end)
    {
        if (!_isVersioned)
            return;
        var fsids = await store.ListVolumesAsync(end);
        foreach (var kind in ObjectKind.All.Where(kind => kind.Rewrite != Rewrite.Never))
        {
            foreach (string prefix in fsids.Select(kind.PrefixOf).Distinct())
                _ = await TryAsync(() => SweepAsync(kind, prefix, before, end));
        }
    }

    /// <summary>Lists the versions and delete markers of the keys with a prefix, in the order of the keys.</summary>
    protected abstract IAsyncEnumerable<Entry> ListAsync(string prefix, CancellationToken end);

    /// <summary>Deletes a version, unless another archiver has done so.</summary>
    protected abstract Task DeleteAsync(Entry version, CancellationToken end);

    /// <summary>Whether a failure comes from a lock, a missing permission or a missing feature.</summary>
    protected abstract bool IsRefusal(StoreException exception);

    // The oldest first, because their locks end first.
    private static IEnumerable<Entry> EarlierOf(List<Entry> versions) =>
        versions.Where(version => !version.IsCurrent && version.Id != NullVersion).OrderBy(version => version.Written);

    // The key sorts before all others that begin with it.
    private ValueTask<List<Entry>> ListOfAsync(string key, CancellationToken end) =>
        ListAsync(key, end).TakeWhile(version => version.Key == key).Take(MaxListed).ToListAsync(end);

    private async Task SweepAsync(ObjectKind kind, string prefix, DateTime before, CancellationToken end)
    {
        int keptCount = kind.Rewrite == Rewrite.Rotating || kind == ObjectKind.Rotated ? 0 : KeptCount;
        List<Entry> old = [], ofKey = [];
        await foreach (var version in ListAsync(prefix, end).Where(version => kind.Has(version.Key)))
        {
            if (ofKey is [var first, ..] && first.Key != version.Key)
                EndKey();
            if (old.Count >= MaxSwept || ofKey.Count >= MaxSwept)
                break;
            ofKey.Add(version);
        }

        // Some services cannot continue a listing after a version that was deleted.
        EndKey();
        await DeleteAllAsync(old, end);

        void EndKey()
        {
            bool hidesNothing = ofKey is [{ IsMarker: true, Id: not NullVersion }];
            var unneeded = hidesNothing ? ofKey : EarlierOf(ofKey).SkipLast(keptCount);
            old.AddRange(unneeded.Where(version => version.Written < before));
            ofKey.Clear();
        }
    }

    // The first goes alone, so that a refusal costs one request.
    private async Task DeleteAllAsync(List<Entry> versions, CancellationToken end)
    {
        if (versions is [var first, ..])
            await DeleteAsync(first, end);
        await Parallel.ForEachAsync(
            versions.Skip(1), Concurrency.Of(ParallelCount, end), (version, token) => new(DeleteAsync(version, token)));
    }

    private async Task<bool> TryAsync(Func<Task> work)
    {
        if (await Attempt.CatchAsync(work, exception => exception is StoreException one && IsRefusal(one)) is null)
            return true;
        _notice = $"{store.Name} is versioned, and keeps the space of deleted and rewritten objects: {advice}";
        return false;
    }

    /// <summary>A version or delete marker. Its key is without the store's prefix, and its time is in UTC.</summary>
    protected sealed record Entry(string Key, string Id, bool IsCurrent, bool IsMarker, DateTime? Written);
}
