using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>What a <see cref="Sharing.SharedPass"/> has to do.</summary>
/// <param name="Started">When it began, in milliseconds since 1970.</param>
/// <param name="Subject">What its workers need to know, in their own terms.</param>
/// <param name="First">The first key.</param>
/// <param name="Ends">The last key of each slice.</param>
internal sealed record PassPlan(
    [property: JsonRequired] long Started,
    [property: JsonRequired] string Subject,
    [property: JsonRequired] ulong First,
    [property: JsonRequired] IReadOnlyList<ulong> Ends)
{
    /// <summary>The first key of a slice.</summary>
    public ulong LowOf(int slice) => slice == 0 ? First : Ends[slice - 1] + 1;
}

/// <summary>The stored state of one slice of a <see cref="Sharing.SharedPass"/>.</summary>
/// <param name="Owner">Identifies the worker that has taken it; empty: that has stopped.</param>
/// <param name="Time">When the record was written, in seconds since 1970.</param>
/// <param name="State">The worker's checkpoint or result; empty: there is none.</param>
/// <param name="IsDone">The slice is finished.</param>
internal sealed record SliceRecord(
    [property: JsonRequired] string Owner,
    [property: JsonRequired] long Time,
    [property: JsonRequired] string State,
    [property: JsonPropertyName("done")] bool IsDone = false);
