using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Sharing;

/// <summary>Serializers for the objects of a <see cref="SharedPass"/>.</summary>
[JsonSerializable(typeof(CopyOffer))]
[JsonSerializable(typeof(PassPlan))]
[JsonSerializable(typeof(SliceRecord))]
internal sealed partial class PassJson : JsonSerializerContext;
