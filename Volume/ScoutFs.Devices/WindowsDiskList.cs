using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Devices;

/// <summary>Lists the disks of a Windows host.</summary>
internal static class WindowsDiskList
{
    /// <summary>All disks, by number.</summary>
    public static IReadOnlyList<MachineDisk> Find(IWindowsDisks windows)
    {
        var disks = new WindowsDiskGuard(windows).ReadDisks(Read)
            .DistinctBy(disk => disk.Number)
            .ToList();
        return [.. disks.OrderBy(disk => disk.Number).Select(disk => ToShow(disk, disks, windows))];
    }

    private static DiskProperties Read(IDiskIoctls disk) =>
        DiskProperties.Read(disk) with { IgnoresWriteThrough = WindowsDiskControl.IgnoresWriteThrough(disk) };

    private static MachineDisk ToShow(DiskProperties disk, IReadOnlyList<DiskProperties> all, IWindowsDisks windows)
    {
        int number = disk.Number!.Value;
        string path = WindowsDiskGuard.PathOf(number);
        int[] same = [.. all.Where(other => other == disk || other.Ids.Intersect(disk.Ids).Any())
            .Select(other => other.Number!.Value)
            .Order()];
        return new MachineDisk(path, disk.SizeBytes ?? 0)
        {
            Ids = disk.Ids,
            Number = number,
            Model = disk.Model,
            IsOffline = disk.IsOffline == true,
            IsReadOnly = disk.IsReadOnly == true,
            LacksWriteThrough = disk.IgnoresWriteThrough,
            Fault = same.Length > 1
                ? WindowsDiskGuard.SeveralText(same)
                : DiskRules.FindFault(path, disk, windows)?.Message,
        };
    }
}
