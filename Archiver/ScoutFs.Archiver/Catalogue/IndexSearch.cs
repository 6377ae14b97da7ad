using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Finds out from the <see cref="IndexEntries"/> which inodes to read. Each call changes the selection of the
/// snapshot.</summary>
/// <remarks>The result may have too many inodes. It has all of them if the index is absent or damaged.</remarks>
internal static class IndexSearch
{
    // Bounds the memory of a search.
    private const int MaxInodes = 2_000_000;

    /// <summary>A directory, and the inodes that ever had a path from it, or a prefix of that path.</summary>
    public static async Task<KeyRanges> FindPathAsync(
        this CatalogueSnapshot catalogue, ulong top, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        List<ulong> all = [top];
        HashSet<ulong> level = [top];
        foreach (string name in names)
        {
            var keys = KeyRanges.Of(level.Select(directory => IndexEntries.KeyOfName(directory, name)));
            if (await TryFindAsync(catalogue, keys, cancellationToken) is not { } found)
                return KeyRanges.Inodes;
            all.AddRange(level = found);
        }

        return KeyRanges.Of(all);
    }

    /// <summary>A directory, and the inodes that were ever below it.</summary>
    public static async Task<KeyRanges> FindTreeAsync(
        this CatalogueSnapshot catalogue, ulong top, CancellationToken cancellationToken)
    {
        HashSet<ulong> all = [top];
        for (List<ulong> level = [top]; level.Count > 0;)
        {
            var keys = new KeyRanges(level.Select(IndexEntries.RangeOf));
            if (all.Count > MaxInodes || await TryFindAsync(catalogue, keys, cancellationToken) is not { } found)
                return KeyRanges.Inodes;
            level = [.. found.Where(all.Add)];
        }

        return KeyRanges.Of(all);
    }

    /// <summary>The inodes that ever had a name in a directory.</summary>
    public static async Task<KeyRanges> FindEntriesAsync(
        this CatalogueSnapshot catalogue, ulong directory, CancellationToken cancellationToken) =>
        await TryFindAsync(catalogue, new KeyRanges([IndexEntries.RangeOf(directory)]), cancellationToken) is { } found
            ? KeyRanges.Of(found)
            : KeyRanges.Inodes;

    /// <summary>The inodes whose records name some of the volume's objects or containers.</summary>
    public static async Task<KeyRanges> FindUsersAsync(
        this CatalogueSnapshot catalogue, IReadOnlyCollection<string> objects, CancellationToken cancellationToken)
    {
        var keys = KeyRanges.Of(objects.Select(IndexEntries.KeyOfObject));
        return await TryFindAsync(catalogue, keys, cancellationToken) is { } found
            ? new KeyRanges(found.Select(first => (first, first + IndexEntries.InodesOfReference - 1)))
                .Union(KeyRanges.Of(objects.Select(ArchiveKeys.InoOf).OfType<ulong>()))
            : KeyRanges.Inodes;
    }

    /// <summary>Those of the volume's objects or containers that no record names. None, if records that might are
    /// missing or damaged.</summary>
    public static async Task<HashSet<string>> FindUnnamedAsync(
        this CatalogueSnapshot catalogue, IEnumerable<string> objects, CancellationToken cancellationToken)
    {
        var unnamed = objects.ToHashSet(StringComparer.Ordinal);
        if (unnamed.Count == 0)
            return unnamed;
        await catalogue.SelectAsync(await catalogue.FindUsersAsync(unnamed, cancellationToken), cancellationToken);
        await foreach (var records in catalogue.ReadInodesAsync(_ => unnamed.Clear(), cancellationToken))
            unnamed.ExceptWith(records.Select(record => record.Copy?.Key ?? ""));
        return unnamed;
    }

    private static async Task<HashSet<ulong>?> TryFindAsync(
        CatalogueSnapshot catalogue, KeyRanges keys, CancellationToken cancellationToken)
    {
        await catalogue.SelectAsync(keys, cancellationToken);
        bool isComplete = catalogue.IsIndexed;
        var found = await catalogue.ReadAsync(_ => isComplete = false, cancellationToken)
            .Select(entry => entry.Seq).Distinct().Take(MaxInodes)
            .ToHashSetAsync(cancellationToken: cancellationToken);
        return isComplete && found.Count < MaxInodes ? found : null;
    }
}
