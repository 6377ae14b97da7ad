using System;
using System.Buffers.Binary;
using System.Collections.Generic;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>An extended attribute of Windows; without a value it is to be removed.</summary>
internal readonly record struct ExtendedAttribute(byte[] Name, byte[] Value)
{
    /// <summary>FILE_NEED_EA: applications that ignore extended attributes must not open the file.</summary>
    public bool IsNeeded { get; init; }
}

/// <summary>Extended attributes of Windows, which are xattrs "user.NAME", and lists of them as Windows passes them
/// (FILE_FULL_EA_INFORMATION).</summary>
/// <remarks>Pure, any thread.</remarks>
internal static class ExtendedAttributes
{
    private const int HeaderBytes = 8;
    private const int SizeOverhead = 5;
    private const byte NeedEa = 0x80;

    private static ReadOnlySpan<byte> Prefix => "user."u8;

    /// <summary>Name of the xattr that holds one.</summary>
    public static byte[] XattrNameOf(ReadOnlySpan<byte> name) => [.. Prefix, .. name];

    /// <summary>Its own name.</summary>
    public static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> xattrName) => xattrName[Prefix.Length..];

    /// <summary>Whether an xattr is one: what Samba and this front end keep for themselves is not.</summary>
    public static bool IsOne(ReadOnlySpan<byte> xattrName)
    {
        if (!xattrName.StartsWith(Prefix))
            return false;
        var name = NameOf(xattrName);
        return !name.IsEmpty && !StartsWith(name, "DosStream."u8) && !StartsWith(name, "scoutfs."u8)
            && !AreEqual(name, "DOSATTRIB"u8) && !AreEqual(name, "DosEAs"u8) && !AreEqual(name, "SAMBA_PAI"u8);
    }

    /// <summary>Whether two names are one: case does not count.</summary>
    public static bool AreEqual(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        System.Text.Ascii.EqualsIgnoreCase(left, right);

    /// <summary>Bytes that one adds to the size that Windows shows.</summary>
    public static uint SizeOf(ReadOnlySpan<byte> xattrName, int valueBytes) =>
        (uint)(SizeOverhead + NameOf(xattrName).Length + valueBytes);

    /// <summary>Reads a list.</summary>
    /// <returns>Success, EaListInconsistent, InvalidEaName.</returns>
    public static NtStatus Read(ReadOnlySpan<byte> list, List<ExtendedAttribute> attributes)
    {
        while (!list.IsEmpty)
        {
            if (list.Length < HeaderBytes)
                return NtStatus.EaListInconsistent;
            uint next = BinaryPrimitives.ReadUInt32LittleEndian(list);
            int nameBytes = list[5];
            int valueBytes = BinaryPrimitives.ReadUInt16LittleEndian(list[6..]);
            int end = HeaderBytes + nameBytes + 1 + valueBytes;
            if (end > list.Length || (next != 0 && (next < end || next >= list.Length)))
                return NtStatus.EaListInconsistent;
            var name = list.Slice(HeaderBytes, nameBytes);
            byte[] xattrName = XattrNameOf(name);
            if (!IsOne(xattrName) || name.Contains((byte)0))
                return NtStatus.InvalidEaName;

            // The last one of a name counts.
            _ = attributes.RemoveAll(earlier => AreEqual(earlier.Name, xattrName));
            byte[] value = list.Slice(end - valueBytes, valueBytes).ToArray();
            attributes.Add(new ExtendedAttribute(xattrName, value) { IsNeeded = (list[4] & NeedEa) != 0 });
            list = next == 0 ? default : list[(int)next..];
        }

        return NtStatus.Success;
    }

    /// <summary>Adds one to a list.</summary>
    /// <param name="list">Room for the list.</param>
    /// <param name="last">Where the entry before begins; where this one does afterwards.</param>
    /// <param name="used">Bytes of the list, without what aligns the next entry.</param>
    /// <param name="xattrName">Name of its xattr.</param>
    /// <param name="value">Its value.</param>
    /// <param name="isNeeded">It has FILE_NEED_EA.</param>
    /// <returns>False when it does not fit.</returns>
    public static bool TryAdd(
        Span<byte> list,
        ref int last,
        ref int used,
        ReadOnlySpan<byte> xattrName,
        ReadOnlySpan<byte> value,
        bool isNeeded = false)
    {
        var name = NameOf(xattrName);
        int start = (used + 3) & ~3;
        int length = HeaderBytes + name.Length + 1 + value.Length;
        if (start + length > list.Length || value.Length > ushort.MaxValue)
            return false;
        if (used > 0)
            BinaryPrimitives.WriteInt32LittleEndian(list[last..], start - last);
        var entry = list.Slice(start, length);
        entry[..HeaderBytes].Clear();
        entry[4] = isNeeded ? NeedEa : (byte)0;
        entry[5] = (byte)name.Length;
        BinaryPrimitives.WriteUInt16LittleEndian(entry[6..], (ushort)value.Length);
        name.CopyTo(entry[HeaderBytes..]);
        entry[HeaderBytes + name.Length] = 0;
        value.CopyTo(entry[(HeaderBytes + name.Length + 1)..]);
        last = start;
        used = start + length;
        return true;
    }

    private static bool StartsWith(ReadOnlySpan<byte> name, ReadOnlySpan<byte> start) =>
        name.Length >= start.Length && AreEqual(name[..start.Length], start);
}
