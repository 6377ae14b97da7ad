using System;
using System.Buffers.Binary;
using System.IO;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Devices;

/// <summary>Derives a <see cref="DiskFingerprint"/> on Windows.</summary>
internal static class WindowsFingerprints
{
    /// <summary>For an image file; null if its filesystem has no permanent file IDs.</summary>
    /// <remarks>A file ID is not reused, and applications can set the creation time, so that time is left out. A
    /// snapshot of a volume has the same serial number and file IDs, but is mounted under another GUID.</remarks>
    [SupportedOSPlatform("windows")]
    public static DiskFingerprint? OfImage(SafeFileHandle handle, string path, string host)
    {
        string? volume = Path.GetPathRoot(WindowsNative.ReadGuidPath(handle) ?? path)?.ToUpperInvariant();
        return WindowsNative.ReadFileId(handle) is { } id ? new($"{host}\nfile\n{volume}", id) : null;
    }

    /// <summary>For a disk, or a volume of one extent; null for any other device.</summary>
    public static DiskFingerprint? OfDevice(IDiskIoctls device, IWindowsDisks windows, string host)
    {
        if (OfDisk(device, host) is { } whole)
            return whole;

        // VOLUME_DISK_EXTENTS with one DISK_EXTENT.
        const int NumberAt = 8, OffsetAt = 16;
        Span<byte> extents = stackalloc byte[32];
        if (device.Ask(DiskVolumes.GetExtents, [], extents, out int replyBytes) != 0 || replyBytes < extents.Length)
            return null;
        int number = BinaryPrimitives.ReadInt32LittleEndian(extents[NumberAt..]);
        long offsetBytes = BinaryPrimitives.ReadInt64LittleEndian(extents[OffsetAt..]);
        using var disk = windows.TryOpen(WindowsDiskGuard.PathOf(number));
        return disk is null ? null : OfDisk(disk, host)?.At(offsetBytes);
    }

    private static DiskFingerprint? OfDisk(IDiskIoctls disk, string host) => DiskProperties.ReadIdentity(disk) switch
    {
        { Number: null } => null,
        { Ids: [var id, ..] } when !DiskId.IsSerial(id) => DiskFingerprint.OfDesignator(id),
        var local => DiskFingerprint.OfUnstable(host, $"{local.Number} {local.Model} {string.Concat(local.Ids)}"),
    };
}
