using System;
using System.IO;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Says that a place is an archive, and which: the object <see cref="Key"/>.</summary>
/// <remarks>Only an administrator makes one. A place without it may be a directory whose disk is not mounted.</remarks>
internal sealed record StoreMark
{
    /// <summary>The object that says so.</summary>
    public const string Key = "scoutfs-archive.json";

    /// <summary>The format of new archives. This program also reads and writes all earlier ones.</summary>
    public const int CurrentFormat = 2;

    /// <summary>Version of the archive's format.</summary>
    [JsonPropertyName("format")]
    public required int Format { get; init; }

    /// <summary>Names this archive, wherever it is moved to.</summary>
    [JsonPropertyName("id")]
    public required string Id { get; init; }

    /// <summary>Small files may be stored in containers.</summary>
    [JsonIgnore]
    public bool AllowsContainers => Format >= 2;

    /// <summary>Reads that of a store.</summary>
    /// <exception cref="StoreException">Missing, when there is no archive; or it is of a later version, which may have
    /// what this one would take for garbage.</exception>
    public static async Task<StoreMark> ReadAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        try
        {
            await using var stream = await store.OpenAsync(Key, 0, null, cancellationToken);
            var mark = await JsonSerializer.DeserializeAsync(
                stream, CatalogueJson.Default.StoreMark, cancellationToken);
            return mark is { Format: >= 1 and <= CurrentFormat }
                ? mark
                : throw new StoreException(
                    $"The archive {store.Name} has format {mark?.Format}, and this program knows 1 to "
                    + $"{CurrentFormat}. Use the program that made it.");
        }
        catch (StoreException exception) when (exception.IsMissing)
        {
            throw new StoreException(
                $"There is no archive in {store.Name}. Is its disk mounted? For a new archive type \"scoutfs-archiver "
                + "init\".",
                isMissing: true,
                exception);
        }
        catch (Exception exception) when (exception is JsonException or IOException)
        {
            throw new StoreException($"{Key} in {store.Name} cannot be read: {exception.Message}", inner: exception);
        }
    }

    /// <summary>Makes a store an archive.</summary>
    /// <returns>False: it was one.</returns>
    public static async Task<bool> MakeAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        try
        {
            _ = await ReadAsync(store, cancellationToken);
            return false;
        }
        catch (StoreException exception) when (exception.IsMissing)
        {
            var mark = new StoreMark { Format = CurrentFormat, Id = Guid.NewGuid().ToString("n") };
            await mark.WriteAsync(store, cancellationToken);
            return true;
        }
    }

    /// <summary>Makes it the mark of a store, durably.</summary>
    public async Task WriteAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        await store.WriteTextAsync(
            Key, JsonSerializer.Serialize(this, CatalogueJson.Default.StoreMark), cancellationToken);
        await store.FlushAsync(cancellationToken);
    }
}
