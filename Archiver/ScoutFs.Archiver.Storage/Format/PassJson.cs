using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>Serializes the state of long work. Zero values are written too.</summary>
/// <remarks>Property names are part of the format: a renamed property needs its old name in an attribute.</remarks>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(CopyOffer))]
[JsonSerializable(typeof(FailureRecord))]
[JsonSerializable(typeof(PassPlan))]
[JsonSerializable(typeof(SliceRecord))]
[JsonSerializable(typeof(ScrubState))]
internal sealed partial class PassJson : JsonSerializerContext;
