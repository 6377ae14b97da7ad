using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Copies;

/// <summary>Repeats the deletions of the first store in a store that has caught up with it.</summary>
/// <remarks>A tombstone alone never deletes file data: the first store may have been cleaned while it lacked records,
/// or may have lost a repacked container since. Data stays if a record names it or the first store has it.</remarks>
internal sealed class ReplicaCleaner(ArchiveStore replica, ulong fsid, TimeProvider time)
{
    private const int MaxSmallParts = 100;

    // An incomplete write older than this is abandoned.
    private static readonly TimeSpan Unfinished = TimeSpan.FromDays(2);

    private readonly ArchiveStore _first = replica.Set.First;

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
                await replica.DeleteAsync(part, cancellationToken);

                // The cleaner may have been interrupted after writing the tombstone.
                if (await _first.FindLengthAsync(part, cancellationToken) is not null)
                    await _first.DeleteAsync(part, cancellationToken);
                done.Add(part);
            }
        }
        catch (StoreException exception) when (exception.IsDenied)
        {
            // The tombstones stay, or its old parts would be taken for lost ones.
            return [.. done, .. deleted.Where(ArchiveKeys.IsOfContents)];
        }

        var data = deleted.Where(ArchiveKeys.IsOfContents).ToList();
        if (data.Count > 0 && !await VolumeRecord.HasHeirsAsync(_first, fsid, cancellationToken))
        {
            // The search for incomplete writes lists the whole store. In a large one it follows only a full merge.
            bool listsStore = parts.Count < MaxSmallParts
                || done.Any(part => PartName.TryParse(part)?.Level >= PartName.PurgedLevel);
            await DeleteDataAsync(data, listsStore, cancellationToken);
        }

        return [.. done, .. data];
    }

    // The key under which records name an object.
    private static string RecordedKeyOf(string key) => ContainerKey.TryParse(key)?.First
        ?? (key.EndsWith(".map", StringComparison.Ordinal) ? key[..key.LastIndexOf('.')] : key);

    private async Task DeleteDataAsync(List<string> keys, bool listsStore, CancellationToken cancellation)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(replica, fsid, KeyRanges.None, cancellation);
        var unnamed = await catalogue.FindUnnamedAsync(keys.Select(RecordedKeyOf), cancellation);
        IObjectStore store = replica;
        foreach (string key in keys.Order(StringComparer.Ordinal))
        {
            string recorded = RecordedKeyOf(key);
            if (ContainerKey.TryParse(key) is null)
            {
                if (unnamed.Contains(recorded) && await _first.FindLengthAsync(key, cancellation) is null)
                    await store.DiscardAsync(key, cancellation);
            }
            else if (await replica.FindLengthAsync(key, cancellation) is not null
                && await MayDeleteContainerAsync(key, recorded, unnamed.Contains(recorded), cancellation))
            {
                await store.DiscardAsync(key, cancellation);
                await store.DiscardAsync(ContainerKey.IndexOf(key), cancellation);
            }
        }

        try
        {
            if (listsStore)
                await replica.DropUnfinishedAsync(time.GetUtcNow().UtcDateTime - Unfinished, cancellation);
        }
        catch (StoreException exception) when (exception.IsDenied)
        {
            // They only take space.
        }
    }

    private async Task<bool> MayDeleteContainerAsync(
        string key, string recorded, bool isUnnamed, CancellationToken cancellationToken)
    {
        if (await new ContainerStore(_first).FindCurrentAsync(recorded, cancellationToken) is not { } current)
            return isUnnamed;
        if (string.CompareOrdinal(current.Key, key) <= 0
            || !await new ContainerTransfer(replica, recorded, readsBack: true)
                .CopyGenerationAsync(current.Key, cancellationToken))
            return false;
        await replica.FlushAsync(cancellationToken);
        return true;
    }
}
