using System;
using System.Globalization;
using System.Text;

namespace ScoutFs.Client;

/// <summary>Tags in the name of an extended attribute that control how the volume treats it.</summary>
[Flags]
public enum XattrTags
{
    /// <summary>No tags.</summary>
    None = 0,

    /// <summary>listxattr(2) omits it, so copy tools do not see it.</summary>
    Hidden = 1,

    /// <summary><see cref="ScoutFsVolume.SearchXattrsAsync"/> finds the files that have it.</summary>
    Searchable = 2,
}

/// <summary>Builds names of tagged extended attributes, which only administrators can set.</summary>
public static class XattrName
{
    private const string Prefix = "scoutfs.";
    private const int MaxBytes = 255;

    /// <summary>Name of an attribute with tags: "scoutfs.hide.srch.acme.copied".</summary>
    /// <param name="tags">At least one.</param>
    /// <param name="name">Prefix it with the name of your application: "acme.copied".</param>
    public static string Tagged(XattrTags tags, string name)
    {
        const XattrTags all = XattrTags.Hidden | XattrTags.Searchable;
        if (tags == XattrTags.None || (tags & ~all) != 0)
            throw new ArgumentException("An attribute needs a tag: Hidden, Searchable, or both.", nameof(tags));
        return Checked(TagsOf(tags), name);
    }

    /// <summary>Name of an attribute whose value, a decimal number as text, is added to a total.</summary>
    /// <param name="name">Prefix it with the name of your application.</param>
    /// <param name="total">The total.</param>
    /// <param name="tags">Further tags.</param>
    public static string InTotal(string name, TotalName total, XattrTags tags = XattrTags.None) => Checked(
        TagsOf(tags) + "totl.",
        string.Create(CultureInfo.InvariantCulture, $"{name}.{total.First}.{total.Second}.{total.Third}"));

    /// <summary>Name of an attribute, without a value, that adds its file to the xattr index.</summary>
    /// <param name="name">Prefix it with the name of your application.</param>
    /// <param name="major">Major part of the index key.</param>
    /// <param name="minor">Minor part of the index key.</param>
    /// <param name="tags">Further tags.</param>
    public static string InIndex(string name, byte major, ulong minor, XattrTags tags = XattrTags.None) => Checked(
        TagsOf(tags) + "indx.", string.Create(CultureInfo.InvariantCulture, $"{name}.{major}.{minor}"));

    private static string TagsOf(XattrTags tags) =>
        ((tags & XattrTags.Hidden) != 0 ? "hide." : "") + ((tags & XattrTags.Searchable) != 0 ? "srch." : "");

    private static string Checked(string tags, string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);

        // The volume would parse the first component as another tag and reject the name.
        string full = Prefix + tags + name;
        int dot = name.IndexOf('.', StringComparison.Ordinal);
        if (dot >= 0 && name[..dot] is "hide" or "srch" or "totl" or "indx")
            throw new ArgumentException($"'{name}' begins with a reserved tag.", nameof(name));
        if (Encoding.UTF8.GetByteCount(full) > MaxBytes)
            throw new ArgumentException($"'{full}' is longer than {MaxBytes} bytes.", nameof(name));
        return full;
    }
}
