using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Devices;

/// <summary>Finds the volumes that Windows has on a disk.</summary>
internal static class DiskVolumes
{
    public const uint GetExtents = 0x560000; // IOCTL_VOLUME_GET_VOLUME_DISK_EXTENTS

    // Large enough for a volume of 2700 extents.
    private const int ReplyBytes = 64 << 10;

    /// <summary>Returns the mount points of a disk's volumes, or the GUID path of a volume that has none.</summary>
    public static IReadOnlyList<string> Find(IWindowsDisks windows, int diskNumber)
    {
        var names = new List<string>();
        foreach (string volume in windows.FindVolumes())
        {
            // With a trailing backslash, this would open the volume's root directory.
            using var opened = windows.TryOpen(volume.TrimEnd('\\'));
            if (opened is null || !IsOn(opened, diskNumber))
                continue;
            var places = windows.FindMountPoints(volume);
            names.AddRange(places.Count > 0 ? places : [volume]);
        }

        return [.. names.Order(StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>Parses VOLUME_DISK_EXTENTS: a count, then entries that begin with the disk number.</summary>
    private static bool IsOn(IDiskIoctls volume, int diskNumber)
    {
        const int ExtentsAt = 8, ExtentBytes = 24;
        byte[] answer = new byte[ReplyBytes];
        if (volume.Ask(GetExtents, [], answer, out int replyBytes) != 0)
            return false;
        for (int at = ExtentsAt; at + ExtentBytes <= replyBytes; at += ExtentBytes)
        {
            if (BinaryPrimitives.ReadInt32LittleEndian(answer.AsSpan(at)) == diskNumber)
                return true;
        }

        return false;
    }
}
