using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Text;

namespace ScoutFs.Devices;

/// <summary>The properties that Windows reports for a disk.</summary>
/// <remarks>Wine and disk image drivers support few or none of the queries. Unknown properties are null.</remarks>
internal sealed record DiskProperties
{
    public const uint GetNumber = 0x2d1080; // IOCTL_STORAGE_GET_DEVICE_NUMBER
    public const uint QueryProperty = 0x2d1400; // IOCTL_STORAGE_QUERY_PROPERTY
    public const uint GetAttributes = 0x700f0; // IOCTL_DISK_GET_DISK_ATTRIBUTES
    public const uint GetGeometry = 0x700a0; // IOCTL_DISK_GET_DRIVE_GEOMETRY_EX
    public const uint GetLayout = 0x70050; // IOCTL_DISK_GET_DRIVE_LAYOUT_EX

    /// <summary>StorageDeviceProperty: names and serial number.</summary>
    public const byte Description = 0;

    /// <summary>StorageDeviceIdProperty: page 83.</summary>
    public const byte IdPage = 2;

    // Large enough for the partition layout of any disk.
    private const int ReplyBytes = 64 << 10;

    // STORAGE_DEVICE_NUMBER.
    private const int NumberBytes = 12, NumberAt = 4, PartitionAt = 8;

    // GET_DISK_ATTRIBUTES.
    private const int AttributesBytes = 16, AttributesAt = 8, Offline = 1, ReadOnly = 2;

    /// <summary>The N in <c>\\.\PhysicalDriveN</c>; null for a volume or file, or if unknown.</summary>
    public int? Number { get; init; }

    /// <summary>Its unique IDs, preferred first; empty if it has none.</summary>
    public IReadOnlyList<string> Ids { get; init; } = [];

    /// <summary>Manufacturer and product; may be empty.</summary>
    public string Model { get; init; } = "";

    /// <summary>Its size, or null.</summary>
    public long? SizeBytes { get; init; }

    /// <summary>Size of its logical sectors, or null.</summary>
    public int? SectorBytes { get; init; }

    /// <summary>The disk is offline, so Windows itself does not write to it.</summary>
    public bool? IsOffline { get; init; }

    /// <summary>The disk has the read-only attribute.</summary>
    public bool? IsReadOnly { get; init; }

    /// <inheritdoc cref="WindowsDiskControl.IgnoresWriteThrough"/>
    public bool IgnoresWriteThrough { get; init; }

    /// <summary>How many partitions it has.</summary>
    public int? PartitionCount { get; init; }

    /// <summary>The Win32 error if the attribute or layout query is supported but failed; otherwise 0.</summary>
    public int Failure { get; init; }

    /// <summary>Reads a disk's number, IDs and model. Windows has these cached, so this cannot hang on an unresponsive
    /// disk.</summary>
    public static DiskProperties ReadIdentity(IDiskIoctls disk)
    {
        // STORAGE_DEVICE_DESCRIPTOR.
        const int VendorAt = 12, ProductAt = 16, SerialAt = 24;
        byte[] buffer = new byte[ReplyBytes];
        int? number = NumberOf(Ask(disk, GetNumber, [], buffer, out _));
        if (number is null)
            return new DiskProperties();
        var description = Ask(disk, QueryProperty, PropertyQuery(Description), buffer, out _);
        string model = $"{TextAt(description, VendorAt)} {TextAt(description, ProductAt)}".Trim();
        string? serial = DiskId.OfSerial(TextAt(description, SerialAt));
        var ids = DiskId.OfPage(Ask(disk, QueryProperty, PropertyQuery(IdPage), buffer, out _));
        return new DiskProperties
        {
            Number = number,
            Ids = ids.Count > 0 || serial is null ? ids : [serial],
            Model = model,
        };
    }

