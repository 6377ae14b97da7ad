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
    public static bool IsId(string text) => IsSerial(text)
        || ((text.StartsWith(Naa, StringComparison.OrdinalIgnoreCase)
            || text.StartsWith(Eui, StringComparison.OrdinalIgnoreCase))
            && text.Length > Naa.Length
            && !text.AsSpan(Naa.Length).ContainsAnyExcept(HexDigits));

    /// <summary>Whether an ID is a serial number, which is not unique world-wide.</summary>
    public static bool IsSerial(string id) => id.StartsWith(Serial, StringComparison.OrdinalIgnoreCase);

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
            uint codeSet = BinaryPrimitives.ReadUInt32LittleEndian(rest);
            uint type = BinaryPrimitives.ReadUInt32LittleEndian(rest[TypeAt..]);
            uint association = BinaryPrimitives.ReadUInt32LittleEndian(rest[AssociationAt..]);
            if (OfEntry(codeSet, type, association, rest.Slice(EntryHeaderBytes, idBytes)) is { } id)
                ids.Add(id);
            if (nextBytes < EntryHeaderBytes || nextBytes > rest.Length)
                break;
            rest = rest[nextBytes..];
        }

        return Sort(ids);
    }

    /// <summary>As <see cref="OfPage"/>, for VPD page 83h as the disk sends it.</summary>
    public static IReadOnlyList<string> OfVpdPage(ReadOnlySpan<byte> page)
    {
        const int HeaderBytes = 4;
        var ids = new List<string>();
        var rest = page[Math.Min(HeaderBytes, page.Length)..];
        while (rest is [var codeSet, var kind, _, var idBytes, .. var tail] && idBytes <= tail.Length)
        {
            if (OfEntry(codeSet & 0xfU, kind & 0xfU, association: kind & 0x30U, tail[..idBytes]) is { } id)
                ids.Add(id);
            rest = tail[idBytes..];
        }

        return Sort(ids);
    }

    /// <summary>Returns the ID for a serial number; null if it is empty.</summary>
    public static string? OfSerial(string serial) => serial.Length > 0 ? Serial + serial : null;

    // A disk may list its IDs in any order.
    private static List<string> Sort(List<string> ids) =>
        [.. ids.Distinct().OrderByDescending(id => id.Length).ThenByDescending(id => id, StringComparer.Ordinal)];

    private static string? OfEntry(uint codeSet, uint type, uint association, ReadOnlySpan<byte> id)
    {
        const uint Binary = 1;
        const uint EuiType = 2;
        const uint NaaType = 3;
        const uint NameType = 8;

        // Port and target IDs are shared with other disks, and an all-zero ID is invalid.
        if (association != 0 || !id.ContainsAnyExcept((byte)0))
            return null;
        if (codeSet == Binary && type is EuiType or NaaType)
            return (type == NaaType ? Naa : Eui) + Convert.ToHexStringLower(id);
        string name = type == NameType ? Encoding.UTF8.GetString(id).TrimEnd('\0').ToLowerInvariant() : "";
        return IsId(name) ? name : null;
    }
}
