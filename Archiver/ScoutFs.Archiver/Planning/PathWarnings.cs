using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Planning;

/// <summary>Finds paths and patterns in the configuration that match nothing, or more than they seem to.</summary>
/// <remarks>They are not errors: such a pattern can match later, and a user's new directory must not keep the archiver
/// from starting.</remarks>
internal static class PathWarnings
{
    /// <summary>The warnings for a configuration whose volume is mounted.</summary>
    /// <param name="settings">The configuration.</param>
    /// <param name="names">The volume's rules; null: those of a new volume on this host.</param>
    public static IEnumerable<string> List(ArchiverSettings settings, VolumeNames? names = null) => List(
        settings.Volume,
        settings.Release.Policies,
        settings.Archive.Exclude,
        names ?? VolumeNames.Of(storedCase: null, storedMap: null, OperatingSystem.IsWindows()));

    /// <summary>The warnings for the policies and exclusions of the volume at a mount point.</summary>
    public static IEnumerable<string> List(
        string mountPoint, IEnumerable<DirectoryPolicy> policies, IEnumerable<string> exclude, VolumeNames names)
    {
        // A drive alone would mean its current directory.
        string root = Path.GetFullPath(mountPoint + Path.DirectorySeparatorChar);
        foreach (var policy in policies)
        {
            var (exists, link) = Walk(root, policy.Path, names);
            if (link is not null)
                yield return $"policies: {link} is a symbolic link, so {policy.Path} matches nothing. Use its target.";
            else if (!exists)
                yield return $"policies: the volume has no directory {policy.Path}. Paths begin at the volume's root.";
        }

        foreach (string pattern in exclude)
        {
            if (names.Local.StartsWith(pattern.Replace('/', Path.DirectorySeparatorChar), root))
                yield return $"archive.exclude: \"{pattern}\" has the mount point. Paths begin at the volume's root.";
            else if (names.Local.Map is not null && pattern.Contains('\\', StringComparison.Ordinal))
                yield return $"archive.exclude: \"\\\" in \"{pattern}\" does not separate directories. Use \"/\".";
            else if (Walk(root, pattern[..(pattern.LastIndexOf('/') + 1)], names).Link is { } link)
                yield return $"archive.exclude: {link} is a symbolic link, so \"{pattern}\" matches nothing.";
            else if (Walk(root, pattern, names).Exists)
                yield return $"archive.exclude: \"{pattern}\" is a directory. Its files need \"{pattern}/*\".";
            else if (pattern.Contains(", ", StringComparison.Ordinal))
                yield return $"archive.exclude: \"{pattern}\" is one pattern. Several need a list: [\"a\", \"b\"].";
            if (CrossesDirectories(pattern))
            {
                yield return $"archive.exclude: \"{pattern}\" also excludes files in subdirectories, because its "
                    + "wildcards match \"/\". If that is intended, write \"**\". Otherwise name the files.";
            }
        }
    }

    // Stops at a symbolic link, because files are matched by their real paths.
    private static (bool Exists, string? Link) Walk(string root, string directory, VolumeNames names)
    {
        var (found, path) = (root, "");
        foreach (string name in directory.Split('/').Where(name => name.Length > 0))
        {
            path += "/" + name;
            found = FindDirectory(found, name, names);
            if (found is null)
                return (false, null);
            if (new DirectoryInfo(found).LinkTarget is not null)
                return (true, path);
        }

        return (true, null);
    }

    // "**", and a last "/*" below a directory, look like whole trees, which they are.
    private static bool CrossesDirectories(string pattern) =>
        pattern.Contains('/', StringComparison.Ordinal)
        && (pattern is [_, .., '/', '*'] ? pattern[..^1] : pattern)
            .Replace("**", "", StringComparison.Ordinal).AsSpan().ContainsAny('*', '?');

    // The mount may compare names in another way than policies do.
    private static string? FindDirectory(string parent, string name, VolumeNames names)
    {
        string path = Path.Join(parent, name);
        if (Directory.Exists(path) && (names.Shared.IgnoresCase || names.Local.Map is null))
            return path;
        if (names == VolumeNames.Exact || name.AsSpan().ContainsAny('*', '?') || !Directory.Exists(parent))
            return null;
        return Directory.EnumerateDirectories(parent, "*", new EnumerationOptions { AttributesToSkip = 0 })
            .FirstOrDefault(entry =>
                names.Shared.StartsWith(names.Local.ToStored(Path.GetFileName(entry)) + "/", name + "/"));
    }
}
