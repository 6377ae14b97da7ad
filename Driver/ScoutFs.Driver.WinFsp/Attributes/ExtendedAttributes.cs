using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using ScoutFs.Driver.WinFsp.Primitives;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>A Windows extended attribute (EA). An empty value requests its removal.</summary>
internal readonly record struct ExtendedAttribute(byte[] Name, byte[] Value)
{
    /// <summary>FILE_NEED_EA: applications that ignore extended attributes must not open the file.</summary>
    public bool IsNeeded { get; init; }
}

/// <summary>Maps Windows EAs to "user.NAME" xattrs, and parses and builds FILE_FULL_EA_INFORMATION lists.</summary>
/// <remarks>Stateless and thread-safe.</remarks>
internal static class ExtendedAttributes
{
    private const int HeaderBytes = 8;
    private const int SizeOverhead = 5;
    private const byte NeedEa = 0x80;

    private static ReadOnlySpan<byte> Prefix => "user."u8;

    /// <summary>Returns the name of the xattr that stores an EA.</summary>
    public static byte[] XattrNameOf(ReadOnlySpan<byte> name) => [.. Prefix, .. name];

    /// <summary>Returns the EA name for an xattr name.</summary>
    public static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> xattrName) => xattrName[Prefix.Length..];

    /// <summary>Whether an xattr is exposed as an EA. The private xattrs of Samba and this front end are not.</summary>
    public static bool Matches(ReadOnlySpan<byte> xattrName)
    {
        if (!xattrName.StartsWith(Prefix))
            return false;
        var name = NameOf(xattrName);
        return !name.IsEmpty && !StartsWith(name, "DosStream."u8) && !StartsWith(name, "scoutfs."u8)
            && !AreEqual(name, "DOSATTRIB"u8) && !AreEqual(name, "DosEAs"u8) && !AreEqual(name, "SAMBA_PAI"u8);
    }

    /// <summary>Compares two names, ignoring ASCII case.</summary>
    public static bool AreEqual(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        System.Text.Ascii.EqualsIgnoreCase(left, right);

    /// <summary>Bytes that an EA contributes to the EaSize reported to Windows.</summary>
    public static uint SizeOf(ReadOnlySpan<byte> xattrName, int valueBytes) =>
        (uint)(SizeOverhead + NameOf(xattrName).Length + valueBytes);

    /// <summary>Parses a FILE_FULL_EA_INFORMATION list.</summary>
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
            if (!Matches(xattrName) || name.Contains((byte)0))
                return NtStatus.InvalidEaName;

            // If a name is repeated, the last entry wins.
            _ = attributes.RemoveAll(earlier => AreEqual(earlier.Name, xattrName));
            byte[] value = list.Slice(end - valueBytes, valueBytes).ToArray();
            attributes.Add(new ExtendedAttribute(xattrName, value) { IsNeeded = (list[4] & NeedEa) != 0 });
            list = next == 0 ? default : list[(int)next..];
        }

        return NtStatus.Success;
    }

    /// <summary>Appends an EA to a list.</summary>
    /// <param name="list">Output buffer.</param>
    /// <param name="last">Offset of the previous entry; updated to the offset of the new one.</param>
    /// <param name="used">Length of the list, excluding trailing padding.</param>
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
