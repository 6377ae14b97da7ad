using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>The stored state of one slice of a <c>Sharing.SharedPass</c>.</summary>
/// <param name="Owner">Identifies the worker that has taken it; empty: that has stopped.</param>
/// <param name="Time">When the record was written, in seconds since 1970.</param>
/// <param name="State">The worker's checkpoint or result; empty: there is none.</param>
/// <param name="IsDone">The slice is finished.</param>
internal sealed record SliceRecord(
    [property: JsonRequired] string Owner,
    [property: JsonRequired] long Time,
    [property: JsonRequired] string State,
    [property: JsonPropertyName("done")] bool IsDone = false);