    /// <summary>Reads all properties of a disk.</summary>
    public static DiskProperties Read(IDiskIoctls disk)
    {
        var props = ReadIdentity(disk);
        if (props.Number is null)
            return props;
        byte[] buffer = new byte[ReplyBytes];

        // DISK_GEOMETRY_EX.
        const int SectorBytesAt = 20, SizeAt = 24;
        var geometry = Ask(disk, GetGeometry, [], buffer, out _);
        if (geometry.Length >= SizeAt + sizeof(long))
        {
            props = props with
            {
                SectorBytes = BinaryPrimitives.ReadInt32LittleEndian(geometry[SectorBytesAt..]),
                SizeBytes = BinaryPrimitives.ReadInt64LittleEndian(geometry[SizeAt..]),
            };
        }

        var attributes = Ask(disk, GetAttributes, [], buffer, out int attributesFailure);
        if (attributes.Length >= AttributesBytes)
        {
            byte flags = attributes[AttributesAt];
            props = props with { IsOffline = (flags & Offline) != 0, IsReadOnly = (flags & ReadOnly) != 0 };
        }

        int? partitions = CountPartitions(Ask(disk, GetLayout, [], buffer, out int layoutFailure));
        return props with
        {
            PartitionCount = partitions,
            Failure = attributesFailure != 0 ? attributesFailure : layoutFailure,
        };
    }

    /// <summary>Reads only <see cref="Number"/>.</summary>
    public static int? ReadNumber(IDiskIoctls disk) => NumberOf(Ask(disk, GetNumber, [], new byte[NumberBytes], out _));

    /// <summary>Reads only <see cref="IsOffline"/>.</summary>
    public static bool? ReadIsOffline(IDiskIoctls disk) =>
        Ask(disk, GetAttributes, [], new byte[AttributesBytes], out _) is { Length: AttributesBytes } attributes
            ? (attributes[AttributesAt] & Offline) != 0
            : null;

    /// <summary>True for the Win32 errors with which a driver rejects a request that it does not know.</summary>
    public static bool IsUnsupported(int error)
    {
        const int InvalidFunction = 1;
        const int NotSupported = 50;
        const int InvalidParameter = 87;
        return error is InvalidFunction or NotSupported or InvalidParameter;
    }

    /// <summary>STORAGE_PROPERTY_QUERY: the property, standard query, one more byte, padding.</summary>
    public static byte[] PropertyQuery(byte property) => [property, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    private static ReadOnlySpan<byte> Ask(
        IDiskIoctls disk, uint code, ReadOnlySpan<byte> request, byte[] buffer, out int failure)
    {
        failure = disk.Ask(code, request, buffer, out int replyBytes);
        if (failure == 0)
            return buffer.AsSpan(0, replyBytes);
        if (IsUnsupported(failure))
            failure = 0;
        return [];
    }

    /// <summary>Parses STORAGE_DEVICE_NUMBER: type, number, partition. A whole disk has partition 0, or -1 if it cannot
    /// be partitioned.</summary>
    private static int? NumberOf(ReadOnlySpan<byte> answer)
    {
        const int DiskType = 7;
        return answer.Length >= NumberBytes && BinaryPrimitives.ReadInt32LittleEndian(answer) == DiskType
            && BinaryPrimitives.ReadInt32LittleEndian(answer[PartitionAt..]) is 0 or -1
            ? BinaryPrimitives.ReadInt32LittleEndian(answer[NumberAt..])
            : null;
    }

    /// <summary>Reads a string of STORAGE_DEVICE_DESCRIPTOR, given the position of its offset field.</summary>
    private static string TextAt(ReadOnlySpan<byte> description, int field)
    {
        if (description.Length < field + 4)
            return "";
        uint at = BinaryPrimitives.ReadUInt32LittleEndian(description[field..]);
        if (at == 0 || at >= description.Length)
            return "";
        var text = description[(int)at..];
        int end = text.IndexOf((byte)0);
        return Encoding.Latin1.GetString(end < 0 ? text : text[..end]).Trim();
    }

    /// <summary>Parses DRIVE_LAYOUT_INFORMATION_EX: partition style, count, then 144-byte entries from offset
    /// 48.</summary>
    private static int? CountPartitions(ReadOnlySpan<byte> layout)
    {
        const int Mbr = 0;
        const int Gpt = 1;
        const int CountAt = 4;
        const int EntriesAt = 48;
        const int EntryBytes = 144;
        const int MbrTypeAt = 32;
        if (layout.Length < CountAt + sizeof(int))
            return null;
        int kind = BinaryPrimitives.ReadInt32LittleEndian(layout);
        int count = BinaryPrimitives.ReadInt32LittleEndian(layout[CountAt..]);
        if (kind != Mbr)
            return kind == Gpt ? count : 0;

        // An MBR always has four entries or more; those without a type are free.
        int used = 0;
        for (int at = EntriesAt; at + EntryBytes <= layout.Length && count > 0; at += EntryBytes, count--)
            used += layout[at + MbrTypeAt] != 0 ? 1 : 0;
        return used;
    }
}
