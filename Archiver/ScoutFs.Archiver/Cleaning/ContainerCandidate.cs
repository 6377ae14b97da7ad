using System.Collections.Generic;
using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>A container that a cleaning examines.</summary>
/// <param name="Stored">What the store has of it.</param>
/// <param name="Key">The generation that readers get.</param>
/// <param name="Members">The index of that generation.</param>
internal sealed record ContainerCandidate(StoredContainer Stored, string Key, IReadOnlyList<MemberRecord> Members)
{
    /// <summary>The members that must stay.</summary>
    public HashSet<MemberRecord> Live { get; } = [];
}
