using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Devices;

/// <summary>Finds the volumes that Windows has on a disk.</summary>
internal static class DiskVolumes
{
    public const uint GetExtents = 0x560000; // IOCTL_VOLUME_GET_VOLUME_DISK_EXTENTS

    // Room for the 2700 places that a volume may be put together from.
    private const int AnswerBytes = 64 << 10;

    /// <summary>Where the volumes of a disk are mounted, or what they are called when they are nowhere.</summary>
    public static IReadOnlyList<string> Find(IWindowsDisks windows, int diskNumber)
    {
        var names = new List<string>();
        foreach (string volume in windows.FindVolumes())
        {
            // With the backslash at the end it would be the volume's root directory.
            using var opened = windows.TryOpen(volume.TrimEnd('\\'));
            if (opened is null || !IsOn(opened, diskNumber))
                continue;
            var places = windows.FindMountPoints(volume);
            names.AddRange(places.Count > 0 ? places : [volume]);
        }

        return [.. names.Order(StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>VOLUME_DISK_EXTENTS: count, then from 8 on entries of 24 bytes that begin with the disk's number.
    /// </summary>
    private static bool IsOn(IDiskIoctls volume, int diskNumber)
    {
        byte[] answer = new byte[AnswerBytes];
        if (volume.Ask(GetExtents, [], answer, out int answerBytes) != 0)
            return false;
        for (int at = 8; at + 24 <= answerBytes; at += 24)
        {
            if (BinaryPrimitives.ReadInt32LittleEndian(answer.AsSpan(at)) == diskNumber)
                return true;
        }

        return false;
    }
}
