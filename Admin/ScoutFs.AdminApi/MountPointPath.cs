using System;
using System.IO;

namespace ScoutFs.AdminApi;

/// <summary>Mount points as the system's table of mounts has them: absolute, without symbolic links. On Windows also
/// drives, "X:".</summary>
public static class MountPointPath
{
    // As the kernel has it.
    private const int MaxSymlinks = 40;

    // Names of devices of Windows, under which drives are the same for all users.
    private const string DevicePrefix = @"\\.\";

    /// <summary>Whether a resolved mount point is a drive.</summary>
    public static bool IsDrive(string mountPoint) => mountPoint.Length == 2 && mountPoint[1] == ':';

    /// <summary>The drive that a text names, "X:", however people write it; null: it is something else.</summary>
    public static string? DriveOf(string text)
    {
        if (text.StartsWith(DevicePrefix, StringComparison.Ordinal))
            text = text[DevicePrefix.Length..];
        bool isDrive = text.Length is 2 or 3 && char.IsAsciiLetter(text[0]) && text[1] == ':'
            && (text.Length == 2 || text[2] is '\\' or '/');
        return isDrive ? $"{char.ToUpperInvariant(text[0])}:" : null;
    }

    /// <summary>Resolves a path as typed.</summary>
    /// <remarks>Only names and links are read, never attributes: it answers also for the mount point of a node that
    /// hangs.</remarks>
    /// <exception cref="IOException">It has too many symbolic links.</exception>
    public static string Resolve(string path)
    {
        // Alone, a drive would mean the current directory on it.
        if (OperatingSystem.IsWindows() && DriveOf(path) is { } drive)
            return drive;
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (OperatingSystem.IsWindows())
            return full;
        int countLinks = 0;
        string resolved = "/";
        string rest = full[1..];
        while (rest.Length > 0)
        {
            int end = rest.IndexOf('/', StringComparison.Ordinal);
            string name = end < 0 ? rest : rest[..end];
            rest = end < 0 ? "" : rest[(end + 1)..];
            string next = Path.Combine(resolved, name);
            string? target = LinkTarget(next);
            if (target is null)
            {
                resolved = next;
                continue;
            }

            if (++countLinks > MaxSymlinks)
                throw new IOException($"{path} has too many symbolic links.");
            // Starts over: the target may lead through links, or up.
            full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(Path.Combine(resolved, target, rest)));
            resolved = "/";
            rest = full[1..];
        }

        return resolved;
    }

    /// <summary>The part of a path below a mount point, "/" between its names.</summary>
    /// <param name="mountPoint">Resolved.</param>
    /// <param name="path">Resolved.</param>
    /// <returns>Empty for the mount point itself; null: the path lies elsewhere.</returns>
    public static string? Below(string mountPoint, string path)
    {
        var comparison = OperatingSystem.IsWindows() ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        if (!path.StartsWith(mountPoint, comparison))
            return null;
        string rest = path[mountPoint.Length..];
        if (rest.Length == 0)
            return rest;
        bool isBelow = mountPoint[^1] == '/' || rest[0] == '/' || rest[0] == Path.DirectorySeparatorChar;
        return isBelow ? rest.Replace(Path.DirectorySeparatorChar, '/').Trim('/') : null;
    }

    private static string? LinkTarget(string path)
    {
        try
        {
            return new DirectoryInfo(path).LinkTarget;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
