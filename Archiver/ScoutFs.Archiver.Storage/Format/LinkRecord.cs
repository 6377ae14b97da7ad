using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>A directory entry of an inode.</summary>
internal sealed record LinkRecord
{
    /// <summary>Inode number of the parent directory.</summary>
    [JsonPropertyName("dir")]
    public required ulong Directory { get; init; }

    /// <summary>The entry's name, encoded by <see cref="RecordText"/>.</summary>
    public required string Name { get; init; }
}
