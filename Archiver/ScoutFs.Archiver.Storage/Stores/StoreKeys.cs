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

    /// <summary>Folder of a volume.</summary>
    public static string OfVolume(ulong fsid) => $"{Volumes}{fsid:x16}/";

    /// <summary>Folder of movers.</summary>
    public static string Movers(ulong fsid) => OfVolume(fsid) + "movers/";

    /// <summary>Where a repair keeps a damaged object. A versioned store then keeps its earlier versions.</summary>
    public static string? DamagedOf(string key) =>
        ObjectKind.Part.Has(key) || ObjectKind.Index.Has(key) || ObjectKind.Receipt.Has(key)
            ? ObjectKind.Damaged.KeyFor(key)
            : null;

    /// <summary>The FSID of the volume that a key belongs to, or null.</summary>
    public static ulong? FsidOf(string key) => VolumeLengthOf(key) is > 0 and int length && ulong.TryParse(
        key.AsSpan()[Volumes.Length..(length - 1)], NumberStyles.AllowHexSpecifier, provider: null, out ulong fsid)
        ? fsid
        : null;

    /// <summary>The length of the volume's folder at the start of a key; 0 if there is none.</summary>
    public static int VolumeLengthOf(string key) =>
        key.StartsWith(Volumes, StringComparison.Ordinal) ? key.IndexOf('/', Volumes.Length) + 1 : 0;

    /// <summary>Checks that a key names file data. Keys from xattrs are untrusted and must not name other
    /// paths.</summary>
    public static bool IsOfContents(string key) =>
        FsidOf(key) is not null
        && (ObjectKind.Data.Has(key) || ObjectKind.Map.Has(key)) && ObjectKind.NamesOf(key) is [_, _] words
        && words.All(word => word.Length > 0 && word[0] != '.' && word.All(
            letter => char.IsAsciiLetterOrDigit(letter) || letter == '.'));
}
