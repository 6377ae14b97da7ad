using System;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace ScoutFs.Driver.Fuse.Operations;

/// <summary>Sets and clears FILE_ATTRIBUTE_OFFLINE in values of user.DOSATTRIB, where Samba reads it.</summary>
internal static class SambaOfflineBit
{
    private const uint Offline = 0x1000;

    /// <summary>Name of the xattr.</summary>
    public static ReadOnlySpan<byte> XattrName => "user.DOSATTRIB"u8;

    /// <summary>The value for an offline file that has none. The oldest format has no creation time, so Samba derives
    /// that as it does without the xattr.</summary>
    public static byte[] Alone { get; } = "0x1000\0"u8.ToArray();

    /// <summary>Returns a copy with the bit set or cleared; null if it needs no change or its format is unknown.
    /// </summary>
    public static byte[]? Change(ReadOnlySpan<byte> value, bool isOffline)
    {
        int end = value.IndexOf((byte)0);
        if (end < 0 || value.Length - end < 4)
            return ChangeText(end < 0 ? value : value[..end], isOffline);

        // The text is followed by the version, twice, and by a structure. From version 2 on, that begins with flags.
        int at = (end + 2) & ~1;
        int version = BinaryPrimitives.ReadUInt16LittleEndian(value[at..]);
        at = ((at + 7) & ~3) + (version == 1 ? 0 : sizeof(uint));
        if (version is < 1 or > 5 || value.Length < at + sizeof(uint))
            return null;
        uint attributes = BinaryPrimitives.ReadUInt32LittleEndian(value[at..]);
        if ((attributes & Offline) != 0 == isOffline)
            return null;
        byte[] changed = value.ToArray();
        BinaryPrimitives.WriteUInt32LittleEndian(changed.AsSpan(at), attributes ^ Offline);
        return changed;
    }

    private static byte[]? ChangeText(ReadOnlySpan<byte> text, bool isOffline) =>
        text.StartsWith("0x"u8)
        && uint.TryParse(text[2..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint attributes)
        && (attributes & Offline) != 0 != isOffline
            ? Encoding.ASCII.GetBytes(FormattableString.Invariant($"0x{attributes ^ Offline:x}\0"))
            : null;
}
