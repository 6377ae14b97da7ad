using System;
using System.Collections.Generic;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>The xattr that lists the extended attributes with FILE_NEED_EA: their xattr names, each followed by a NUL.
/// </summary>
/// <remarks>The values of the attributes stay as Linux and Samba expect them. Pure, thread-safe.</remarks>
internal static class NeededEas
{
    /// <summary>Name of the xattr.</summary>
    public static ReadOnlySpan<byte> XattrName => "user.scoutfs.need_ea"u8;

    /// <summary>Whether the list has a name.</summary>
    public static bool Contains(ReadOnlySpan<byte> list, ReadOnlySpan<byte> name)
    {
        foreach (var range in list.Split((byte)0))
        {
            if (ExtendedAttributes.AreEqual(list[range], name))
                return true;
        }

        return false;
    }

    /// <summary>Whether the list names an xattr that exists. Linux applications remove xattrs without updating it.
    /// </summary>
    public static bool ContainsAny(byte[] list, List<ListedXattr> xattrs) =>
        xattrs.Exists(xattr => Contains(list, xattr.Name));

    /// <summary>The list after some attributes are set or removed; null when it is empty.</summary>
    public static byte[]? Update(ReadOnlySpan<byte> list, List<ExtendedAttribute> changes)
    {
        byte[]? next = null;
        foreach (var range in list.Split((byte)0))
        {
            bool isKept = !list[range].IsEmpty;
            foreach (var change in changes)
                isKept &= !ExtendedAttributes.AreEqual(list[range], change.Name);
            if (isKept)
                next = [.. next ?? [], .. list[range], 0];
        }

        foreach (var change in changes)
        {
            if (change.IsNeeded && change.Value.Length > 0)
                next = [.. next ?? [], .. change.Name, 0];
        }

        return next;
    }
}
