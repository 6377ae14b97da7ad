using System;
using System.Collections.Generic;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Settings;

/// <summary>How files are copied.</summary>
/// <param name="Quiet">How long a file must remain unchanged before it is copied.</param>
/// <param name="Exclude">Patterns of names, such as *.tmp, and paths, such as /scratch/*, whose data is not
/// copied.</param>
/// <param name="ParallelCount">The number of files copied concurrently.</param>
/// <param name="ReadsBack">Whether each copy is read back from the store before it is recorded.</param>
internal sealed record ArchiveSettings(
    TimeSpan Quiet, IReadOnlyList<string> Exclude, int ParallelCount, bool ReadsBack)
{
    // An upload has two buffers, and as many more are being read back.
    private const long MemoryBytes = 48 << 20;

    /// <summary>The administrator has not set <see cref="ParallelCount"/>, so a distant store gets more.</summary>
    public bool FollowsLatency { get; init; }

    /// <summary>Files up to this length are stored in containers, from archive format 2 on; 0: none.</summary>
    public ulong SmallFileSize { get; init; }

    /// <summary>Files of this length and more are copied beside the change feed.</summary>
    public ulong LargeFileSize { get; init; } = 256 << 20;

    /// <summary>The least data that one mover copies for another at a time.</summary>
    public ulong SharedSliceSize { get; init; } = 32 << 20;

    /// <summary>The greatest length of a new container, from archive format 4 on.</summary>
    public long ContainerSize { get; init; } = 16 << 20;

    /// <summary>Changes that are archived together. Only their files share containers, so larger ones need more.
    /// </summary>
    public int BatchCount => (int)Math.Clamp(125 * (ContainerSize >> 20), 2000, 16_000);

    /// <summary>As configured; zero: the default.</summary>
    public TimeSpan ConfiguredMaxDelay { get; init; }

    /// <summary>How long a file that keeps changing, or is no longer excluded, waits for a copy.</summary>
    public TimeSpan MaxDelay => ConfiguredMaxDelay > TimeSpan.Zero
        ? ConfiguredMaxDelay
        : TimeSpan.FromSeconds(Math.Max(30, 5 * Quiet.TotalSeconds));

    /// <summary>Time between further copies of a file that still keeps changing. Each is a full copy that stays for
    /// clean.keepDays, so the default is long.</summary>
    public TimeSpan BusyInterval => ConfiguredMaxDelay > TimeSpan.Zero ? ConfiguredMaxDelay : TimeSpan.FromDays(1);

    /// <summary>The number of concurrent uploads of some lengths.</summary>
    public int CountFor(TimeSpan latency, IEnumerable<ulong> sizes) =>
        FollowsLatency ? Concurrency.Widen(ParallelCount, latency, sizes, MemoryBytes) : ParallelCount;
}
