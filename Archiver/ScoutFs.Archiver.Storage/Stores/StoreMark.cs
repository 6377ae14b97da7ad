using System;
using System.IO;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>The object <see cref="Key"/>, which marks a store as an archive and identifies that archive.</summary>
/// <remarks>Only an administrator creates it: a directory without it may be an empty mount point.</remarks>
internal sealed record StoreMark
{
    /// <summary>The key of the mark.</summary>
    public const string Key = "scoutfs-archive.json";

    /// <summary>Follows each advice to run <c>init</c> on an empty store, which would begin another archive.</summary>
    public const string LostCacheAdvice =
        "If it is the lost cache of a tape store, run \"scoutfs-archiver tape recover\" instead.";

    /// <summary>Where an encrypted store has the archive's mark. Its own mark identifies only the store.</summary>
    public const string EncryptedKey = Key + ".age";

    /// <summary>The format in that plain mark. No program without the key can take the objects for damaged.</summary>
    public const int EncryptedFormat = 1000;

    /// <summary>The format in the mark of a tape store's cache, which would look like a store without data.</summary>
    public const int TapeFormat = 1001;

    /// <summary>The format in the mark of a tape cache whose records may be in sorted runs.</summary>
    public const int PackedTapeFormat = 1002;

    /// <summary>The format of new archives. This program also reads and writes all earlier ones.</summary>
    public const int CurrentFormat = 5;

    /// <summary>The first format with a <c>Catalogue.CatalogueProof</c>.</summary>
    public const int ProofFormat = 3;

    /// <summary>The first format with an indexed catalogue.</summary>
    public const int IndexFormat = 4;

    /// <summary>The first format in which containers are merged.</summary>
    public const int MergeFormat = 5;

    /// <summary>The format from the first rule about stores or retention on, and the latest one.</summary>
    public const int PlacementFormat = 6;

    /// <summary>Version of the archive's format.</summary>
    [JsonPropertyName("format")]
    public required int Format { get; init; }

    /// <summary>Identifies the archive, even after it has been moved.</summary>
    [JsonPropertyName("id")]
    public required string Id { get; init; }

    /// <summary>In the plain mark of an encrypted store, the ID of its key.</summary>
    [JsonPropertyName("key")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeyId { get; init; }

    /// <summary>Small files may be stored in containers.</summary>
    [JsonIgnore]
    public bool AllowsContainers => Format >= 2;

    /// <summary>It identifies the cache of a tape store, not an archive.</summary>
    [JsonIgnore]
    public bool IsOfTapeCache => Format is TapeFormat or PackedTapeFormat;

    /// <summary>Reads the mark of a store.</summary>
    /// <exception cref="StoreException">There is no archive (<c>IsMissing</c>), or it has a newer format, whose objects
    /// this version could mistake for garbage.</exception>
    public static async Task<StoreMark> ReadAsync(IObjectStore store, CancellationToken cancellationToken) =>
        await ReadAnyAsync(store, cancellationToken) switch
        {
            { Format: EncryptedFormat } plain => throw NeedsKey(store, plain.KeyId),
            { IsOfTapeCache: true } => throw NeedsTape(store),
            var mark => mark,
        };

    /// <summary>The failure of a tape store whose configuration has no drives.</summary>
    public static StoreException NeedsTape(IObjectStore store) =>
        new($"{store.Name} is the cache of a tape store. Its configuration needs the group \"tape\" on all nodes.");

    /// <summary>The failure of an encrypted store whose configuration has no key.</summary>
    public static StoreException NeedsKey(IObjectStore store, string? id) => new(
        $"{store.Name} is encrypted{(id is null ? "" : $" with the key {id}")}. Name a file with its key or its "
        + "recovery key as encryption.keyFile in the configuration, or with --key-file of \"init\".");

    /// <summary>Like <see cref="ReadAsync"/>, but also returns the plain mark of an encrypted store.</summary>
    public static async Task<StoreMark> ReadAnyAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        try
        {
            await using var stream = await store.OpenAsync(Key, 0, null, cancellationToken);
            var mark = await JsonSerializer.DeserializeAsync(
                stream, StoreMarkJson.Default.StoreMark, cancellationToken);
            return mark is { Format: (>= 1 and <= PlacementFormat) or EncryptedFormat } or { IsOfTapeCache: true }
                ? mark
                : throw new StoreException(
                    $"The archive {store.Name} has format {mark?.Format}, but this version supports formats 1 to "
                    + $"{PlacementFormat}. Upgrade scoutfs-archiver.");
        }
        catch (StoreException exception) when (exception.IsMissing)
        {
            throw new StoreException(
                $"There is no archive in {store.Name}. Is its disk mounted? To create an archive, or if only "
                + $"{Key} is lost, run \"scoutfs-archiver init\". {LostCacheAdvice}",
                isMissing: true,
                exception);
        }
        catch (Exception exception) when (exception is JsonException or IOException)
        {
            throw new StoreException(
                $"{Key} in {store.Name} cannot be read: {exception.Message} If the file is damaged, delete it and run "
                + "\"scoutfs-archiver init\".",
                inner: exception);
        }
    }

