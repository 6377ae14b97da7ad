using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>Serializes the records of a tape store.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(TapeCheckpoint))]
[JsonSerializable(typeof(TapeJob))]
[JsonSerializable(typeof(TapeJobReply))]
[JsonSerializable(typeof(TapePlace))]
[JsonSerializable(typeof(TapeStatus))]
internal sealed partial class TapeJson : JsonSerializerContext;
