using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>What the archive has as JSON. What is zero or absent is left out.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(InodeRecord))]
[JsonSerializable(typeof(CopyJson))]
[JsonSerializable(typeof(FileTag))]
[JsonSerializable(typeof(MemberRecord))]
[JsonSerializable(typeof(MoverRecord))]
[JsonSerializable(typeof(StoreMark))]
[JsonSerializable(typeof(VolumeRecord))]
internal sealed partial class CatalogueJson : JsonSerializerContext;
