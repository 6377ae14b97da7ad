using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;

namespace ScoutFs.Devices;

/// <summary>Lists disks from sysfs and the udev links in /dev.</summary>
internal static class LinuxDiskList
{
    private const int SysfsSectorBytes = 512; // independent of the disk's sector size

    // A disk has many links. These identify it on every host; the others describe how it is connected.
    private static readonly string[] BestLinks =
        ["wwn-", "nvme-eui.", "nvme-uuid.", "dm-uuid-", "scsi-3", "scsi-", "nvme-"];

    /// <summary>All disks that have a size, by name.</summary>
    /// <param name="blockFolder">/sys/block.</param>
    /// <param name="deviceFolder">/dev.</param>
    public static IReadOnlyList<MachineDisk> Find(string blockFolder, string deviceFolder)
    {
        var links = FindLinks(Path.Combine(deviceFolder, "disk", "by-id"));
        var disks = new List<MachineDisk>();
        foreach (string folder in KernelFiles.Folders(blockFolder))
        {
            string name = Path.GetFileName(folder);
            bool hasSize = long.TryParse(
                Read(folder, "size"), NumberStyles.None, CultureInfo.InvariantCulture, out long sectors);
            if (!hasSize || sectors == 0)
                continue;

            string? map = FindMultipathMap(folder, deviceFolder);

            // The kernel writes ! for the / in names of devices.
            disks.Add(new MachineDisk(Path.Combine(deviceFolder, name.Replace('!', '/')), sectors * SysfsSectorBytes)
            {
                Ids = [.. links[name]],
                Model = ModelOf(folder),
                IsReadOnly = Read(folder, "ro") == "1",
                LacksWriteThrough =
                    Read(folder, "queue/write_cache") == "write back" && Read(folder, "queue/fua") == "0",
                MultipathMap = map,
                Fault = map is not null ? $"It is one path of a multipath map. Use {map} instead."
                    : Read(folder, "ro") == "1" ? "It is write protected. Remove the protection."
                    : null,
            });
        }

        return [.. disks.OrderBy(disk => disk.Path.Length).ThenBy(disk => disk.Path, StringComparer.Ordinal)];
    }

    /// <summary>Returns the best name of the multipath map that a disk is a path of, or null.</summary>
    /// <param name="folder">The disk's directory in sysfs.</param>
    /// <param name="deviceFolder">/dev.</param>
    public static string? FindMultipathMap(string folder, string deviceFolder) =>
        KernelFiles.Folders(Path.Combine(folder, "holders")).FirstOrDefault(IsMultipathMap) is { } map
            ? FindLinks(Path.Combine(deviceFolder, "disk", "by-id"))[Path.GetFileName(map)]
                .FirstOrDefault(Path.Combine(deviceFolder, "mapper", Read(map, "dm/name")))
            : null;

    private static bool IsMultipathMap(string folder) =>
        Read(folder, "dm/uuid").StartsWith("mpath-", StringComparison.Ordinal);

    private static string ModelOf(string folder)
    {
        if (IsMultipathMap(folder))
        {
            return KernelFiles.Folders(Path.Combine(folder, "slaves")).Select(ModelOf)
                .FirstOrDefault(static model => model.Length > 0, "");
        }

        // Virtual disks report a numeric vendor ID, which is not useful to show.
        string vendor = Read(folder, "device/vendor");
        string model = Read(folder, "device/model");
        return vendor.StartsWith("0x", StringComparison.Ordinal) ? model : $"{vendor} {model}".Trim();
    }

    /// <summary>Returns the links to each device, preferred first, keyed by kernel name.</summary>
    private static ILookup<string, string> FindLinks(string folder) =>
        KernelFiles.Entries(folder)
            .OrderBy(RankOf)
            .ThenBy(link => link, StringComparer.Ordinal)
            .ToLookup(link => Path.GetFileName(KernelFiles.LinkTarget(link)) ?? "");

    private static int RankOf(string link)
    {
        int rank = Array.FindIndex(
            BestLinks, start => Path.GetFileName(link).StartsWith(start, StringComparison.Ordinal));
        return rank < 0 ? BestLinks.Length : rank;
    }

    private static string Read(string folder, string file) => KernelFiles.FirstLine(Path.Combine(folder, file)) ?? "";
}
