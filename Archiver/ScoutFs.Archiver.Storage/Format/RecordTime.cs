using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>An inode timestamp.</summary>
/// <param name="Seconds">Since 1970.</param>
/// <param name="Nanoseconds">0..999 999 999.</param>
internal readonly record struct RecordTime(
    [property: JsonPropertyName("s")] long Seconds, [property: JsonPropertyName("ns")] uint Nanoseconds);
