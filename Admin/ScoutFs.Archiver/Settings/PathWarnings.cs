using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;

namespace ScoutFs.Archiver.Settings;

/// <summary>Finds paths and patterns in the configuration that probably match nothing.</summary>
/// <remarks>They are not errors: such a pattern can match later, and a user's new directory must not keep the archiver
/// from starting.</remarks>
internal static class PathWarnings
{
    /// <summary>The warnings for a configuration whose volume is mounted.</summary>
    public static IEnumerable<string> List(ArchiverSettings settings) =>
        List(settings.Volume, settings.Release.Policies, settings.Archive.Exclude);

    /// <summary>The warnings for the policies and exclusions of the volume at a mount point.</summary>
    public static IEnumerable<string> List(
        string mountPoint, IEnumerable<DirectoryPolicy> policies, IEnumerable<string> exclude)
    {
        string root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(mountPoint));
        foreach (var policy in policies)
        {
            if (FindLink(root, policy.Path) is { } link)
                yield return $"policies: {link} is a symbolic link, so {policy.Path} matches nothing. Use its target.";
            else if (!Directory.Exists(root + policy.Path))
                yield return $"policies: the volume has no directory {policy.Path}. Paths begin at the volume's root.";
        }

        foreach (string pattern in exclude)
        {
            if (pattern.StartsWith(root + Path.DirectorySeparatorChar, StringComparison.Ordinal))
                yield return $"archive.exclude: \"{pattern}\" has the mount point. Paths begin at the volume's root.";
            else if (FindLink(root, pattern[..(pattern.LastIndexOf('/') + 1)]) is { } link)
                yield return $"archive.exclude: {link} is a symbolic link, so \"{pattern}\" matches nothing.";
            else if (Directory.Exists(Path.Join(root, pattern)))
                yield return $"archive.exclude: \"{pattern}\" is a directory. Its files need \"{pattern}/*\".";
            else if (pattern.Contains(", ", StringComparison.Ordinal))
                yield return $"archive.exclude: \"{pattern}\" is one pattern. Several need a list: [\"a\", \"b\"].";
        }
    }

    // Files are matched by their real paths.
    private static string? FindLink(string root, string directory)
    {
        string path = "";
        foreach (string name in directory.Split('/').Where(name => name.Length > 0))
        {
            path += "/" + name;
            if (!Directory.Exists(root + path))
                return null;
            if (new DirectoryInfo(root + path).LinkTarget is not null)
                return path;
        }

        return null;
    }
}
