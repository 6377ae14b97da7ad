using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Finds the directories that had a file's path before its own directory took their place.</summary>
internal static class ReplacedDirectories
{
    /// <summary>Searches the index, which may name too many. This changes the selection of the snapshot.</summary>
    public static async Task<HashSet<ulong>> FindAsync(
        IReadOnlyList<LinkRecord> names, IArchiveVolume volume, CatalogueSnapshot catalogue, CancellationToken end)
    {
        var children = (await ListPathsAsync(names, volume, end)).ToLookup(entry => entry.Link.Directory);
        var replaced = new HashSet<ulong>();

        // Directories of the volume, each with one that has been recorded at its path.
        HashSet<(ulong Current, ulong Recorded)> level = [(InodeState.RootIno, InodeState.RootIno)];
        while (level.Count > 0)
        {
            var wanted = (from pair in level
                          from child in children[pair.Current]
                          where child.Ino != 0 || pair.Current != pair.Recorded
                          let key = IndexEntries.KeyOfName(pair.Recorded, RecordText.Decode(child.Link.Name))
                          select (Parent: pair.Recorded, child.Ino, Key: key)).ToList();
            await catalogue.SelectAsync(KeyRanges.Of(wanted.Select(one => one.Key)), end);
            var found = await catalogue.ReadAsync(_ => { }, end)
                .ToLookupAsync(entry => entry.Ino, entry => entry.Seq, null, end);
            level = [];
            foreach (var (parent, ino, key) in wanted)
            {
                if (ino != 0)
                    level.UnionWith(found[key].Append(ino).Select(recorded => (ino, recorded)));
                else if (found.Contains(key))
                    _ = replaced.Add(parent);
            }
        }

        return replaced;
    }

    // The names, with inode 0, and those of all directories above them.
    private static async Task<List<(LinkRecord Link, ulong Ino)>> ListPathsAsync(
        IReadOnlyList<LinkRecord> names, IArchiveVolume volume, CancellationToken end)
    {
        var entries = names.Select(link => (Link: link, Ino: 0UL)).ToList();
        HashSet<ulong> seen = [InodeState.RootIno];
        while (entries.Select(entry => entry.Link.Directory).Where(seen.Add).ToList() is { Count: > 0 } level)
        {
            foreach (ulong[] inos in level.Chunk(VolumeQueries.BatchInodes))
            {
                foreach (var directory in await volume.PeekEachAsync(inos, null, end))
                    entries.AddRange(directory.Links.Take(1).Select(link => (link, directory.Inode.Ino)));
            }
        }

        return entries;
    }
}
