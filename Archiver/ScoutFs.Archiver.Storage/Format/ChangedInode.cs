using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>An inode and the seq of its last change.</summary>
internal readonly record struct ChangedInode(
    [property: JsonPropertyName("Seq")] ulong Seq, [property: JsonPropertyName("Ino")] ulong Ino);
