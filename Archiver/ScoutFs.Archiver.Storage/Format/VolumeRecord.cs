using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.Json.Serialization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>Lists a volume in the archive's index, so that a lost volume can be found by its mount point.</summary>
internal sealed record VolumeRecord
{
    private const string Folder = "index/";
    private const string Ending = ".json";
    private const string Duplicate = "2";
    private const int NumberDigits = 16;

    // FSIDs are random, so those of unrelated volumes are much further apart.
    private const ulong MaxLives = 1 << 16;

    /// <summary>The FSID, in hexadecimal.</summary>
    [JsonPropertyName("fsid")]
    public required string Fsid { get; init; }

    /// <summary>Where it was mounted.</summary>
    [JsonPropertyName("mounted_at")]
    public required string MountPoint { get; init; }

    /// <summary>When a mover last started on the volume, in seconds since 1970.</summary>
    [JsonPropertyName("time")]
    public required long Time { get; init; }

    /// <summary>The volume's number in the archive.</summary>
    [JsonIgnore]
    public ulong Number => ParseNumber(Fsid);

    /// <summary>Whether a number is one that a volume gets by rollbacks, or one that its clones get.</summary>
    public static bool AreKin(ulong fsid, ulong number) => unchecked(number - fsid) < MaxLives;

    /// <summary>The key of the record of a volume.</summary>
    public static string KeyOf(ulong fsid) => $"{Folder}{fsid:x16}{Ending}";

    /// <summary>All volumes of an archive. One whose record is damaged has no mount point and no time.</summary>
    public static async Task<IReadOnlyList<VolumeRecord>> ListAsync(
        IObjectStore store, CancellationToken cancellationToken)
    {
        var volumes = new List<VolumeRecord>();
        foreach (ulong number in await store.ListVolumesAsync(cancellationToken))
        {
            var found = await store.TryReadJsonAsync(
                KeyOf(number), CatalogueJson.Default.VolumeRecord, cancellationToken);
            volumes.Add(
                new() { Fsid = $"{number:x16}", MountPoint = found?.MountPoint ?? "", Time = found?.Time ?? 0 });
        }

        return volumes;
    }

    /// <summary>Records that a volume is being rebuilt from the copies of another, which are never deleted
    /// afterward.</summary>
    public static async Task AddHeirAsync(
        IObjectStore store, ulong fsid, ulong heir, CancellationToken cancellationToken)
    {
        // Twice, so that the loss of one object does not let a cleaning delete the heir's only copies.
        foreach (string key in new[] { KeyOfHeir(fsid, heir) + Duplicate, KeyOfHeir(fsid, heir) })
            await store.WriteDurablyAsync(key, "Its files are in copies of this volume.\n", cancellationToken);
    }

    /// <summary>Records an heir, unless the store has that record already.</summary>
    public static async Task EnsureHeirAsync(
        IObjectStore store, ulong fsid, ulong heir, CancellationToken cancellationToken)
    {
        if (!await IsHeirAsync(store, fsid, heir, cancellationToken))
            await AddHeirAsync(store, fsid, heir, cancellationToken);
    }

    /// <summary>Whether a certain volume was rebuilt from the copies of another one.</summary>
    public static async Task<bool> IsHeirAsync(
        IObjectStore store, ulong fsid, ulong heir, CancellationToken cancellationToken) =>
        await store.FindLengthAsync(KeyOfHeir(fsid, heir), cancellationToken) is not null;

    /// <summary>The volumes that use the copies of this one.</summary>
    public static async Task<IReadOnlyList<ulong>> ListHeirsAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        await store.ListAsync(ArchiveKeys.Heirs(fsid), cancellationToken)
            .Select(found => ArchiveKeys.HexNameOf(found.Key, ArchiveKeys.Heirs(fsid), NumberDigits)
                ?? ArchiveKeys.HexNameOf(found.Key, ArchiveKeys.Heirs(fsid), NumberDigits, Duplicate))
            .OfType<string>().Select(ParseNumber).Distinct().ToListAsync(cancellationToken);

    /// <summary>Whether another volume was rebuilt from the copies of this one.</summary>
    public static async Task<bool> HasHeirsAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        (await ListHeirsAsync(store, fsid, cancellationToken)).Count > 0;

    /// <summary>Writes the record of a volume.</summary>
    public static async Task WriteAsync(
        IObjectStore store, ulong fsid, string mountPoint, long time, CancellationToken cancellationToken)
    {
        string name = fsid.ToString("x16", CultureInfo.InvariantCulture);
        var volume = new VolumeRecord { Fsid = name, MountPoint = mountPoint, Time = time };
        await store.WriteJsonAsync(KeyOf(fsid), volume, CatalogueJson.Default.VolumeRecord, cancellationToken);
    }

    /// <summary>The object that <see cref="AddHeirAsync"/> writes.</summary>
    public static string KeyOfHeir(ulong fsid, ulong heir) => $"{ArchiveKeys.Heirs(fsid)}{heir:x16}";

    private static ulong ParseNumber(string digits) =>
        ulong.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}
