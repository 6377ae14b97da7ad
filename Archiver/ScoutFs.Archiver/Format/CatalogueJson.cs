using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>Serializers for the archive's JSON objects. Zero and null values are omitted.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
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
