using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Replication;

/// <summary>Repeats the deletions of the first store in a store that has caught up with it.</summary>
/// <remarks>A tombstone alone never deletes file data: the first store may have been cleaned while it lacked records,
/// or may have lost a repacked container since. Data stays if a record names it or the first store has it.</remarks>
internal sealed class ReplicaCleaner(ArchiveStore replica, ulong fsid, TimeProvider time)
{
    private const int MaxSmallParts = 100;

    // An incomplete write older than this is abandoned.
    private static readonly TimeSpan Unfinished = TimeSpan.FromDays(2);

    private readonly ArchiveStore _first = replica.Set.First;
    private readonly ContainerStore _containers = new(replica);

    // The tar files that were copied from the first store, and whether all their members are intact.
    private readonly Dictionary<string, bool> _copied = [];

    /// <summary>Applies tombstones.</summary>
    /// <param name="deleted">Keys with a tombstone.</param>
    /// <param name="parts">The current catalogue, which both stores have.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The keys whose tombstones this store needs no longer.</returns>
    public async Task<IReadOnlyList<string>> ApplyAsync(
        IReadOnlyCollection<string> deleted, IReadOnlyList<string> parts, CancellationToken cancellationToken)
    {
        var done = new List<string>();
        try
        {
            foreach (string part in deleted.Where(Tombstones.IsPart))
            {
                await DeletionExecutor.DeleteReplacedAsync(replica, [part], cancellationToken);

                // The cleaner may have been interrupted after writing the tombstone.
                if (await _first.FindLengthAsync(part, cancellationToken) is not null)
                    await DeletionExecutor.DeleteReplacedAsync(_first, [part], cancellationToken);
                done.Add(part);
            }
        }
        catch (StoreException exception) when (exception.IsDenied)
        {
            // The tombstones stay, or its old parts would be taken for lost ones. They may name each other.
            _ = done.RemoveAll(Tombstones.MayNameSuccessors);
            return [.. done, .. deleted.Where(StoreKeys.IsOfContents)];
        }

        var data = deleted.Where(StoreKeys.IsOfContents).ToList();

        // An heir may use the data, so its tombstones wait until all heirs have expired.
        if (data.Count == 0 || await Retirement.ListUsersAsync(_first, fsid, cancellationToken) is not [])
            return done;

        // The search for incomplete writes lists the whole store. In a large one it follows only a full merge.
        bool listsStore = parts.Count < MaxSmallParts
            || done.Any(part => PartName.TryParse(part)?.Level >= PartName.PurgedLevel);
        await DeleteDataAsync(replica, data, listsStore, cancellationToken);
        return [.. done, .. data];
    }

    /// <summary>Deletes expired data in a store that is too full to catch up. The first store must have all of this
    /// store's records, and its catalogue decides.</summary>
    public async Task MakeRoomAsync(IEnumerable<string> deleted, CancellationToken cancellationToken)
    {
        if (deleted.Where(StoreKeys.IsOfContents).ToList() is { Count: > 0 } data
            && await Retirement.ListUsersAsync(_first, fsid, cancellationToken) is [])
            await DeleteDataAsync(_first, data, listsStore: false, cancellationToken);
    }

    private async Task DeleteDataAsync(
        ArchiveStore judge, List<string> keys, bool listsStore, CancellationToken cancellation)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(judge, fsid, KeyRanges.None, cancellation);
        var unnamed = await catalogue.FindUnnamedAsync(keys.Select(ArchiveKeys.RecordedKeyOf), cancellation);

        // After a repair or a transfer, this store may have tar files that the first store knows nothing of.
        var containers = keys.Select(key => ContainerKey.TryParse(key)?.First).OfType<string>().Distinct().ToList();
        var others = containers.ConvertAll(first => ContainerKey.WithGeneration(first, ContainerKey.LastGeneration));
        if (listsStore && containers.Count > 0)
        {
            others.AddRange(await _containers.ListMergedAsync(fsid, cancellation)
                .Except(new ContainerStore(_first).ListMergedAsync(fsid, cancellation)).ToListAsync(cancellation));
        }

