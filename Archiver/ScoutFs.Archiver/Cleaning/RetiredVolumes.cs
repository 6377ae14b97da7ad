using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Frees the space of retired volumes, for one cleaning of a living volume.</summary>
/// <remarks>Of an expired volume only the copies stay that the living one has in its catalogue or on its files. Each
/// store is judged by its own listing, so one that was unavailable follows with a later sweep.</remarks>
internal sealed class RetiredVolumes(IArchiveVolume volume, ArchiveView store, ulong fsid, Expiry expiry)
{
    private readonly Dictionary<ulong, Retirement> _retired = [];

    /// <summary>Marks the volumes whose retention period has passed as expired.</summary>
    public async Task ExpireAsync(CancellationToken cancellationToken)
    {
        foreach (ulong number in (await store.ListVolumesAsync(cancellationToken)).Except([fsid]))
        {
            if (await Retirement.FindAsync(store, number, cancellationToken) is { } found)
                _retired[number] = found;
            else if ((await Retirement.ListUsersAsync(store, number, cancellationToken)).Contains(fsid))
                Remark($"The copies of the earlier volume {number:x16} never expire.", number);
        }

        foreach (var (number, own) in _retired.Where(one => !one.Value.HasExpired).ToList())
        {
            // If the volume that retired it was retired in turn, the period begins with that.
            var last = own;
            for (int left = _retired.Count; left > 0 && last.By != fsid; left--)
                last = _retired.GetValueOrDefault(last.By, last);
            var limit = await expiry.Rules.ExtendAsync(expiry.Limit, number, cancellationToken);
            bool isDue = own.Time == 0 || (Math.Max(own.Time, last.Time) < limit?.Time && last.Seq <= limit?.Seq);
            string? reason = last.By != fsid ? $"{last.By:x16} cleans it"
                : !isDue && limit is null
                    ? "a damaged part of its catalogue may have rules that keep files. Restore that part from a backup"
                : !isDue ? $"its retention period began at {ClockLog.TextOf(last.Time)}"
                : await FindNeedAsync(number, cancellationToken);
            if (reason is not null)
            {
                expiry.Result.Remarks.Add($"The retired volume {number:x16} stays: {reason}.");
                continue;
            }

            await expiry.Executor.RequireAuthorityAsync(cancellationToken);
            await (_retired[number] = own with { HasExpired = true }).WriteAsync(store, number, cancellationToken);
        }

        foreach (ulong heir in (await Retirement.ListUsersAsync(store, fsid, cancellationToken)).Except(_retired.Keys))
            Remark($"This volume's own old copies stay, because its clone or rebuild {heir:x16} may use them.", heir);
    }

    /// <summary>Deletes what is left of the expired volumes: at first, and then with each sweep.</summary>
    public async Task CollectAsync(CatalogueSnapshot catalogue, CancellationToken cancellationToken)
    {
        foreach (ulong number in _retired.Keys.Where(number => _retired[number].HasExpired))
        {
            if (!expiry.Result.HasSwept && await CatalogueReader.ListOnceAsync(store, number, cancellationToken) is [])
                continue;
            foreach (ulong heir in (await Retirement.ListUsersAsync(store, number, cancellationToken)).Except([fsid]))
                Remark($"The copies of {number:x16} stay, because the volume {heir:x16} uses them.", heir);
            expiry.Result.Phase = $"Freeing the copies of {number:x16}";
            if (expiry.Result.IsPostponed || !await expiry.Executor.MayDeleteAsync(number, cancellationToken))
                continue;
            using var used = new UsedCopies(volume, store, fsid, number, catalogue);
            foreach (var replica in store.Set.All.Skip(1).Where(one => one.Fault is null && !store.IsDryRun))
                await CollectAsync(number, used, replica, cancellationToken);
            await CollectAsync(number, used, null, cancellationToken);
        }
    }

    private void Remark(string fact, ulong number) =>
        expiry.Result.Remarks.Add($"{fact} If that no longer exists, run \"scoutfs-archiver retire {number:x16}\".");

    // Until every store has all files of an heir, only this catalogue could rebuild them there.
    private async Task<string?> FindNeedAsync(ulong number, CancellationToken end)
    {
        var all = new UnionStore(store.Set.All);
        foreach (ulong heir in (await Retirement.ListUsersAsync(store, number, end)).Except(_retired.Keys))
        {
            if (store.Set.All.FirstOrDefault(one => one.Fault is not null) is { } down)
                return $"the store \"{down.Label.Name}\" is unavailable";
            var state = await RebuildMark.ReadStateAsync(all, heir, end);
            if (state == RebuildState.InProgress || (heir == fsid && await RebuildMark.IsUnfinishedAsync(volume, end)))
                return $"the rebuild of {heir:x16} has not finished";
            if (state == RebuildState.Incomplete)
                return $"the rebuild of {heir:x16} has left out files. Correct the cause, and repeat that command";
            foreach (var one in store.Set.All)
            {
                if (!await ArchivedUntil.CoversInheritanceAsync(one, all, heir, end))
                    return $"its clone or rebuild {heir:x16} is not yet fully archived in \"{one.Label.Name}\"";
            }
        }

        var leases = await DeferredObjects.ListLeasesAsync(volume, store, number, end);
        return leases.Any(lease => lease.Until > expiry.Executor.SeenTime) ? "a restore reads it" : null;
    }

    private async Task CollectAsync(ulong number, UsedCopies used, ArchiveView? replica, CancellationToken end)
    {
        // The catalogue goes after the data, so that the next cleaning continues an interrupted one.
        ObjectKind[] kinds =
        [
            ObjectKind.Data, ObjectKind.Manifest, ObjectKind.Forward, ObjectKind.Index, ObjectKind.Receipt,
            ObjectKind.Part, ObjectKind.Deleted,
        ];
        var view = replica ?? store;
        foreach (var kind in kinds)
        {
            var plan = view.ListAsync(kind.PrefixOf(number), end)
                .Select((StoredObject found, CancellationToken _) => PlanAsync(kind, found)).OfType<Deletion>();
            await foreach (var entries in plan.Chunk(10_000))
            {
                if (!await expiry.Executor.RunAsync(entries, end, replica))
                    return;
            }
        }

        async ValueTask<Deletion?> PlanAsync(ObjectKind kind, StoredObject found)
        {
            if (!ArchiveKeys.IsArchivedData(found.Key))
            {
                _ = await view.DiscardAsync(found.Key, end);
                return null;
            }

            string key = kind == ObjectKind.Manifest ? ObjectKind.Data.KeyFor(found.Key) : found.Key;
            if (kind == ObjectKind.Part ? !Tombstones.IsPart(key) : await used.MayNeedAsync(view, key, end))
                return null;
            bool isCopy = StoreKeys.IsOfContents(key) && ObjectKind.Data.Has(key);
            long bytes = key == found.Key ? found.Bytes : await view.FindLengthAsync(key, end) ?? 0;
            return new Deletion(Deletion.Delete, key, [key], isCopy ? 1 : 0, bytes);
        }
    }
}
