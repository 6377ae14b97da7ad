using System;
using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace ScoutFs.Devices;

/// <summary>Unique disk IDs, which survive renumbering by Windows and are the same on every host: <c>naa.600…</c>,
/// <c>eui.…</c>, <c>serial:…</c>.</summary>
/// <remarks>
/// The first two forms come from SCSI VPD page 83h. A disk may have several, and any of them identifies it. The serial
/// number is used only if there are none, because arrays report the same serial number for all their disks.
/// </remarks>
internal static class DiskId
{
    private const string Naa = "naa.";
    private const string Eui = "eui.";
    private const string Serial = "serial:";

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdefABCDEF");

    // The headers of STORAGE_DEVICE_ID_DESCRIPTOR and of each STORAGE_IDENTIFIER in it.
    private const int PageHeaderBytes = 12, CountAt = 8;
    private const int EntryHeaderBytes = 16, TypeAt = 4, IdBytesAt = 8, NextAt = 10, AssociationAt = 12;

    /// <summary>Whether the text has the form of a unique ID rather than a path.</summary>
    /// <remarks>To open a file with such a name, include its directory: <c>.\naa.600</c>.</remarks>
    public static bool IsId(string text) => text.StartsWith(Serial, StringComparison.OrdinalIgnoreCase)
        || ((text.StartsWith(Naa, StringComparison.OrdinalIgnoreCase)
            || text.StartsWith(Eui, StringComparison.OrdinalIgnoreCase))
            && text.Length > Naa.Length
            && !text.AsSpan(Naa.Length).ContainsAnyExcept(HexDigits));

    /// <summary>Whether two IDs are equal.</summary>
    public static bool AreSame(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);

    /// <summary>Extracts the IDs from a StorageDeviceIdProperty response, longest (most specific) first.</summary>
    /// <remarks>If the page is truncated or malformed, the IDs before that point are returned.</remarks>
    public static IReadOnlyList<string> OfPage(ReadOnlySpan<byte> page)
    {
        var ids = new List<string>();
        if (page.Length < PageHeaderBytes)
            return ids;
        uint count = BinaryPrimitives.ReadUInt32LittleEndian(page[CountAt..]);
        var rest = page[PageHeaderBytes..];
        for (uint i = 0; i < count && rest.Length > EntryHeaderBytes; i++)
        {
            int idBytes = BinaryPrimitives.ReadUInt16LittleEndian(rest[IdBytesAt..]);
            int nextBytes = BinaryPrimitives.ReadUInt16LittleEndian(rest[NextAt..]);
            if (idBytes > rest.Length - EntryHeaderBytes)
                break;
            if (OfEntry(rest, rest.Slice(EntryHeaderBytes, idBytes)) is { } id)
                ids.Add(id);
            if (nextBytes < EntryHeaderBytes || nextBytes > rest.Length)
                break;
            rest = rest[nextBytes..];
        }

        // Sort, because a disk may list them in any order.
        return [.. ids.Distinct()
            .OrderByDescending(id => id.Length)
            .ThenByDescending(id => id, StringComparer.Ordinal)];
    }

    /// <summary>Returns the ID for a serial number; null if it is empty.</summary>
    public static string? OfSerial(string serial) => serial.Length > 0 ? Serial + serial : null;

    private static string? OfEntry(ReadOnlySpan<byte> header, ReadOnlySpan<byte> id)
    {
        const uint Binary = 1;
        const uint EuiType = 2;
        const uint NaaType = 3;
        const uint NameType = 8;
        uint codeSet = BinaryPrimitives.ReadUInt32LittleEndian(header);
        uint type = BinaryPrimitives.ReadUInt32LittleEndian(header[TypeAt..]);

        // Port and target IDs are shared with other disks, and an all-zero ID is invalid.
        uint association = BinaryPrimitives.ReadUInt32LittleEndian(header[AssociationAt..]);
        if (association != 0 || !id.ContainsAnyExcept((byte)0))
            return null;
        if (codeSet == Binary && type is EuiType or NaaType)
            return (type == NaaType ? Naa : Eui) + Convert.ToHexStringLower(id);
        string name = type == NameType ? Encoding.UTF8.GetString(id).TrimEnd('\0').ToLowerInvariant() : "";
        return IsId(name) ? name : null;
    }
}
