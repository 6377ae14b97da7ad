using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Lists a volume in the archive's index, so that a lost volume can be found by its mount point.</summary>
internal sealed record VolumeRecord
{
    private const string Folder = "index/";

    /// <summary>The FSID, in hexadecimal.</summary>
    [JsonPropertyName("fsid")]
    public required string Fsid { get; init; }

    /// <summary>Where it was mounted.</summary>
    [JsonPropertyName("mounted_at")]
    public required string MountPoint { get; init; }

    /// <summary>When a mover last started on the volume, in seconds since 1970.</summary>
    [JsonPropertyName("time")]
    public required long Time { get; init; }

    /// <summary>All volumes of an archive.</summary>
    public static async Task<IReadOnlyList<VolumeRecord>> ListAsync(
        IObjectStore store, CancellationToken cancellationToken)
    {
        var volumes = new List<VolumeRecord>();
        await foreach (var found in store.ListAsync(Folder, cancellationToken))
        {
            await using var stream = await store.OpenAsync(found.Key, 0, null, cancellationToken);
            try
            {
                if (await JsonSerializer.DeserializeAsync(
                    stream, CatalogueJson.Default.VolumeRecord, cancellationToken) is { } volume)
                    volumes.Add(volume);
            }
            catch (JsonException exception)
            {
                throw new StoreException($"{found.Key} in {store.Name} is damaged: {exception.Message}");
            }
        }

        return volumes;
    }

    /// <summary>Records that a volume is being rebuilt from the copies of another, which are never deleted
    /// afterward.</summary>
    public static async Task AddHeirAsync(
        IObjectStore store, ulong fsid, ulong heir, CancellationToken cancellationToken)
    {
        await using (var writer = store.Create(KeyOfHeir(fsid, heir), 0))
        {
            await writer.WriteAsync("Its files are in copies of this volume.\n"u8.ToArray(), cancellationToken);
            await writer.CompleteAsync(cancellationToken);
        }

        await store.FlushAsync(cancellationToken);
    }

    /// <summary>Whether a certain volume was rebuilt from the copies of another one.</summary>
    public static async Task<bool> IsHeirAsync(
        IObjectStore store, ulong fsid, ulong heir, CancellationToken cancellationToken) =>
        await store.FindLengthAsync(KeyOfHeir(fsid, heir), cancellationToken) is not null;

    /// <summary>Whether another volume was rebuilt from the copies of this one.</summary>
    public static async Task<bool> HasHeirsAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        await store.ListAsync(ArchiveKeys.Heirs(fsid), cancellationToken).AnyAsync(cancellationToken);

    /// <summary>Writes the record of a volume.</summary>
    public static async Task WriteAsync(
        IObjectStore store, ulong fsid, string mountPoint, long time, CancellationToken cancellationToken)
    {
        string name = fsid.ToString("x16", CultureInfo.InvariantCulture);
        var volume = new VolumeRecord { Fsid = name, MountPoint = mountPoint, Time = time };
        await using var writer = store.Create($"{Folder}{name}.json", 0);
        byte[] bytes = JsonSerializer.SerializeToUtf8Bytes(volume, CatalogueJson.Default.VolumeRecord);
        await writer.WriteAsync(bytes, cancellationToken);
        await writer.CompleteAsync(cancellationToken);
    }

    private static string KeyOfHeir(ulong fsid, ulong heir) => $"{ArchiveKeys.Heirs(fsid)}{heir:x16}";
}
