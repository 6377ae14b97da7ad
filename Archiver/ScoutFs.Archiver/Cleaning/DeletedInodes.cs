using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Finds deleted inodes without a scan. The change feed does not list them, but it lists their directories,
/// and the catalogue's index says what those contained.</summary>
internal static class DeletedInodes
{
    private const int DirectoriesOfRead = 20_000;
    private const int InodesOfCall = 1000;

    /// <summary>Adds to some changed inodes all that were deleted from them, or from deleted directories below.
    /// </summary>
    public static async Task AddAsync(
        InodeSet changed,
        IArchiveVolume volume,
        CatalogueSnapshot catalogue,
        Action<CatalogueGap> skip,
        CancellationToken cancellationToken)
    {
        // What cannot be described may have been a directory.
        var level = new InodeSet();
        foreach (ulong[] inos in changed.List().Chunk(InodesOfCall))
        {
            var found = await volume.PeekEachAsync(inos, null, cancellationToken);
            foreach (ulong ino in inos.Except(found.Where(one => !one.Inode.IsDirectory).Select(one => one.Inode.Ino)))
                _ = level.Add(ino);
        }

        while (level.Count > 0)
        {
            var children = new InodeSet();
            foreach (ulong[] directories in level.List().Chunk(DirectoriesOfRead))
            {
                await catalogue.SelectAsync(new KeyRanges(directories.Select(IndexEntries.RangeOf)), cancellationToken);
                await foreach (var entry in catalogue.ReadAsync(skip, cancellationToken))
                    _ = children.Add(entry.Seq);
            }

            level = new InodeSet();
            (ulong First, HashSet<ulong> Inos) group = (ulong.MaxValue, []);
            foreach (ulong ino in children.List())
            {
                ulong first = ino - (ino % InodeCensus.InodesOfGroup);
                if (group.First != first)
                    group = (first, [.. await volume.ListInodesAsync(first, cancellationToken)]);
                if (!group.Inos.Contains(ino) && changed.Add(ino))
                    _ = level.Add(ino);
            }
        }
    }
}
