using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Copies;

/// <summary>Serializes <see cref="ScrubState"/>.</summary>
[JsonSerializable(typeof(ScrubState))]
internal sealed partial class ScrubJson : JsonSerializerContext;
