using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Resolves paths that may not exist.</summary>
internal static class VolumePaths
{
    /// <summary>The stored names of a path from the root of the volume; null if it is outside the volume.</summary>
    public static async Task<IReadOnlyList<string>?> SplitAsync(
        this IArchiveVolume volume, string path, CancellationToken cancellationToken)
    {
        if (await volume.FindNearestDirectoryAsync(path, cancellationToken) is not ({ } directory, var below))
            return null;

        // A drive also finds a file in another case, or by the alias of a name that an older one hides.
        var rules = (await volume.GetNamesAsync(cancellationToken)).Local;
        if (rules.Map is not null && below is [var name] && await volume.FindAsync(path, cancellationToken) is { } file)
        {
            var stored = (await volume.ListLinksAsync(file.Ino, cancellationToken))
                .Where(link => link.Directory == directory.Ino)
                .Select(link => RecordText.Decode(link.Name));
            below = [stored.OrderBy(other => (other != name, !rules.AreEqual(other, name))).FirstOrDefault(name)];
        }

        return await volume.ListPathsAsync(directory.Ino, cancellationToken) is [var existing, ..]
            ? [.. existing.Split('/'), .. below]
            : below;
    }

    /// <summary>The last directory of a path that exists on the volume, or null, and the names that follow, as
    /// they would be stored.</summary>
    public static async Task<(InodeState? Directory, IReadOnlyList<string> Below)> FindNearestDirectoryAsync(
        this IArchiveVolume volume, string path, CancellationToken cancellationToken)
    {
        var rules = (await volume.GetNamesAsync(cancellationToken)).Local;
        var missing = new Stack<string>();
        for (string? next = FullPathOf(path); next is not null; next = Path.GetDirectoryName(next))
        {
            if (await volume.FindAsync(next, cancellationToken) is { IsDirectory: true } directory)
                return (directory, [.. missing]);
            missing.Push(rules.ToStored(Path.GetFileName(next)));
        }

        return (null, []);
    }

    /// <summary>The inode of a path; null if the volume has none.</summary>
    public static async Task<InodeState?> FindAsync(
        this IArchiveVolume volume, string path, CancellationToken cancellationToken)
    {
        try
        {
            ulong ino = await volume.FindPathAsync(path, cancellationToken);
            return ino == 0 ? null : await volume.FindInodeAsync(ino, cancellationToken);
        }
        catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Refused)
        {
            // A name in it is too long, or is not a directory.
            return null;
        }
    }

    /// <summary>The absolute path, without a trailing separator.</summary>
    public static string FullPathOf(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}
