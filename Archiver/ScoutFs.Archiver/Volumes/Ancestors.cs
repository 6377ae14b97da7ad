using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Volumes;

/// <summary>The directories above some inodes, read with one call for each level. Immutable.</summary>
internal sealed class Ancestors
{
    private readonly Dictionary<ulong, InodeDescription> _found = [];
    private readonly Dictionary<ulong, Exception> _refused = [];

    /// <summary>The directories that exist, by inode number.</summary>
    public IReadOnlyDictionary<ulong, InodeDescription> Found => _found;

    /// <summary>Why others cannot be read.</summary>
    public IReadOnlyDictionary<ulong, Exception> Refused => _refused;

    /// <summary>Reads the directories above all hard links of some inodes.</summary>
    public static async Task<Ancestors> FindAsync(
        IArchiveVolume volume, IEnumerable<InodeDescription> inodes, CancellationToken cancellationToken)
    {
        var all = new Ancestors();
        var seen = new HashSet<ulong>();
        var refuse = VolumeQueries.Noting((ino, cause) => all._refused[ino] = cause);
        while (inodes.SelectMany(inode => inode.Links).Select(link => link.Directory).Where(seen.Add).ToList()
            is { Count: > 0 } level)
        {
            inodes = await volume.PeekEachAsync(level, refuse, cancellationToken);
            foreach (var directory in inodes)
                all._found[directory.Inode.Ino] = directory;
        }

        return all;
    }

    /// <summary>A path of each inode that still has one, by inode number.</summary>
    public static async Task<IReadOnlyDictionary<ulong, string>> FindPathsAsync(
        IArchiveVolume volume, IEnumerable<ulong> inos, CancellationToken cancellationToken)
    {
        const int BatchInodes = 2000;
        var paths = new Dictionary<ulong, string> { [InodeState.RootIno] = "/" };
        foreach (ulong[] batch in inos.Distinct().Where(ino => ino > InodeState.RootIno).Chunk(BatchInodes))
        {
            var found = await volume.PeekEachAsync(batch, null, cancellationToken);
            var above = await FindAsync(volume, found, cancellationToken);
            foreach (var inode in found)
            {
                if (above.PathsOf(inode).FirstOrDefault() is { } path)
                    paths[inode.Inode.Ino] = path;
            }
        }

        return paths;
    }

    /// <summary>A directory and those above it, up to the root or to one that was not found.</summary>
    public IEnumerable<ulong> ListUpward(ulong directory)
    {
        // Renames between the calls can make a cycle.
        for (int left = _found.Count; left >= 0 && directory != 0; left--)
        {
            yield return directory;
            directory = _found.GetValueOrDefault(directory)?.Links is [var link, ..] ? link.Directory : 0;
        }
    }

    /// <summary>The paths of an inode that lead to the root, each with a leading "/".</summary>
    public IEnumerable<string> PathsOf(InodeDescription inode) =>
        from link in inode.Links
        let upward = ListUpward(link.Directory).ToList()
        where upward[^1] == InodeState.RootIno
        let links = upward.SkipLast(1).Reverse().Select(ino => _found[ino].Links[0]).Append(link)
        select string.Concat(links.Select(one => "/" + RecordText.Decode(one.Name)));
}
