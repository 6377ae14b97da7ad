using System;
using System.Collections.Generic;

namespace ScoutFs.Archiver.Settings;

/// <summary>How files are copied.</summary>
/// <param name="Quiet">A change is left alone for so long, in case another one follows.</param>
/// <param name="Exclude">Patterns of names, as *.tmp, and of paths, as /scratch/*, whose contents are not
/// copied.</param>
/// <param name="ParallelCount">Files at a time.</param>
/// <param name="ReadsBack">Each copy is read from the store once before it counts as one.</param>
internal sealed record ArchiveSettings(
    TimeSpan Quiet, IReadOnlyList<string> Exclude, int ParallelCount, bool ReadsBack)
{
    /// <summary>Files up to this length are stored in containers, if the archive has format 2; 0: none.</summary>
    public ulong SmallFileSize { get; init; }

    /// <summary>As configured; zero: the default.</summary>
    public TimeSpan ConfiguredMaxDelay { get; init; }

    /// <summary>How long a file that keeps changing, or is no longer excluded, waits for a copy.</summary>
    public TimeSpan MaxDelay => ConfiguredMaxDelay > TimeSpan.Zero
        ? ConfiguredMaxDelay
        : TimeSpan.FromSeconds(Math.Max(30, 5 * Quiet.TotalSeconds));

    /// <summary>Time between further copies of a file that still keeps changing. Each is a full copy that stays for
    /// clean.keepDays, so the default is long.</summary>
    public TimeSpan BusyInterval => ConfiguredMaxDelay > TimeSpan.Zero ? ConfiguredMaxDelay : TimeSpan.FromDays(1);
}
