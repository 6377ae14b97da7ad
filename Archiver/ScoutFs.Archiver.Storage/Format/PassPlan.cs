using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>What a <c>Sharing.SharedPass</c> has to do.</summary>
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
