using System;
using System.Buffers.Binary;

namespace ScoutFs.Devices;

/// <summary>Control requests to a Windows disk that is in use.</summary>
internal static class WindowsDiskControl
{
    private const uint ManageDataSet = 0x2d9404; // IOCTL_STORAGE_MANAGE_DATA_SET_ATTRIBUTES
    private const uint GetCacheSettings = 0x740d4; // IOCTL_DISK_GET_CACHE_INFORMATION
    private const byte WriteCacheProperty = 4; // StorageDeviceWriteCacheProperty

    /// <summary>Tells a disk that a range is unused (TRIM, UNMAP).</summary>
    /// <returns>0, or the Win32 error.</returns>
    public static int Trim(IDiskIoctls disk, long offsetBytes, long byteCount)
    {
        const int HeaderBytes = 28;
        const int ActionAt = 4, FlagsAt = 8, RangesOffsetAt = 20, RangesLengthAt = 24;
        const int RangeAt = 32;
        const int RangeBytes = 16, LengthAt = 8;
        const int TrimAction = 1;
        const uint NotAllocatedByFileSystem = 0x80000000;

        // DEVICE_MANAGE_DATA_SET_ATTRIBUTES without a parameter block, then one aligned DEVICE_DATA_SET_RANGE.
        Span<byte> request = stackalloc byte[RangeAt + RangeBytes];
        request.Clear();
        BinaryPrimitives.WriteInt32LittleEndian(request, HeaderBytes);
        BinaryPrimitives.WriteInt32LittleEndian(request[ActionAt..], TrimAction);
        BinaryPrimitives.WriteUInt32LittleEndian(request[FlagsAt..], NotAllocatedByFileSystem);
        BinaryPrimitives.WriteInt32LittleEndian(request[RangesOffsetAt..], RangeAt);
        BinaryPrimitives.WriteInt32LittleEndian(request[RangesLengthAt..], RangeBytes);
        BinaryPrimitives.WriteInt64LittleEndian(request[RangeAt..], offsetBytes);
        BinaryPrimitives.WriteInt64LittleEndian(request[(RangeAt + LengthAt)..], byteCount);
        return disk.Ask(ManageDataSet, request, [], out _);
    }

    /// <summary>Makes Windows read the disk's cache settings again.</summary>
    /// <remarks>Windows sends FUA and flushes only to a disk that reported a write cache. A reserved disk may have
    /// refused that query while this host was not registered.</remarks>
    public static void RefreshWriteCache(IDiskIoctls disk) =>
        _ = disk.Ask(GetCacheSettings, [], stackalloc byte[64], out _);

    /// <summary>Whether a disk reports a volatile write cache, and no support for writing through it.</summary>
    public static bool IgnoresWriteThrough(IDiskIoctls disk)
    {
        // STORAGE_WRITE_CACHE_PROPERTY: WriteCacheEnabled, WriteThroughSupported and NVCacheEnabled.
        const int EnabledAt = 12, WriteThroughAt = 20, NonVolatileAt = 26;
        const byte Enabled = 2, Supported = 2;
        Span<byte> answer = stackalloc byte[28];
        int error = disk.Ask(
            DiskProperties.QueryProperty, DiskProperties.PropertyQuery(WriteCacheProperty), answer,
            out int replyBytes);
        return error == 0 && replyBytes > NonVolatileAt && answer[EnabledAt] == Enabled
            && answer[WriteThroughAt] != Supported && answer[NonVolatileAt] == 0;
    }

    /// <summary>Returns a warning if Windows is set to drop the flushes of a disk, or null.</summary>
    public static string? FindDroppedFlushes(string name, IDiskIoctls disk)
    {
        // STORAGE_WRITE_CACHE_PROPERTY.UserDefinedPowerProtection
        const int PowerProtectionAt = 25;
        Span<byte> answer = stackalloc byte[28];
        int error = disk.Ask(
            DiskProperties.QueryProperty, DiskProperties.PropertyQuery(WriteCacheProperty), answer,
            out int replyBytes);
        return error != 0 || replyBytes <= PowerProtectionAt || answer[PowerProtectionAt] == 0
            ? null
            : $"Windows does not flush the write cache of {name}, so a power loss can corrupt the volume unless that "
                + "cache is battery-backed. In Device Manager, clear \"Turn off Windows write-cache buffer flushing\" "
                + "in the disk's policies.";
    }

    /// <summary>Returns a warning if a disk that is in use is online, or null.</summary>
    public static string? FindOnline(string name, IDiskIoctls disk) =>
        DiskProperties.ReadIsOffline(disk) == false && DiskProperties.ReadNumber(disk) is { } number
            ? $"{name} was brought online while it is in use. {DiskRules.OnlineRisk} Take it offline: "
                + $"\"{DiskRules.OfflineCommand(number)}\"."
            : null;
}
