using System;
using System.Collections.Generic;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Settings;

/// <summary>The order and concurrency of recalls.</summary>
/// <param name="ParallelCount">The maximum number of concurrent recalls.</param>
/// <param name="CountPerProgram">The maximum number of concurrent recalls for one program.</param>
/// <param name="First">Names of programs that come before others.</param>
/// <param name="Last">Names of programs that come after others.</param>
internal sealed record RecallSettings(
    int ParallelCount, int CountPerProgram, IReadOnlyList<string> First, IReadOnlyList<string> Last)
{
    private const long MemoryBytes = 96 << 20;

    /// <summary>The administrator has not set <see cref="ParallelCount"/>, so a distant store gets more.</summary>
    public bool FollowsLatency { get; init; }

    /// <summary>The number of concurrent downloads of some lengths.</summary>
    public int CountFor(TimeSpan latency, IEnumerable<ulong> sizes) =>
        FollowsLatency ? Concurrency.Widen(ParallelCount, latency, sizes, MemoryBytes) : ParallelCount;
}
