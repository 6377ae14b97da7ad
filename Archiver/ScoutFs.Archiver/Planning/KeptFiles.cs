using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Planning;

/// <summary>Finds the files whose release an xattr forbids: their own, or the pin of a directory above them.</summary>
internal static class KeptFiles
{
    private const string Unpin = "\"scoutfs-archiver unpin\" on it allows the release.";

    /// <summary>The reason for each of some files that must stay online, by inode number.</summary>
    public static async Task<IReadOnlyDictionary<ulong, Reason>> FindAsync(
        IArchiveVolume volume, IReadOnlyCollection<InodeDescription> files, CancellationToken cancellationToken)
    {
        var parents = new Dictionary<ulong, ulong>();
        var keeping = new Dictionary<ulong, Reason>();
        var seen = new HashSet<ulong>();

        // One call for each level, however many files there are.
        for (var level = ListUnseen(files); level.Count > 0;)
        {
            var directories = await volume.PeekEachAsync(
                level,
                VolumeQueries.Noting((ino, exception) => keeping[ino] =
                    new($"The pin of the directory with inode {ino} cannot be read: {exception.Message}")),
                cancellationToken);
            foreach (var directory in directories)
            {
                ulong ino = directory.Inode.Ino;
                if (directory.Links is [var link, ..])
                    parents[ino] = link.Directory;
                if (directory.IsPinned)
                {
                    // It may be the directory of a hard link which a user cannot see.
                    keeping[ino] = new(
                        $"The directory /{await volume.TryFindPathAsync(ino, cancellationToken)} is pinned. {Unpin}",
                        $"A directory above it is pinned. {Unpin}");
                }
            }

            level = ListUnseen(directories);
        }

        var kept = new Dictionary<ulong, Reason>();
        foreach (var file in files)
        {
            var above = file.Links.SelectMany(link => ListUpward(link.Directory)).Where(keeping.ContainsKey);
            if (FilePlan.WhyKept(file) is { } own)
                kept[file.Inode.Ino] = new(own);
            else if (above.Select(ino => keeping[ino]).FirstOrDefault() is { } inherited)
                kept[file.Inode.Ino] = inherited;
        }

        return kept;

        List<ulong> ListUnseen(IEnumerable<InodeDescription> inodes) =>
            [.. inodes.SelectMany(inode => inode.Links).Select(link => link.Directory).Where(seen.Add)];

        // Renames between the calls can make a cycle.
        IEnumerable<ulong> ListUpward(ulong directory)
        {
            for (int left = parents.Count; left >= 0 && directory != 0; left--)
            {
                yield return directory;
                directory = parents.GetValueOrDefault(directory);
            }
        }
    }

    /// <summary>Why a file stays online.</summary>
    /// <param name="Text">For an administrator.</param>
    /// <param name="UserText">For an ordinary user, if that differs.</param>
    internal sealed record Reason(string Text, string? UserText = null);
}
