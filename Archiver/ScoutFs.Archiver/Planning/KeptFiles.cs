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
        var ancestors = await Ancestors.FindAsync(volume, files, cancellationToken);
        var keeping = ancestors.Refused.ToDictionary(
            one => one.Key,
            one => new Reason($"The pin of the directory with inode {one.Key} cannot be read: {one.Value.Message}"));
        foreach (var (ino, _) in ancestors.Found.Where(directory => directory.Value.IsPinned))
        {
            // It may be the directory of a hard link which a user cannot see.
            keeping[ino] = new(
                $"The directory /{await volume.TryFindPathAsync(ino, cancellationToken)} is pinned. {Unpin}",
                $"A directory above it is pinned. {Unpin}");
        }

        var kept = new Dictionary<ulong, Reason>();
        foreach (var file in files)
        {
            var above = file.Links.SelectMany(link => ancestors.ListUpward(link.Directory)).Where(keeping.ContainsKey);
            if (FilePlan.WhyKept(file) is { } own)
                kept[file.Inode.Ino] = new(own);
            else if (above.Select(ino => keeping[ino]).FirstOrDefault() is { } inherited)
                kept[file.Inode.Ino] = inherited;
        }

        return kept;
    }

    /// <summary>Why a file stays online.</summary>
    /// <param name="Text">For an administrator.</param>
    /// <param name="UserText">For an ordinary user, if that differs.</param>
    internal sealed record Reason(string Text, string? UserText = null);
}
