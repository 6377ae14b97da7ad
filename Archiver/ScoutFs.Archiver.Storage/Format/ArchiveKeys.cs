using System;
using System.Globalization;
using System.Linq;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>Builds the keys of the objects in an archive.</summary>
/// <remarks>
/// docs/reference/archive-layout.md lists them.
/// File data is keyed by FSID, inode number and data_version, which never identify other data. A copy that two movers
/// make, or that is repeated after a crash, is therefore the same object. A volume that was rolled back or cloned
/// gets a different FSID here (<c>Ownership.VolumeEpoch</c>).
/// </remarks>
internal static class ArchiveKeys
{
    private const string Next = "next-";

    private const int FolderShift = 12;

    /// <summary>The key of one version of a file's data.</summary>
    public static string OfContents(ulong fsid, ulong ino, ulong version) =>
        $"{FolderOf(fsid, ino)}{ino:x}.{version:x}";

    /// <summary>The folder of that key.</summary>
    public static string FolderOf(ulong fsid, ulong ino) => $"{ObjectKind.Data.PrefixOf(fsid)}{ino >> FolderShift:x}/";

    /// <summary>The inode number in the key of one file's data; null for a container.</summary>
    public static ulong? InoOf(string key) => ObjectKind.NamesOf(key) is [.., var name]
        && ulong.TryParse(name.Split('.')[0], NumberStyles.AllowHexSpecifier, provider: null, out ulong ino)
        ? ino
        : null;

    /// <summary>A key for data whose usual key is taken by other bytes. No other copy has it.</summary>
    public static string NewAlternative(string key) => $"{key}.alt{UniqueIds.New():n}";

    /// <summary>A copy of a file that changed while it was read. No other copy has that key.</summary>
    public static string NewBusyContents(ulong fsid, ulong ino, ulong version) =>
        $"{OfContents(fsid, ino, version)}.busy{UniqueIds.New():n}";

    /// <summary>Checks whether a key is from <see cref="NewBusyContents"/>.</summary>
    public static bool IsBusyContents(string key) => key.Contains(".busy", StringComparison.Ordinal);

    /// <summary>The key under which records name an object.</summary>
    public static string RecordedKeyOf(string key) => ContainerKey.TryParse(key)?.First
        ?? (ObjectKind.Map.Has(key) ? key[..key.LastIndexOf('.')] : key);

    /// <summary>Whether the loss of an object can cost file data or records.</summary>
    public static bool IsArchivedData(string key) => ObjectKind.Find(key) is { IsArchivedData: true };

    /// <summary>Folder of the catalogue.</summary>
    public static string Catalogue(ulong fsid) => ObjectKind.Part.PrefixOf(fsid);

    /// <summary>Folder of the receipts of its parts: see <c>Catalogue.CatalogueProof</c>.</summary>
    public static string Receipts(ulong fsid) => ObjectKind.Receipt.PrefixOf(fsid);

    /// <summary>The receipt of a catalogue part.</summary>
    public static string ReceiptOf(string part) => ObjectKind.Receipt.KeyFor(part);

    /// <summary>The number of the catalogue's last batch.</summary>
    public static string Head(ulong fsid) => StoreKeys.OfVolume(fsid) + "head";

    /// <summary>The <see cref="ClockLog"/>.</summary>
    public static string Clock(ulong fsid) => StoreKeys.OfVolume(fsid) + "clock";

    /// <summary>Folder of the lists of copies that cleanings have yet to delete.</summary>
    public static string Expired(ulong fsid) => StoreKeys.OfVolume(fsid) + "expired/";

    /// <summary>Folder of the seqs for which the volume has had an <see cref="EpochMarker"/>.</summary>
    public static string Reached(ulong fsid) => StoreKeys.OfVolume(fsid) + "reached/";

    /// <summary>The seq of the newest <see cref="EpochMarker"/>, which is written here before it is on the
    /// volume.</summary>
    public static string Announced(ulong fsid) => StoreKeys.OfVolume(fsid) + "announced";

    /// <summary>The name in <see cref="Reached"/> that announces one marker. Unlike <see cref="Announced"/>, a slower
    /// archiver cannot overwrite it.</summary>
    public static string NextName(ulong seq) => $"{Next}{seq}";

    /// <summary>The seq of such a name; null for any other.</summary>
    public static ulong? NextSeqOf(string name) =>
        name.StartsWith(Next, StringComparison.Ordinal)
        && ulong.TryParse(name.AsSpan(Next.Length), NumberStyles.None, provider: null, out ulong seq) ? seq : null;

    /// <summary>The exclude patterns that all archived files were checked against.</summary>
    public static string Policy(ulong fsid) => StoreKeys.OfVolume(fsid) + "policy";

    /// <summary>The quota rules, one per line.</summary>
    public static string Quota(ulong fsid) => StoreKeys.OfVolume(fsid) + "quota";

    /// <summary>A dummy object that tests whether the store accepts writes or deletions.</summary>
    public static string Probe(ulong fsid) => StoreKeys.OfVolume(fsid) + "probe";

    /// <summary>The name of an object that is directly in a folder and consists of so many hexadecimal digits and an
    /// ending; null for any other, such as a file that a file manager has left.</summary>
    public static string? HexNameOf(string key, string folder, int digits, string ending = "") =>
        key.Length == folder.Length + digits + ending.Length && key.EndsWith(ending, StringComparison.Ordinal)
        && key.Substring(folder.Length, digits) is var name && name.All(char.IsAsciiHexDigitLower)
            ? name
            : null;

    /// <summary>Folder of volumes that were rebuilt from one.</summary>
    public static string Heirs(ulong fsid) => ObjectKind.Heir.PrefixOf(fsid);

    /// <summary>Folder of the leases of restores: see <see cref="RestoreLease"/>.</summary>
    public static string Restores(ulong fsid) => ObjectKind.Restore.PrefixOf(fsid);
}
