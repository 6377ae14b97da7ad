using System;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>The stored form of a <see cref="CopyRecord"/>.</summary>
/// <remarks>A member of a container has "container" in place of "key". An archiver that knows only format 1 and missed
/// the upgrade therefore rejects the record; otherwise it would delete the whole container with one member.</remarks>
internal sealed record CopyJson(
    string? Key,
    string? Container,
    [property: JsonRequired, JsonIgnore(Condition = JsonIgnoreCondition.Never)] ulong Version,
    [property: JsonRequired, JsonIgnore(Condition = JsonIgnoreCondition.Never)] ulong Size,
    // Always written, since older programs require it; they omit it when it is 0.
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] ulong Bytes,
    [property: JsonRequired] string Sha256,
    [property: JsonPropertyName("mapped")] bool IsMapped,
    string? MapSha256,
    ulong Offset)
{
    /// <summary>Reads and writes a <see cref="CopyRecord"/> in this form.</summary>
    internal sealed class Converter : JsonConverter<CopyRecord>
    {
        /// <inheritdoc/>
        public override CopyRecord Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var stored = JsonSerializer.Deserialize(ref reader, CatalogueJson.Default.CopyJson)!;
            return new CopyRecord
            {
                Key = (stored.Offset == 0 ? stored.Key : stored.Container)
                    ?? throw new JsonException("The copy does not name its object."),
                Version = stored.Version,
                Size = stored.Size,
                Bytes = stored.Bytes,
                Sha256 = stored.Sha256,
                IsMapped = stored.IsMapped,
                MapSha256 = stored.MapSha256,
                Offset = stored.Offset,
            };
        }

        /// <inheritdoc/>
        public override void Write(Utf8JsonWriter writer, CopyRecord value, JsonSerializerOptions options)
        {
            var stored = new CopyJson(
                value.IsMember ? null : value.Key,
                value.IsMember ? value.Key : null,
                value.Version,
                value.Size,
                value.Bytes,
                value.Sha256,
                value.IsMapped,
                value.MapSha256,
                value.Offset);
            JsonSerializer.Serialize(writer, stored, CatalogueJson.Default.CopyJson);
        }
    }
}