        // What needs no successor goes first, and makes room for the successors.
        foreach (string key in keys.Union(others).Order(StringComparer.Ordinal)
            .OrderBy(key => !unnamed.Contains(ArchiveKeys.RecordedKeyOf(key)) || ContainerKey.IsMerged(key)))
        {
            string recorded = ArchiveKeys.RecordedKeyOf(key);
            if (ContainerKey.TryParse(key) is null)
            {
                if (unnamed.Contains(recorded))
                    await DeletionExecutor.MirrorAsync(replica, key, cancellation);
            }
            else if (await replica.FindLengthAsync(key, cancellation) is not null
                && await MayDeleteContainerAsync(catalogue, key, recorded, unnamed.Contains(recorded), cancellation))
            {
                await DeletionExecutor.MirrorAsync(replica, key, cancellation);
                await DeletionExecutor.MirrorAsync(replica, ContainerKey.IndexOf(key), cancellation);
            }
        }

        foreach (string forward in containers.Where(unnamed.Contains).Select(ContainerKey.ForwardOf))
        {
            if (await replica.FindLengthAsync(forward, cancellation) is not null)
                await DeletionExecutor.MirrorAsync(replica, forward, cancellation);
        }

        // If they stay, they only take space.
        var before = time.GetUtcNow().UtcDateTime - Unfinished;
        if (listsStore)
            _ = await Attempt.UnlessDeniedAsync(() => replica.DropUnfinishedAsync(before, cancellation));
    }

    private async Task<bool> MayDeleteContainerAsync(
        CatalogueSnapshot catalogue, string key, string recorded, bool isUnnamed, CancellationToken cancellationToken)
    {
        var found = await new ContainerStore(_first).FindCurrentAsync(recorded, cancellationToken);
        bool isMerged = ContainerKey.IsMerged(key);
        if (isMerged && await HasNamedOriginAsync(catalogue, key, found?.Key, cancellationToken))
            return false;
        if (found is not { } current)
            return isMerged || isUnnamed;
        string successor = ContainerKey.WithGeneration(current.Key, 0);
        if (successor == recorded && string.CompareOrdinal(current.Key, key) <= 0)
            return false;
        if (successor != recorded && !await MayTakeAsync(current.Key, cancellationToken))
            return false;
        if (!_copied.TryGetValue(current.Key, out bool isIntact))
        {
            isIntact = await new ContainerTransfer(replica, successor, readsBack: true)
                .CopyGenerationAsync(current.Key, cancellationToken);
            await replica.FlushAsync(cancellationToken);
            _copied[current.Key] = isIntact;
        }

        if (!isIntact || successor == recorded)
            return isIntact;
        await _containers.WriteForwardAsync(recorded, successor, cancellationToken);
        await replica.FlushAsync(cancellationToken);
        return await _containers.ReadForwardAsync(recorded, cancellationToken) == successor;
    }

    // A merged container must not bring files that rules keep out of this store. Its sources then stay.
    private async Task<bool> MayTakeAsync(string merged, CancellationToken end) =>
        _copied.ContainsKey(merged) || !await StoreMark.HasPlacementAsync(_first, end)
        || await replica.FindLengthAsync(merged, end) is not null
        || await (await ContainerTransfer.FindIndexAsync(_first, merged, end) ?? []).Select(member => member.Origin!)
            .Distinct().ToAsyncEnumerable()
            .AllAsync(async (origin, token) => await _containers.FindCurrentAsync(origin, token) is not null, end);

    // Whether records name an origin of a merged container that its successor lacks, or its index cannot tell.
    private async Task<bool> HasNamedOriginAsync(
        CatalogueSnapshot catalogue, string key, string? successor, CancellationToken end)
    {
        if (await ContainerTransfer.FindIndexAsync(replica, key, end) is not { } index)
            return true;
        var kept = successor is null ? null : await ContainerTransfer.FindIndexAsync(_first, successor, end);
        var origins = index.Select(one => one.Origin!).Except(kept?.Select(one => one.Origin!) ?? []).ToHashSet();
        return !origins.IsSubsetOf(await catalogue.FindUnnamedAsync(origins, end));
    }
}
