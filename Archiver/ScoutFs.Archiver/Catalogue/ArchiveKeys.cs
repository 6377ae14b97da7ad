using System;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Builds the keys of the objects in an archive.</summary>
/// <remarks>
/// <code>
/// scoutfs-archive.json                                   format version
/// index/FSID.json                                        a volume that has copies here
/// volumes/FSID/contents/INO:4096/INO.VERSION             file data, and a .map if it is stored in pieces
/// volumes/FSID/catalogue/NAME                            inode records: see PartName
/// volumes/FSID/movers/NAME.json                          heartbeat and progress of a mover
/// volumes/FSID/heirs/FSID                                another volume that was rebuilt from these copies
/// volumes/FSID/restores/ID                               a restore that may borrow these copies
/// volumes/FSID/reached/SEQ                               a seq that the volume has committed
/// </code>
/// File data is keyed by FSID, inode number and data_version, which never identify other data. A copy that two movers
/// make, or that is repeated after a crash, is therefore the same object. A volume that was rolled back or cloned
/// gets a different FSID here (<see cref="Moving.VolumeEpoch"/>).
/// </remarks>
internal static class ArchiveKeys
{
    /// <summary>Folder of all volumes.</summary>
    public const string Volumes = "volumes/";

    private const string Contents = "contents";
    private const int FolderShift = 12;

    /// <summary>Folder of a volume.</summary>
    public static string OfVolume(ulong fsid) => string.Create(CultureInfo.InvariantCulture, $"{Volumes}{fsid:x16}/");

    /// <summary>The key of one version of a file's data.</summary>
    public static string OfContents(ulong fsid, ulong ino, ulong version) => string.Create(
        CultureInfo.InvariantCulture,
        $"{FolderOf(fsid, ino)}{ino:x}.{version:x}");

    /// <summary>The folder of that key.</summary>
    public static string FolderOf(ulong fsid, ulong ino) =>
        string.Create(CultureInfo.InvariantCulture, $"{OfVolume(fsid)}{Contents}/{ino >> FolderShift:x}/");

    /// <summary>The inode number in the key of one file's data; null for a container.</summary>
    public static ulong? InoOf(string key) => ulong.TryParse(
        key[(key.LastIndexOf('/') + 1)..].Split('.')[0], NumberStyles.AllowHexSpecifier, provider: null, out ulong ino)
        ? ino
        : null;

    /// <summary>A key for data whose usual key is taken by other bytes. No other copy has it.</summary>
    public static string NewAlternative(string key) => $"{key}.alt{Guid.NewGuid():n}";

    /// <summary>A copy of a file that changed while it was read. No other copy has that key.</summary>
    public static string NewBusyContents(ulong fsid, ulong ino, ulong version) =>
        $"{OfContents(fsid, ino, version)}.busy{Guid.NewGuid():n}";

    /// <summary>Checks whether a key is from <see cref="NewBusyContents"/>.</summary>
    public static bool IsBusyContents(string key) => key.Contains(".busy", StringComparison.Ordinal);

    /// <summary>Folder of the catalogue.</summary>
    public static string Catalogue(ulong fsid) => OfVolume(fsid) + "catalogue/";

    /// <summary>Folder of the receipts of its parts: see <see cref="CatalogueProof"/>.</summary>
    public static string Receipts(ulong fsid) => OfVolume(fsid) + "receipts/";

    /// <summary>The receipt of a catalogue part.</summary>
    public static string ReceiptOf(string part) => part.Replace("/catalogue/", "/receipts/", StringComparison.Ordinal);

    /// <summary>Where a repair keeps a damaged catalogue part.</summary>
    public static string DamagedOf(string part) => part.Replace("/catalogue/", "/damaged/", StringComparison.Ordinal);

    /// <summary>The number of the catalogue's last batch.</summary>
    public static string Head(ulong fsid) => OfVolume(fsid) + "head";

    /// <summary>The <see cref="ClockLog"/>.</summary>
    public static string Clock(ulong fsid) => OfVolume(fsid) + "clock";

    /// <summary>Folder of the lists of copies that cleanings have yet to delete.</summary>
    public static string Expired(ulong fsid) => OfVolume(fsid) + "expired/";

    /// <summary>Folder of the seqs for which the volume has had an <see cref="EpochMarker"/>.</summary>
    public static string Reached(ulong fsid) => OfVolume(fsid) + "reached/";

    /// <summary>The seq of the newest <see cref="EpochMarker"/>, which is written here before it is on the
    /// volume.</summary>
    public static string Announced(ulong fsid) => OfVolume(fsid) + "announced";

    /// <summary>The exclude patterns that all archived files were checked against.</summary>
    public static string Policy(ulong fsid) => OfVolume(fsid) + "policy";

    /// <summary>The quota rules, one per line.</summary>
    public static string Quota(ulong fsid) => OfVolume(fsid) + "quota";

    /// <summary>A dummy object that tests whether the store accepts writes or deletions.</summary>
    public static string Probe(ulong fsid) => OfVolume(fsid) + "probe";

    /// <summary>The name of an object that is directly in a folder and consists of so many hexadecimal digits and an
    /// ending; null for any other, such as a file that a file manager has left.</summary>
    public static string? HexNameOf(string key, string folder, int digits, string ending = "") =>
        key.Length == folder.Length + digits + ending.Length && key.EndsWith(ending, StringComparison.Ordinal)
        && key.Substring(folder.Length, digits) is var name && name.All(char.IsAsciiHexDigitLower)
            ? name
            : null;

    /// <summary>Folder of movers.</summary>
    public static string Movers(ulong fsid) => OfVolume(fsid) + "movers/";

    /// <summary>Folder of volumes that were rebuilt from one.</summary>
    public static string Heirs(ulong fsid) => OfVolume(fsid) + "heirs/";

    /// <summary>Folder of the leases of restores: see <see cref="RestoreLease"/>.</summary>
    public static string Restores(ulong fsid) => OfVolume(fsid) + "restores/";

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
