using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>One line of the journal.</summary>
/// <param name="Time">When it began, in seconds since 1970.</param>
/// <param name="Event">A <see cref="JournalEvent"/> in lowercase.</param>
/// <param name="Node">The host.</param>
/// <param name="User">The user's name, or else its UID or SID; empty: unknown, or the archiver itself.</param>
/// <param name="Program">The name of a process, or a command; empty: unknown.</param>
/// <param name="Path">From the root of the volume, encoded by <see cref="RecordText"/>; empty: none or unknown.</param>
/// <param name="Bytes">The data that was moved.</param>
/// <param name="Text">The arguments of a command.</param>
internal sealed record JournalEntry(
    long Time, string Event, string Node, string User, string Program, string Path, long Bytes, string Text);

/// <summary>Serializes the journal.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(JournalEntry))]
internal sealed partial class JournalJson : JsonSerializerContext;
