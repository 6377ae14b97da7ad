using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>A container that a cleaning examines.</summary>
/// <param name="Stored">What the store has of it.</param>
/// <param name="Key">The generation that readers get.</param>
/// <param name="Members">The index of that generation.</param>
internal sealed record ContainerCandidate(StoredContainer Stored, string Key, IReadOnlyList<MemberRecord> Members)
{
    /// <summary>The members that must stay.</summary>
    public HashSet<MemberRecord> Live { get; } = [];

    /// <summary>The values of <see cref="Placement.Stores"/> in their records; "*" stands for all stores.</summary>
    public SortedSet<string> Stores { get; } = new(StringComparer.Ordinal);

    /// <summary>The live members in their order.</summary>
    public IEnumerable<MemberRecord> LiveMembers => Members.Where(Live.Contains);

    /// <summary>More than half of its space is dead.</summary>
    public bool IsMostlyDead => ContainerImage.SpaceOf(Live) * 2 < ContainerImage.SpaceOf(Members);

    /// <summary>The container that records name for a member.</summary>
    public string OriginOf(MemberRecord member) => member.Origin ?? Stored.First;
}
