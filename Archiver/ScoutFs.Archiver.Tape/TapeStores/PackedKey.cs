using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Serialization;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>The pointer, places, tombstones and resident bytes of one key, as a record of a run.</summary>
/// <param name="Versions">All versions that were packed.</param>
internal sealed record PackedKey(IReadOnlyList<PackedKey.Write> Versions)
{
    /// <summary>The version that its pointer named when it was packed; null: none.</summary>
    [JsonIgnore]
    public BundleEntry? Current =>
        Versions.FirstOrDefault(one => one.IsCurrent) is { } found ? found.Entry ?? found.Place!.Member.Entry : null;

    /// <summary>Its newest dead version, whose tombstone names the next one if the key is used again.</summary>
    [JsonIgnore]
    public string? LastDead =>
        Versions.Where(one => one.IsDead).Select(one => one.Version).Max(StringComparer.Ordinal);

    /// <summary>Parses the value of a record.</summary>
    public static PackedKey Parse(byte[] value, SortedRun run)
    {
        var packed = JsonSerializer.Deserialize(value, PackedJson.Default.PackedKey)!;
        return !run.IsUnread ? packed : new([.. packed.Versions.Select(
            one => one.Place is { } place ? one with { Place = place with { IsUnread = true } } : one)]);
    }

    /// <summary>What it has of a version; null: nothing.</summary>
    public Write? Find(string version) => Versions.FirstOrDefault(one => one.Version == version);

    /// <summary>The value of its record.</summary>
    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, PackedJson.Default.PackedKey);

    /// <summary>One version. A dead one has nothing else.</summary>
    internal sealed record Write(string Version)
    {
        /// <summary>The pointer names it.</summary>
        public bool IsCurrent { get; init; }

        /// <summary>It was deleted or replaced.</summary>
        public bool IsDead { get; init; }

        /// <summary>The pointer, unless <see cref="Place"/> has the same.</summary>
        public BundleEntry? Entry { get; init; }

        /// <summary>Where it is on tape.</summary>
        public TapePlace? Place { get; init; }

        /// <summary>The bytes of an object that never leaves the cache, unless they are many.</summary>
        public byte[]? Data { get; init; }
    }
}

/// <summary>Serializes <see cref="PackedKey"/>, without its default values.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(PackedKey))]
internal sealed partial class PackedJson : JsonSerializerContext;
