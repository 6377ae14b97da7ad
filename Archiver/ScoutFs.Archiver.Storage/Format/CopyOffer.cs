using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>The subject of a pass of <c>Archiving.SharedCopies</c>.</summary>
/// <param name="Owner">The mover that waits for it.</param>
/// <param name="Id">Tells it from the offers that the same mover has abandoned.</param>
/// <param name="Slices">The changes of each slice.</param>
internal sealed record CopyOffer(
    [property: JsonRequired] string Owner,
    [property: JsonRequired] string Id,
    [property: JsonRequired] IReadOnlyList<IReadOnlyList<ChangedInode>> Slices);
