using System.Text.Json.Serialization;
using ScoutFs.Archiver.Archiving;

namespace ScoutFs.Archiver.Sharing;

/// <summary>Serializers for the objects of a <see cref="SharedPass"/>.</summary>
[JsonSerializable(typeof(CopyOffer))]
[JsonSerializable(typeof(PassPlan))]
[JsonSerializable(typeof(SliceRecord))]
[JsonSerializable(typeof(UnarchivedFiles))]
internal sealed partial class PassJson : JsonSerializerContext;
