using System;
using System.Collections.Generic;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>The state of a store with removable media.</summary>
/// <param name="Mover">The host that drives the library; null: none does.</param>
/// <param name="QueuedBytes">What is only in the cache.</param>
/// <param name="Activities">What the drives do.</param>
/// <param name="Wanted">The cartridges that an operator must bring.</param>
/// <param name="Problems">All that needs attention.</param>
internal sealed record MediaHealth(
    string? Mover,
    long QueuedBytes,
    IReadOnlyList<string> Activities,
    IReadOnlyList<string> Wanted,
    IReadOnlyList<Problem> Problems)
{
    /// <summary>A message for each drive that lacks a protection against overwriting.</summary>
    public IReadOnlyList<string> Weaknesses { get; init; } = [];

    /// <summary>When each lost cartridge was given up, in whole seconds.</summary>
    public IReadOnlyList<DateTimeOffset> LostAt { get; init; } = [];
}
