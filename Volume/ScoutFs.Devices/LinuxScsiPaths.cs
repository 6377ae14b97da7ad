using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;

namespace ScoutFs.Devices;

/// <summary>The paths to a disk on Linux: the disk itself, or the current members of its multipath map.</summary>
/// <remarks>The kernel deletes a path device that was away for dev_loss_tmo, and adds a new one when it returns.
/// </remarks>
/// <param name="device">The disk or the multipath device.</param>
/// <param name="folder">Its directory in /sys/dev/block.</param>
/// <param name="root">Root directory, below which multipath.conf is read.</param>
/// <param name="open">Opens a path by the name of its device.</param>
internal sealed class LinuxScsiPaths(string device, string folder, string root, Func<string, IScsiPath> open)
    : IScsiPathSet
{
    private const string MultipathPrefix = "mpath-";

    private readonly SortedDictionary<string, IScsiPath> _paths = new(StringComparer.Ordinal);
    private bool _isDisposed;

    /// <summary>Finds the paths to a disk.</summary>
    /// <param name="device">The disk or the multipath device.</param>
    /// <param name="refusal">Why it is not a whole disk, or empty.</param>
    public static LinuxScsiPaths? Open(string device, out string refusal)
    {
        refusal = $"{device} is not a disk.";
        if (!LinuxNative.TryGetStatus(device, out var status) || !status.IsBlockDevice)
            return null;
        string folder = Path.Combine("/sys/dev/block", status.OwnNumber);
        refusal = FindNames(device, folder, out _) ?? "";
        return refusal.Length == 0 ? new LinuxScsiPaths(device, folder, "/", LinuxScsiPath.Open) : null;
    }

    /// <inheritdoc/>
    public IReadOnlyList<IScsiPath> List()
    {
        var names = CurrentNames();
        Close(name => !names.Contains(name) || _paths[name] is LinuxScsiPath { IsStale: true });
        string[] added = [.. names.Except(_paths.Keys)];
        foreach (string name in added)
            _paths.Add(name, open(name));

        // The kernel may have given a name to another disk between the listing and the open.
        if (added.Length > 0)
        {
            names = CurrentNames();
            Close(name => !names.Contains(name));
        }

        return [.. _paths.Values];
    }

    /// <inheritdoc/>
    public PathHazard? FindHazard()
    {
        try
        {
            return MapIdOf(folder) is { } id && id.StartsWith(MultipathPrefix, StringComparison.Ordinal)
                && MultipathSettings.FindReservationKey(root, id[MultipathPrefix.Length..]) is { } file
                ? new PathHazard(
                    $"{file} sets a reservation key for {device}, so multipathd could register this host again after "
                    + "it was fenced. Remove the key and run \"multipathd reconfigure\".",
                    IsActive: false)
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new PathHazard(
                $"Cannot check whether multipathd has a reservation key for {device}: {e.Message}", IsActive: false);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        Close(static _ => true);
    }

    /// <summary>Names of all paths to a disk.</summary>
    /// <param name="device">Its name, for messages.</param>
    /// <param name="folder">Its directory in /sys/dev/block.</param>
    /// <param name="names">Names of devices.</param>
    /// <returns>Null, or a message that says why it is not one disk.</returns>
    internal static string? FindNames(string device, string folder, out IReadOnlyList<string> names)
    {
        names = [device];
        if (File.Exists(Path.Combine(folder, "partition")))
            return $"{device} is a partition, and reservations are for whole disks.";
        if (MapIdOf(folder) is not { } id)
            return null;
        if (!id.StartsWith(MultipathPrefix, StringComparison.Ordinal))
            return $"{device} is a logical volume, and reservations are for whole disks.";

        // Sysfs writes a slash in a name as an exclamation mark.
        names =
        [
            .. Directory.GetFileSystemEntries(Path.Combine(folder, "slaves"))
                .Select(static entry => "/dev/" + Path.GetFileName(entry).Replace('!', '/'))
                .Order(StringComparer.Ordinal),
        ];
        return names.Count > 0 ? null : $"{device} has no path to its disk.";
    }

    private static string? MapIdOf(string folder) =>
        Path.Combine(folder, "dm", "uuid") is var file && File.Exists(file) ? File.ReadAllText(file).Trim() : null;

    private IReadOnlyList<string> CurrentNames()
    {
        try
        {
            // The name of a deleted disk may already belong to another one.
            return !_isDisposed && Directory.Exists(folder) && FindNames(device, folder, out var names) is null
                ? names
                : [];
        }
        catch (IOException)
        {
            return [];
        }
    }

    private void Close(Func<string, bool> isGone)
    {
        foreach (string name in _paths.Keys.Where(isGone).ToArray())
        {
            _paths[name].Dispose();
            _ = _paths.Remove(name);
        }
    }
}
