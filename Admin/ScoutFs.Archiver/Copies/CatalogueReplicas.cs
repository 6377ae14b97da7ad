using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Copies;

/// <summary>Compares the catalogue of a volume between stores.</summary>
internal static class CatalogueReplicas
{
    private const int MaxReplacedOfLevel = CatalogueCleaner.PartsOfLevel * 4;

    /// <summary>Of the replaced parts that a store still has, in ascending order, those worth reading.</summary>
    /// <remarks>A store that denies deleting has ever more of them. The latest cleaning's part sorts last.</remarks>
    public static string[] SelectReplaced(IEnumerable<string> parts) =>
    [
        .. parts.GroupBy(ArchiveKeys.LevelOf).SelectMany(
            level => level.TakeLast(level.Key == CatalogueCleaner.WholeLevel ? 1 : MaxReplacedOfLevel)),
    ];

    /// <summary>For each inode in a part: its records there, and those that another store has in the parts that this
    /// one may have been merged from.</summary>
    public static async IAsyncEnumerable<(IReadOnlyList<InodeRecord> Records, IReadOnlyList<InodeRecord> Known)>
        CompareAsync(
            ArchiveStore source,
            string part,
            ArchiveStore target,
            IReadOnlyList<string> replaced,
            [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Both are in the order of inode numbers.
        await using var known = CatalogueReader
            .ReadInodesAsync(target, ArchiveKeys.LevelOf(part) == 0 ? [] : replaced, _ => { }, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        bool hasKnown = await known.MoveNextAsync();
        await foreach (var records in CatalogueReader.ReadInodesAsync(source, [part], _ => { }, cancellationToken))
        {
            while (hasKnown && known.Current[0].Ino < records[0].Ino)
                hasKnown = await known.MoveNextAsync();
            yield return (records, hasKnown && known.Current[0].Ino == records[0].Ino ? known.Current : []);
        }
    }

    /// <summary>The parts that a store has, with their lengths.</summary>
    public static async Task<SortedDictionary<string, long>> ListAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken)
    {
        var parts = new SortedDictionary<string, long>(StringComparer.Ordinal);
        await foreach (var found in store.ListAsync(ArchiveKeys.Catalogue(fsid), cancellationToken))
            parts[found.Key] = found.Bytes;
        return parts;
    }

    /// <summary>The parts of the first store that another store lacks.</summary>
    public static async Task<IReadOnlyList<string>> ListPendingAsync(
        ArchiveStore store, ulong fsid, CancellationToken cancellationToken) =>
        [.. (await CatalogueReader.ListOnceAsync(store.Set.First, fsid, cancellationToken))
            .Except(await CatalogueReader.ListOnceAsync(store, fsid, cancellationToken))];

    /// <summary>Reads every part in every available store, and replaces damaged ones from another store.</summary>
    /// <returns>A message for each damaged part, and whether it was repaired. Those that stay damaged in the first
    /// store are left to the reader of the catalogue, which reports them.</returns>
    public static async Task<IReadOnlyList<(string Message, bool IsRepaired)>> RepairAsync(
        CopyCheck check, ulong fsid, CancellationToken cancellationToken)
    {
        var faults = new List<(string, bool)>();
        if (check.Stores.All.Count == 1)
            return faults;
        foreach (var store in check.Available)
        {
            foreach (string part in await CatalogueReader.ListOnceAsync(store, fsid, cancellationToken))
            {
                // A merge may have replaced it since it was listed.
                if (await GzipObjects.IsIntactAsync(store, part, cancellationToken)
                    || await store.FindLengthAsync(part, cancellationToken) is null)
                    continue;
                string damage = $"{part} in {store.Name} is damaged.";
                try
                {
                    var (source, hash) = await FindIntactAsync(check.Available, part, cancellationToken);
                    await GzipObjects.CopyAsync(source, store, part, hash, cancellationToken);
                    faults.Add(($"{damage} It was repaired from another store.", true));
                }
                catch (Exception exception) when (StoreFallback.IsLoss(exception))
                {
                    if (!store.IsFirst)
                        faults.Add(($"{damage} No store has it intact.", false));
                }
            }
        }

        return faults;
    }

    /// <summary>The first of some stores that has a part intact, and the hash of the part.</summary>
    public static Task<(ArchiveStore Store, byte[] Hash)> FindIntactAsync(
        IEnumerable<ArchiveStore> stores, string part, CancellationToken cancellationToken) => StoreFallback.ReadAsync(
        stores, async store => (store, await GzipObjects.VerifyAsync(store, part, cancellationToken)));
}
