using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>Serializes <see cref="ScrubState"/>.</summary>
[JsonSerializable(typeof(ScrubState))]
internal sealed partial class ScrubJson : JsonSerializerContext;
