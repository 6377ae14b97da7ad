using System;
using System.Globalization;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>The keys in the cache of a tape store.</summary>
/// <remarks>Objects whose number grows with the files are <i>versioned</i>: a pointer names their current write, which
/// never changes. Writers own the pointers, and the mover owns the places, so neither can undo the other.</remarks>
internal static class TapeKeys
{
    /// <summary>The version of the small objects, which every checkpoint repeats.</summary>
    public const string Unversioned = "-";

    /// <summary>Where the cache has the archive's mark. Its own mark identifies the tape store.</summary>
    public const string Mark = "tape/" + StoreMark.Key;

    /// <summary>Has the store's ID while a lost cache is being recovered.</summary>
    public const string Recovering = "tape/recovering";

    /// <summary>The <see cref="TapeStatus"/>.</summary>
    public const string Status = "tape/status";

    /// <summary>Tells the mover that file data has found no space.</summary>
    public const string Full = "tape/full";

    /// <summary>Folder of the pointers.</summary>
    public const string Pointers = "tape/pointers/";

    /// <summary>Folder of the file data.</summary>
    public const string Data = "tape/data/";

    /// <summary>Folder of the markers of what has yet to be written.</summary>
    public const string Queue = "tape/queue/";

    /// <summary>Folder of the reasons why some of that cannot be written.</summary>
    public const string Stuck = "tape/stuck/";

    /// <summary>Folder of the markers of what has to be read.</summary>
    public const string Requests = "tape/requests/";

    /// <summary>Folder of the <see cref="Cartridge"/> records.</summary>
    public const string Cartridges = "tape/cartridges/";

    /// <summary>Folder of the <see cref="TapePlace"/> records.</summary>
    public const string Places = "tape/places/";

    /// <summary>Folder of the tombstones.</summary>
    public const string Tombstones = "tape/tombstones/";

    /// <summary>Folder of the copies of the bundles' indexes.</summary>
    public const string Indexes = "tape/indexes/";

    /// <summary>Folder of the <see cref="PlaceIndex"/>.</summary>
    public const string Runs = "tape/runs/";

    /// <summary>The health of the drives.</summary>
    public const string Drives = "tape/drives";

    /// <summary>Follows <see cref="PlaceOf"/> in the key of the second file of a place that has changed.</summary>
    public const char CopyEnding = '~';

    /// <summary>What <see cref="DirectoryOf"/> returns for an object of several directories or none.</summary>
    public const string NoDirectory = "000000";

    private const int TimeDigits = 12;
    private const int VersionDigits = 32;

    /// <summary>Whether an object has a pointer.</summary>
    public static bool IsVersioned(string key) => ObjectKind.Find(key)?.Tape == OnTape.Versioned;

    /// <summary>Whether it is file data, which leaves the cache. All other objects stay.</summary>
    public static bool IsEvictable(string key) => ObjectKind.Find(key) is { IsMadeCold: true };

    /// <summary>Whether it is a catalogue part or a <see cref="SortedRun"/>, which go to tape once.</summary>
    public static bool IsPart(string key) =>
        ObjectKind.Find(key)?.Tape == OnTape.Once && ObjectKind.NamesOf(key) is [_];

    /// <summary>A unique version that sorts by time, and ends with a part of its directory's inode number.</summary>
    public static string NewVersion(DateTimeOffset time, ulong directory) =>
        $"{time.ToUnixTimeMilliseconds():x12}{UniqueIds.New():n}"[..(VersionDigits - NoDirectory.Length)]
        + $"{directory & 0xffffff:x6}";

    /// <summary>The end of a version, which all objects from one directory share.</summary>
    public static string DirectoryOf(BundleEntry entry) => entry.Version[^NoDirectory.Length..];

    /// <summary>The version of a catalogue part, whose key determines its contents.</summary>
    public static string VersionOfPart(string key) =>
        $"part{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))}"[..VersionDigits];

    /// <summary>Such a part, without its length and checksum.</summary>
    public static BundleEntry PartOf(string key) => new("", 0, VersionOfPart(key), key);

    /// <summary>Whether a word is the version of a versioned object.</summary>
    public static bool IsVersion(string word) =>
        word is ['0', ..] && word.Length == VersionDigits && word.All(char.IsAsciiHexDigitLower);

    /// <summary>When a versioned object was written.</summary>
    public static DateTimeOffset TimeOf(BundleEntry entry) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Convert.ToInt64(entry.Version[..TimeDigits], 16));

    /// <summary>Its name in a folder. A listing then tells all but its checksum.</summary>
    public static string NameOf(BundleEntry entry) => $"{entry.Version}~{entry.Bytes}~{entry.Key.Replace('/', '~')}";

    /// <summary>Parses a key that ends in such a name; null for a stray file.</summary>
    public static BundleEntry? TryParse(string key) =>
        ObjectKind.NamesOf(key) is [.., var last] && last.Split('~', 3) is [var version, var length, var name]
        && IsVersion(version) && long.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out long bytes)
        && name.Replace('~', '/') is var own && BundleEntry.IsKey(own)
            ? new BundleEntry("", bytes, version, own)
            : null;

    /// <summary>Where the cache has the bytes of an object. Their length is not known when they begin.</summary>
    public static string BytesOf(BundleEntry entry) => IsEvictable(entry.Key) ? Data + NameOf(entry with { Bytes = 0 })
        : IsVersioned(entry.Key) ? Spread("tape/resident/", entry.Version)
        : StoredKeyOf(entry.Key);

    /// <summary>The key in the cache of an object without a pointer.</summary>
    public static string StoredKeyOf(string key) => key == StoreMark.Key ? Mark : key;

    /// <summary>The <see cref="TapePlace"/> of a version.</summary>
    public static string PlaceOf(string version) => Spread(Places, version);

    /// <summary>The evidence that a version was deleted or replaced. A missing pointer is none.</summary>
    public static string TombstoneOf(string version) => Spread(Tombstones, version);

    /// <summary>Folder of the copies of a cartridge's indexes.</summary>
    public static string IndexesOf(TapeLabel label) => $"{Indexes}{label.Id}/";

    // One folder for every 4.7 hours of writes.
    private static string Spread(string folder, string version) =>
        $"{folder}{version[..Math.Min(6, version.Length)]}/{version}";
}
