using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Replication;

/// <summary>Brings the stores of an archive up to date. Thread-safe; several processes may run it at a time.</summary>
/// <remarks>
/// <para>It keeps no position: the work is the difference between two lists of catalogue parts. A part that only the
/// first store has is new. A part that only another store has was either replaced, and has a tombstone, or was lost,
/// and is copied back. That fills a new, replaced or rolled-back store alike.</para>
/// <para>Deletions are repeated in a store only when it has everything that replaces what they delete.</para>
/// </remarks>
internal sealed class Replicator(
    IArchiveVolume volume,
    ulong ownFsid,
    ContentsArchive contents,
    ArchiveSettings settings,
    Action<string> report,
    TimeProvider time) : IDisposable
{
    // A merge can replace a part while it is being copied.
    private const int MaxAttempts = 4;

    // After this many failed parts the target is probed, in case the rest would fail too.
    private const int MaxFailures = 5;

    private readonly StoreSet _stores = contents.Store.Set;
    private readonly ulong _fsid = ownFsid;
    private readonly PartTransfer _parts = new(volume, ownFsid, contents, settings, report);

    // One writer for each store.
    private readonly Dictionary<ArchiveStore, SemaphoreSlim> _writers =
        contents.Store.Set.All.ToDictionary(store => store, _ => new SemaphoreSlim(1));

    // The tombstones that each store needs no longer.
    private readonly ConcurrentDictionary<(ArchiveStore, ulong), HashSet<string>> _applied = new();

    // The replaced parts whose successors each store has received. They pile up if a store denies deleting.
    private readonly ConcurrentDictionary<(ArchiveStore, ulong), HashSet<string>> _superseded = new();

    /// <summary>Data objects that were copied.</summary>
    public long ObjectCount => _parts.ObjectCount;

    /// <summary>Copies that neither a store nor the volume had intact.</summary>
    public long LostCount => _parts.LostCount;

    /// <summary>Brings all stores up to date, for all volumes of the archive.</summary>
    /// <returns>The stores for which that failed, with the reason.</returns>
    public async Task<IReadOnlyDictionary<ArchiveStore, string>> SyncAsync(CancellationToken cancellationToken)
    {
        // What only one store has reaches the others through the first.
        if (_stores.All.Count > 2)
            _ = await FillFirstAsync(cancellationToken);
        return await ForEachReplicaAsync(store => SyncAsync(store, isOwnOnly: false, cancellationToken));
    }

    /// <summary>Copies what the first store has lost back from the others.</summary>
    /// <returns>The stores for which that failed, with the reason.</returns>
    public Task<IReadOnlyDictionary<ArchiveStore, string>> FillFirstAsync(CancellationToken cancellationToken) =>
        ForEachReplicaAsync(store => TryAsync(
            store, isOwnOnly: false, fsid => PullAsync(store, fsid, cancellationToken), cancellationToken));

    /// <summary>Brings one store and the first up to date with each other.</summary>
    /// <returns>Why that failed; null when it did not.</returns>
    public async Task<string?> SyncAsync(ArchiveStore replica, bool isOwnOnly, CancellationToken cancellationToken)
    {
        string? fault = await TryAsync(
            replica,
            isOwnOnly,
            fsid => ArchivedUntil.ReplicateAsync(
                replica, fsid, () => SyncVolumeAsync(replica, fsid, cancellationToken), cancellationToken),
            cancellationToken);
        if (fault is null)
            replica.Outcomes.Succeed(new(StoreRequest.Replicate));
        else if ((replica.Fault ?? _stores.First.Fault) is null)
            replica.Outcomes.Fail(new(StoreRequest.Replicate), new StoreException(Describe(replica, fault)));
        return fault;
    }

    /// <summary>Copies this archiver's share of the parts that a store lacks, with their data. It deletes nothing.
    /// </summary>
    /// <returns>Why that failed; null when it did not.</returns>
    public Task<string?> HelpAsync(ArchiveStore replica, IReadOnlySet<int> shards, CancellationToken cancellationToken)
    {
        return TryAsync(replica, isOwnOnly: true, PushAsync, cancellationToken);

        async Task<bool> PushAsync(ulong fsid)
        {
            var ours = await CatalogueReplicas.ListAsync(_stores.First, fsid, cancellationToken);
            var theirs = await CatalogueReplicas.ListAsync(replica, fsid, cancellationToken);
            foreach (string part in ours.Keys.Where(part => theirs.ContainsKey(part) || !IsOwn(part)).ToList())
                _ = ours.Remove(part);
            if (ours.Count == 0)
                return true;
            var deleted = await Tombstones.ListAsync(_stores.First, fsid, cancellationToken);
            await StoreNotes.CopyAsync(_stores.First, replica, fsid, cancellationToken);
            return await TryUnlessChangedAsync(replica, fsid, ours, theirs, CopyAsync, cancellationToken);

            Task<bool> CopyAsync() => CopyPartsAsync(ours, replica, theirs, deleted, cancellationToken);
        }

        bool IsOwn(string part) => PartName.Of(part).Hash is { } hash
            && shards.Contains(Convert.ToByte(hash[..2], 16) % ShardAssignment.Count);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var writer in _writers.Values)
            writer.Dispose();
    }

    /// <summary>A message for a store that could not be brought up to date.</summary>
    public static string Describe(ArchiveStore store, string fault) =>
        $"The store \"{store.Label.Name}\" is not up to date: {fault}";

    private static bool IsFailure(Exception exception) =>
        exception is StoreException or DamagedCopyException or IOException or UnauthorizedAccessException;

    private async Task<IReadOnlyDictionary<ArchiveStore, string>> ForEachReplicaAsync(
        Func<ArchiveStore, Task<string?>> work)
    {
        var results = await Task.WhenAll(_stores.All.Skip(1).Select(async store => (store, Fault: await work(store))));
        return results.Where(one => one.Fault is not null).ToDictionary(one => one.store, one => one.Fault!);
    }

    private async Task<string?> TryAsync(
        ArchiveStore replica, bool isOwnOnly, Func<ulong, Task<bool>> work, CancellationToken cancellationToken)
    {
        string? away = await replica.CheckAsync(cancellationToken) ?? await _stores.First.CheckAsync(cancellationToken);
        if (away is not null)
            return away;
        var volumes = new List<ulong> { _fsid };
        string? fault = isOwnOnly ? null : await AttemptAsync(async () =>
        {
            volumes.AddRange(await _stores.First.ListVolumesAsync(cancellationToken));
            volumes.AddRange(await replica.ListVolumesAsync(cancellationToken));
            return true;
        });
        foreach (ulong fsid in volumes.Distinct())
        {
            string? failure = await AttemptAsync(async () =>
            {
                if (fsid == _fsid || !(await Retirement.HasExpiredAsync(_stores.First, fsid, cancellationToken)
                    || await Retirement.HasExpiredAsync(replica, fsid, cancellationToken)))
                    return await work(fsid);

                // The catalogues of its heirs name what is left of its copies.
                await StoreNotes.CopyAsync(replica, _stores.First, fsid, cancellationToken);
                await StoreNotes.CopyAsync(_stores.First, replica, fsid, cancellationToken);
                return true;
            });
            fault ??= failure;
        }

        return fault;

        static async Task<string?> AttemptAsync(Func<Task<bool>> step)
        {
            try
            {
                for (int attempt = 0; attempt < MaxAttempts; attempt++)
                {
                    if (await step())
                        return null;
                }

                return "The catalogue was merged repeatedly while it was being copied. Try again.";
            }
            catch (Exception exception) when (IsFailure(exception))
            {
                return exception.Message;
            }
        }
    }

    // False: parts were replaced meanwhile.
    private async Task<bool> SyncVolumeAsync(ArchiveStore replica, ulong fsid, CancellationToken cancellationToken)
    {
        // What cannot be copied back holds up deletions, but not new copies.
        bool isPulled = false;
        var pullFailure = await Attempt.CatchAsync(
            async () => isPulled = await PullAsync(replica, fsid, cancellationToken), IsFailure);
        return await new LostHistory(_stores.First, fsid).PassOnAsync(
            replica, () => PushVolumeAsync(replica, fsid, isPulled, pullFailure, cancellationToken), cancellationToken);
    }

    private async Task<bool> PushVolumeAsync(
        ArchiveStore replica, ulong fsid, bool isPulled, Exception? pullFailure, CancellationToken cancellationToken)
    {
        using var held = await _writers[replica].HoldAsync(cancellationToken);

        // Tombstones first: what replaces a part exists before its tombstone.
        var deleted = await Tombstones.ListAsync(_stores.First, fsid, cancellationToken);
        var ours = await CatalogueReplicas.ListAsync(_stores.First, fsid, cancellationToken);

        // A listing is not atomic, and may miss both a part and the one that replaces it.
        var later = await Tombstones.ListAsync(_stores.First, fsid, cancellationToken);
        bool isStable = later.Where(Tombstones.IsPart).All(deleted.Contains);
        var theirs = await CatalogueReplicas.ListAsync(replica, fsid, cancellationToken);
        await StoreNotes.CopyAsync(_stores.First, replica, fsid, cancellationToken);
        return await TryUnlessChangedAsync(replica, fsid, ours, theirs, PushAsync, cancellationToken);

        async Task<bool> PushAsync()
        {
            bool isPushed;
            try
            {
                isPushed = await CopyPartsAsync(ours, replica, theirs, deleted, cancellationToken);
            }
            catch (StoreException exception) when (exception.IsFull && isPulled && isStable)
            {
                await _stores.Damage.RecordAsync(
                    fsid, DamageLedger.FullOf(replica), cancellationToken, Describe(replica, exception.Message));
                await new ReplicaCleaner(replica, fsid, _stores.Time).MakeRoomAsync(deleted, cancellationToken);
                isPushed = await CopyPartsAsync(ours, replica, theirs, deleted, cancellationToken);
            }

            if (pullFailure is not null)
                throw new StoreException(pullFailure.Message, inner: pullFailure);
            if (!isPulled || !isPushed || !isStable)
                return false;

            // If the first store has lost a merged part, it needs this store's sources of that merge.
            if (await ReviveOrphansAsync())
                return false;
            if (theirs.Keys.Any(deleted.Contains)
                && (await CatalogueProof.ListAsync(_stores.First, fsid, cancellationToken)).Gaps.Count > 0)
                return true;
            string[] current = [.. ours.Keys.Except(deleted)];
            await CatalogueReplicas.CopyProofAsync(replica, fsid, current, cancellationToken);
            await DeleteAsync(replica, fsid, deleted, current, theirs, cancellationToken);
            await _stores.Damage.ClearAsync(fsid, DamageLedger.FullOf(replica), cancellationToken);
            return true;
        }

        // Without their tombstones, the next attempt copies them back.
        async Task<bool> ReviveOrphansAsync()
        {
            var replaced = deleted.Where(Tombstones.MayNameSuccessors).ToList();
            var recent = replaced.Except(_superseded.GetValueOrDefault((replica, fsid)) ?? []);
            var orphans =
                await Tombstones.SelectOrphansAsync(_stores.First, recent, ours.Keys, deleted, cancellationToken);
            foreach (string part in orphans)
                await _stores.First.DeleteAsync(Tombstones.KeyOf(part), cancellationToken);
            _superseded[(replica, fsid)] = [.. replaced.Except(orphans)];
            return orphans.Count > 0;
        }
    }

    private Task<bool> PullAsync(ArchiveStore replica, ulong fsid, CancellationToken end) =>
        new LostHistory(replica, fsid).PassOnAsync(_stores.First, () => PullPartsAsync(replica, fsid, end), end);

    private async Task<bool> PullPartsAsync(ArchiveStore replica, ulong fsid, CancellationToken cancellationToken)
    {
        // Without the lock, since a store that hangs must not hold up the others.
        var theirs = await CatalogueReplicas.ListAsync(replica, fsid, cancellationToken);
        await StoreNotes.CopyAsync(replica, _stores.First, fsid, cancellationToken);
        if (!theirs.Except(await CatalogueReplicas.ListAsync(_stores.First, fsid, cancellationToken)).Any())
            return true;
        using var held = await _writers[_stores.First].HoldAsync(cancellationToken);

        // Tombstones last: a part gets its tombstone before it is deleted.
        var ours = await CatalogueReplicas.ListAsync(_stores.First, fsid, cancellationToken);
        var deleted = await Tombstones.ListAsync(_stores.First, fsid, cancellationToken);
        return await TryUnlessChangedAsync(replica, fsid, ours, theirs, CopyBackAsync, cancellationToken);

        Task<bool> CopyBackAsync() => CopyPartsAsync(theirs, _stores.First, ours, deleted, cancellationToken);
    }

    // False instead of a failure that may be due to a cleaner or another replicator, which delete parts in both
    // stores.
    private async Task<bool> TryUnlessChangedAsync(
        ArchiveStore replica,
        ulong fsid,
        SortedDictionary<string, long> ours,
        SortedDictionary<string, long> theirs,
        Func<Task<bool>> step,
        CancellationToken cancellationToken)
    {
        try
        {
            return await step();
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            // The first failure is the one to report.
            if (await Attempt.OrDefaultAsync(HasChangedAsync, IsFailure))
                return false;
            throw;
        }

        async Task<bool> HasChangedAsync() =>
            await CatalogueReader.IsAnyReplacedAsync(_stores.First, fsid, ours.Keys, cancellationToken)
            || await CatalogueReader.IsAnyReplacedAsync(replica, fsid, theirs.Keys, cancellationToken);
    }

    private async Task<bool> CopyPartsAsync(
        SortedDictionary<string, long> wanted,
        ArchiveStore target,
        SortedDictionary<string, long> present,
        HashSet<string> deleted,
        CancellationToken cancellationToken)
    {
        string[] replaced = target.IsFirst ? [] : CatalogueReplicas.SelectSources(present.Keys, deleted.Contains);
        var failures = new List<Exception>();
        bool isComplete = true;
        foreach (var (part, bytes) in wanted.Where(part => !deleted.Contains(part.Key)))
        {
            try
            {
                if (!present.TryGetValue(part, out long length)
                    || (length != bytes && !await GzipObjects.IsIntactAsync(target, part, cancellationToken)))
                    isComplete &= await _parts.CopyAsync(target, part, replaced, cancellationToken);
            }
            catch (Exception exception) when (IsFailure(exception))
            {
                // One part does not hold up the others.
                failures.Add(exception);
                if (failures.Count % MaxFailures == 0 && !await IsWritableAsync(target, part, cancellationToken))
                    break;
            }
        }

        return failures.Count == 0 ? isComplete : throw new StoreException(failures[0].Message, inner: failures[0]);
    }

    private static async Task<bool> IsWritableAsync(ArchiveStore store, string part, CancellationToken end) =>
        await Attempt.OnStoreAsync(() => store.ProbeAsync(StoreKeys.FsidOf(part)!.Value, end)) is null;

    private async Task DeleteAsync(
        ArchiveStore replica,
        ulong fsid,
        HashSet<string> deleted,
        string[] parts,
        SortedDictionary<string, long> present,
        CancellationToken cancellationToken)
    {
        // Another replicator may have finished copying a part after it was deleted here.
        var applied = deleted.Intersect(_applied.GetValueOrDefault((replica, fsid)) ?? []).Except(present.Keys)
            .ToHashSet();
        if (applied.Count < deleted.Count)
        {
            applied.UnionWith([.. await new ReplicaCleaner(replica, fsid, time).ApplyAsync(
                [.. deleted.Except(applied)], parts, cancellationToken)]);

            // A part that came back after a power failure, without its tombstone, would be taken for a lost one.
            await replica.FlushAsync(cancellationToken);
            await _stores.First.FlushAsync(cancellationToken);
        }

        _applied[(replica, fsid)] = applied;
        var all = _stores.All.Skip(1).Select(store => _applied.GetValueOrDefault((store, fsid)) ?? []).ToList();
        var spent = applied.Where(key => all.TrueForAll(one => one.Contains(key))).ToList();
        foreach (string key in spent)
            await _stores.First.DiscardAsync(Tombstones.KeyOf(key), cancellationToken);

        // The same key may be written and deleted again.
        foreach (var store in _stores.All.Skip(1).Where(_ => spent.Count > 0))
            _ = _applied.AddOrUpdate((store, fsid), _ => [], (_, old) => [.. old.Except(spent)]);
    }
}
