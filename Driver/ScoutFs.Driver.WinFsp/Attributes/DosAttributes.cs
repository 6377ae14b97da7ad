using System;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>The user.DOSATTRIB xattr, in which Samba stores Windows attributes and the creation time.</summary>
/// <param name="Attributes">A subset of <see cref="WindowsAttributes.Stored"/>.</param>
/// <param name="CreationTime">Creation time; 0 if not set.</param>
/// <param name="InodeTime">Samba's time at which the inode number was assigned; 0 if not set.</param>
internal readonly record struct DosAttributes(
    WindowsAttributes Attributes, ulong CreationTime = 0, ulong InodeTime = 0)
{
    private const uint HasAttributes = 0x1;
    private const uint HasCreationTime = 0x10;

    private const int WrittenVersion = 4;
    private const int WrittenBytes = 32;

    /// <summary>Name of the xattr.</summary>
    public static ReadOnlySpan<byte> XattrName => "user.DOSATTRIB"u8;

    /// <summary>Name of the xattr on symlinks and special files, where Linux allows no user xattrs.</summary>
    public static ReadOnlySpan<byte> TrustedXattrName => "trusted.scoutfs.DOSATTRIB"u8;

    /// <summary>Parses the value as written by any version of Samba; false if the format is unknown.</summary>
    public static bool TryRead(ReadOnlySpan<byte> value, out DosAttributes attributes)
    {
        attributes = default;
        int end = value.IndexOf((byte)0);
        var text = end < 0 ? value : value[..end];

        // The oldest format is only a hexadecimal string.
        if (end < 0 || value.Length - end < 4)
            return TryReadText(text, out attributes);
        int at = (end + 2) & ~1;
        if (value.Length < at + 4)
            return false;
        int version = BinaryPrimitives.ReadUInt16LittleEndian(value[at..]);
        var body = value[Math.Min(value.Length, (at + 7) & ~3)..];
        int timeOffset = version switch
        {
            3 => 28,
            4 => 16,
            5 => 8,
            _ => 0,
        };
        if (timeOffset == 0)
            return TryReadText(text, out attributes);
        if (body.Length < timeOffset + sizeof(ulong))
            return false;
        uint valid = BinaryPrimitives.ReadUInt32LittleEndian(body);
        uint stored = BinaryPrimitives.ReadUInt32LittleEndian(body[4..]);
        attributes = new DosAttributes(
            (valid & HasAttributes) != 0 ? (WindowsAttributes)stored & WindowsAttributes.Stored : 0,
            (valid & HasCreationTime) != 0 ? BinaryPrimitives.ReadUInt64LittleEndian(body[timeOffset..]) : 0,
            version == 4 ? BinaryPrimitives.ReadUInt64LittleEndian(body[8..]) : 0);
        return true;
    }

    /// <summary>Serializes the xattr value.</summary>
    /// <param name="isDirectory">Whether to include FILE_ATTRIBUTE_DIRECTORY.</param>
    public byte[] ToValue(bool isDirectory)
    {
        // An empty NUL-terminated string, padding, then the version and the union discriminant, which are equal.
        byte[] value = new byte[WrittenBytes];
        BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(2), WrittenVersion);
        BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(4), WrittenVersion);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(8), HasAttributes | HasCreationTime);
        var stored = Attributes | (isDirectory ? WindowsAttributes.Directory : 0);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(12), (uint)stored);
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(16), InodeTime);
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(24), CreationTime);
        return value;
    }

    private static bool TryReadText(ReadOnlySpan<byte> text, out DosAttributes attributes)
    {
        attributes = default;
        if (!text.StartsWith("0x"u8) || !uint.TryParse(
            Encoding.Latin1.GetString(text[2..]), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture,
            out uint stored))
        {
            return false;
        }

        attributes = new DosAttributes((WindowsAttributes)stored & WindowsAttributes.Stored);
        return true;
    }
}
