using System;
using System.IO;
using System.Linq;
using ScoutFs.Platform.Linux;
using static ScoutFs.Devices.KernelFiles;

namespace ScoutFs.Devices;

/// <summary>Finds what is using a device, from /proc and /sys.</summary>
/// <remarks>
/// Mainly used for messages after the kernel has reported a device as busy. Write protection is detected only here.
/// </remarks>
internal static class LinuxHolders
{
    private const string Unknown = "another program has opened it exclusively";

    /// <summary>True when the kernel has the block device marked read-only.</summary>
    public static bool IsReadOnly(LinuxNative.FileStatus status) =>
        FirstLine($"/sys/dev/block/{status.OwnNumber}/ro") == "1";

    /// <summary>Whether a block device, or the disk of a partition, may have a volatile write cache.</summary>
    public static bool HasWriteCache(LinuxNative.FileStatus status) =>
        (FirstLine($"/sys/dev/block/{status.OwnNumber}/queue/write_cache")
            ?? FirstLine($"/sys/dev/block/{LinkTarget($"/sys/dev/block/{status.OwnNumber}")}/../queue/write_cache"))
        != "write through";

    /// <summary>Describes the holder for a message: "it is mounted at …", "it is part of …".</summary>
    public static string Of(string path, LinuxNative.FileStatus status)
    {
        if (!status.IsBlockDevice)
            return OfFile(status);
        if (FindKernelHolder(status) is { } holder)
            return holder;
        using var device = LinuxNative.Open(path, LinuxNative.OpenReadOnly | LinuxNative.OpenCloseOnExec);
        return !device.IsInvalid && LinuxDeviceMarks.Has(device, LinuxDeviceMarks.SharedWriter)
            ? "a cluster node on this host has it open"
            : Unknown;
    }

    /// <summary>Whether the scoutfs kernel module has the block device mounted.</summary>
    public static bool IsMountedByModule(LinuxNative.FileStatus status) =>
        FindMount(status.OwnNumber)?.FsType == "scoutfs";

    /// <summary>Describes the filesystem, stacked device or swap area that holds a block device, or null.</summary>
    public static string? FindKernelHolder(LinuxNative.FileStatus status)
    {
        string own = OfNumber(status.OwnNumber, "it") ?? "";
        if (own.Length > 0)
            return own;

        // A disk is held by its partitions too.
        foreach (string folder in Folders($"/sys/dev/block/{status.OwnNumber}"))
        {
            bool isPartition = File.Exists(Path.Combine(folder, "partition"));
            if (!isPartition || FirstLine(Path.Combine(folder, "dev")) is not { } dev)
                continue;
            if (OfNumber(dev, $"its partition {Path.GetFileName(folder)}") is { } holder)
                return holder;
        }

        return null;
    }

    private static MountLine? FindMount(string number) =>
        Lines("/proc/self/mountinfo").Select(MountLine.TryParse).FirstOrDefault(line => line?.Device == number);

    // Describes the process that holds the flock on a file.
    private static string OfFile(LinuxNative.FileStatus status)
    {
        // 1: FLOCK  ADVISORY  WRITE 1234 08:02:131 0 EOF
        string place = $"{status.FsNumberHex}:{status.Ino}";
        foreach (string line in Lines("/proc/locks"))
        {
            string[] fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (fields.Length > 5 && fields[1] == "FLOCK" && fields[5] == place)
            {
                string name = FirstLine($"/proc/{fields[4]}/comm") is { } comm ? $" ({comm})" : "";
                return $"process {fields[4]}{name} has opened it exclusively";
            }
        }

        return Unknown;
    }

    private static string? OfNumber(string number, string subject)
    {
        if (FindMount(number) is { } mounted)
            return $"{subject} is mounted at {mounted.Path}";

        if (Folders($"/sys/dev/block/{number}/holders") is [var holder, ..])
        {
            string mapped = FirstLine(Path.Combine(holder, "dm", "name")) is { } name ? $" ({name})" : "";
            return $"{subject} is part of /dev/{Path.GetFileName(holder)}{mapped}";
        }

        string kernelName = Path.GetFileName(LinkTarget($"/sys/dev/block/{number}") ?? "");
        bool isSwap = kernelName.Length > 0 && Lines("/proc/swaps").Any(
            line => line.StartsWith($"/dev/{kernelName} ", StringComparison.Ordinal)
                || line.StartsWith($"/dev/{kernelName}\t", StringComparison.Ordinal));
        return isSwap ? $"{subject} is used for swapping" : null;
    }
}
