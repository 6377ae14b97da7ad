using System;
using System.Buffers.Binary;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>
/// Access control lists as the kernel takes them in extended attributes, and as text: entries like in setfacl(1), with
/// numbers for names, in the order user, group, mask, other: <c>u::rwx u:1000:r-x g::r-x m::r-x o::---</c>.
/// </summary>
public static class Acl
{
    /// <summary>Attribute with the permissions of a file.</summary>
    public const string Access = "system.posix_acl_access";

    /// <summary>Attribute with the permissions that new files in a directory get.</summary>
    public const string Default = "system.posix_acl_default";

    private const int Version = 2, EntryBytes = 8;

    private static readonly (string Letter, bool HasId, ushort Tag)[] Tags =
        [("u", false, 1), ("u", true, 2), ("g", false, 4), ("g", true, 8), ("m", false, 16), ("o", false, 32)];

    /// <summary>Value of the attribute for a list given as text.</summary>
    public static byte[] Bytes(string text)
    {
        string[] entries = text.Split(' ');
        byte[] bytes = new byte[4 + EntryBytes * entries.Length];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, Version);
        for (int i = 0; i < entries.Length; i++)
        {
            string[] parts = entries[i].Split(':');
            Span<byte> entry = bytes.AsSpan(4 + EntryBytes * i, EntryBytes);
            ushort tag = Tags.Single(tag => tag.Letter == parts[0] && tag.HasId == parts[1].Length > 0).Tag;
            int rights = parts[2].Index().Sum(right => right.Item == '-' ? 0 : 4 >> right.Index);
            BinaryPrimitives.WriteUInt16LittleEndian(entry, tag);
            BinaryPrimitives.WriteUInt16LittleEndian(entry[2..], (ushort)rights);
            BinaryPrimitives.WriteInt32LittleEndian(
                entry[4..], parts[1].Length > 0 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : -1);
        }

        return bytes;
    }

    /// <summary>Gives a file, or with <see cref="Default"/> a directory, a list.</summary>
    public static Result SetAcl(this Folder folder, string name, string text, string attribute = Access)
        => folder.SetXattr(name, attribute, Bytes(text));

    /// <summary>Text of a list, or null where there is none.</summary>
    public static string? GetAcl(this Folder folder, string name, string attribute = Access)
    {
        if (folder.Xattr(name, attribute) is not { } value)
            return null;
        byte[] bytes = [.. value.Select(one => (byte)one)];
        return string.Join(' ', bytes.Skip(4).Chunk(EntryBytes).Select(entry =>
        {
            (string letter, bool hasId, _) = Tags.Single(tag => tag.Tag == BitConverter.ToUInt16(entry));
            string id = hasId ? BitConverter.ToInt32(entry, 4).ToString(CultureInfo.InvariantCulture) : "";
            string rights = string.Concat("rwx".Select((right, i) => (entry[2] & (4 >> i)) != 0 ? right : '-'));
            return $"{letter}:{id}:{rights}";
        }));
    }
}
