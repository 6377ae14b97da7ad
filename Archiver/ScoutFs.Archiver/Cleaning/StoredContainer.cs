using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>What a store has of one container.</summary>
/// <param name="First">The key that records and tags name.</param>
/// <param name="Written">When it was first written.</param>
internal sealed record StoredContainer(string First, DateTimeOffset Written)
{
    /// <summary>The generations with a tar file or an index.</summary>
    public SortedSet<int> Generations { get; } = [];

    /// <summary>The length of each tar file, by generation.</summary>
    public Dictionary<int, long> Lengths { get; } = [];

    /// <summary>Whether cleaning may change it, given the space of the members that records name.</summary>
    public bool IsWorthExamining(long namedBytes) =>
        Generations.Count > 1 || namedBytes == 0 || namedBytes * 2 < Lengths.Values.Sum();
}