    /// <summary>Reads the mark, even the plain one of an encrypted store; null if there is no archive.</summary>
    public static Task<StoreMark?> FindAsync(IObjectStore store, CancellationToken cancellationToken) =>
        Attempt.UnlessMissingAsync(() => ReadAsync(store, cancellationToken));

    /// <summary>Whether the catalogues of an archive have a <c>Catalogue.CatalogueProof</c>.</summary>
    public static async Task<bool> HasProofAsync(IObjectStore store, CancellationToken cancellationToken) =>
        await ReadFormatAsync(store, cancellationToken) >= ProofFormat;

    /// <summary>Whether catalogue parts are written with a <see cref="Format.BlockTable"/> and
    /// <c>IndexEntries</c>.
    /// </summary>
    public static async Task<bool> HasIndexAsync(IObjectStore store, CancellationToken cancellationToken) =>
        await ReadFormatAsync(store, cancellationToken) >= IndexFormat;

    /// <summary>Whether further stores may lack copies by design.</summary>
    public static async Task<bool> HasPlacementAsync(IObjectStore store, CancellationToken cancellationToken) =>
        await ReadFormatAsync(store, cancellationToken) >= PlacementFormat;

    /// <summary>The format in which to read and write the catalogue.</summary>
    /// <remarks>The loss of the mark must not switch the proof off.</remarks>
    public static async Task<int> ReadFormatAsync(IObjectStore store, CancellationToken cancellationToken) =>
        (await FindAsync(store, cancellationToken))?.Format ?? ProofFormat;

    /// <summary>Whether a stored mark is that of the same archive, in a later format that this program knows.</summary>
    public static bool IsUpgrade(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after)
    {
        return Parse(before) is { } old && Parse(after) is { } now && now.Id == old.Id && now.Format > old.Format
            && (now.Format <= PlacementFormat || (old.IsOfTapeCache && now.IsOfTapeCache));

        static StoreMark? Parse(ReadOnlySpan<byte> json) =>
            StoreCalls.TryParse(Encoding.UTF8.GetString(json), StoreMarkJson.Default.StoreMark);
    }

    /// <summary>Writes this mark to a store and flushes it.</summary>
    public Task WriteAsync(IObjectStore store, CancellationToken cancellationToken) =>
        store.WriteDurablyAsync(Key, ToJson(), cancellationToken);

    /// <summary>The stored form.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, StoreMarkJson.Default.StoreMark);
}

/// <summary>Serializes <see cref="StoreMark"/>.</summary>
[JsonSerializable(typeof(StoreMark))]
internal sealed partial class StoreMarkJson : JsonSerializerContext;
