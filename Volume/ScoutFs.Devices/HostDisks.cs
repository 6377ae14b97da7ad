using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace ScoutFs.Devices;

/// <summary>Lists the disks of this host.</summary>
public static class HostDisks
{
    /// <summary>Finds disks, and whether a volume can use them.</summary>
    /// <param name="name">An id or a path, or null for all.</param>
    /// <exception cref="PlatformNotSupportedException">Neither Linux nor Windows.</exception>
    public static async Task<IReadOnlyList<MachineDisk>> FindAsync(string? name)
    {
        var disks = OperatingSystem.IsWindows() ? WindowsDiskList.Find(new WindowsDisks())
            : OperatingSystem.IsLinux() ? LinuxDiskList.Find("/sys/block", "/dev")
            : throw new PlatformNotSupportedException("Disks can be listed on Linux and Windows only.");
        if (name is not null)
            disks = [.. disks.Where(disk => disk.IsNamed(BlockDevices.FullNameOf(name)))];
        var shown = new List<MachineDisk>();
        foreach (var disk in disks)
            shown.Add(disk.Fault is null ? disk with { Fault = await FindHolderAsync(disk.Path) } : disk);
        return shown;
    }

    /// <summary>Returns the error from an exclusive open of a disk, which is the only way to detect that it is in
    /// use.</summary>
    private static async Task<string?> FindHolderAsync(string path)
    {
        var opened = BlockDevices.Open(path, new DeviceOpenOptions { Exclusive = true });
        if (!opened.IsOpen)
            return opened.Message;
        await opened.Device.DisposeAsync();
        return null;
    }
}
