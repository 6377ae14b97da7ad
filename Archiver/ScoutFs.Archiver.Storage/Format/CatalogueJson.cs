using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>Serializers for the archive's JSON objects. Zero and null values are omitted.</summary>
/// <remarks>Property names are part of the format: a renamed property needs its old name in an attribute.</remarks>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(InodeRecord))]
[JsonSerializable(typeof(CatalogueLine.IndexLine))]
[JsonSerializable(typeof(CheckTotals))]
[JsonSerializable(typeof(CleanState))]
[JsonSerializable(typeof(CopyJson))]
[JsonSerializable(typeof(FileTag))]
[JsonSerializable(typeof(MemberRecord))]
[JsonSerializable(typeof(MoverRecord))]
[JsonSerializable(typeof(VolumeRecord))]
internal sealed partial class CatalogueJson : JsonSerializerContext;
