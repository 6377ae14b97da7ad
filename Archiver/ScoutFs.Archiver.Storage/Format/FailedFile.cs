using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>An inode that could not be archived.</summary>
/// <param name="Ino">Its number.</param>
/// <param name="Seq">The last of its changes that failed.</param>
/// <param name="Cause">Why, with names escaped.</param>
/// <param name="Path">Its path from the root of the volume, escaped; null: unknown.</param>
/// <param name="IsDamaged">It was not archived because a repair has marked it.</param>
internal sealed record FailedFile(
    [property: JsonPropertyName("ino")] ulong Ino,
    [property: JsonPropertyName("seq")] ulong Seq,
    [property: JsonPropertyName("cause")] string Cause,
    [property: JsonPropertyName("path")] string? Path = null,
    [property: JsonPropertyName("damaged")] bool IsDamaged = false);
