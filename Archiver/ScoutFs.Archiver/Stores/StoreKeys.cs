using System;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Archiver.Stores;

/// <summary>The few keys that a store treats differently from others.</summary>
internal static class StoreKeys
{
    /// <summary>The store's name and those of the others.</summary>
    public const string Label = "scoutfs-store";

    /// <summary>The space that is kept for cleaning.</summary>
    public const string Reserve = "reserve";

    /// <summary>The prefix of the objects with which "init" tells two stores apart.</summary>
    public const string Probe = "probe-";

    /// <summary>Folder of the retention periods.</summary>
    public const string Retention = "retention/";

    /// <summary>Folder of all volumes.</summary>
    public const string Volumes = "volumes/";

    /// <summary>The folder of a volume that has file data.</summary>
    public const string Contents = "contents";

    /// <summary>Folder of a volume.</summary>
    public static string OfVolume(ulong fsid) => $"{Volumes}{fsid:x16}/";

    /// <summary>Folder of movers.</summary>
    public static string Movers(ulong fsid) => OfVolume(fsid) + "movers/";

    /// <summary>Where a repair keeps a damaged object. A versioned store then keeps its earlier versions.</summary>
    public static string? DamagedOf(string key) =>
        key.Split('/') is [var top, var volume, _, var name] && name.EndsWith(".gz", StringComparison.Ordinal)
            ? $"{top}/{volume}/damaged/{name}"
            : null;

    /// <summary>The FSID of the volume that a key belongs to, or null.</summary>
    public static ulong? FsidOf(string key)
    {
        string[] words = key.Split('/');
        return words.Length > 2 && words[0] + "/" == Volumes
            && ulong.TryParse(words[1], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong fsid)
                ? fsid
                : null;
    }

    /// <summary>Checks that a key names file data. Keys from xattrs are untrusted and must not name other
    /// paths.</summary>
    public static bool IsOfContents(string key) =>
        FsidOf(key) is not null
        && key.Split('/') is [_, _, Contents, _, _] words
        && words.All(word => word.Length > 0 && word[0] != '.' && word.All(
            letter => char.IsAsciiLetterOrDigit(letter) || letter == '.'));
}
