using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using ScoutFs.Archiver.Copies;
using ScoutFs.Archiver.Settings;

namespace ScoutFs.Archiver.Health;

/// <summary>What <c>status</c> has found, and whether that is healthy.</summary>
internal sealed record ArchiveStatus
{
    /// <summary>Changes are counted up to this number.</summary>
    public const int MaxCounted = 100_000;

    /// <summary>The volume's FSID.</summary>
    public ulong Fsid { get; init; }

    /// <summary>Used part of the data device.</summary>
    public double UsedPercent { get; init; }

    /// <summary>Names of the archivers that are running.</summary>
    public IReadOnlyList<string> Alive { get; init; } = [];

    /// <summary>Names of those that crashed, were killed or hang.</summary>
    public IReadOnlyList<string> Dead { get; init; } = [];

    /// <summary>Changed inodes that are not archived yet.</summary>
    public int OpenChanges { get; init; }

    /// <summary>Age of the oldest of these changes; null: there is none.</summary>
    public TimeSpan? OldestChange { get; init; }

    /// <summary>Files that could not be archived.</summary>
    public int FailedCount { get; init; }

    /// <summary>The first of them.</summary>
    public IReadOnlyList<(ulong Ino, string Path, string Cause)> Failed { get; init; } = [];

    /// <summary>Operations on this node that wait for a recall.</summary>
    public int WaitingCount { get; init; }

    /// <summary>The store has lost what was written to it.</summary>
    public bool IsRolledBack { get; init; }

    /// <summary>A rebuild into the volume is running or was interrupted.</summary>
    public bool IsRebuilding { get; init; }

    /// <summary>A message for each running archiver that waits for a call to the store that hangs.</summary>
    public IReadOnlyList<string> Hangs { get; init; } = [];

    /// <summary>Why no file is released; null: files are.</summary>
    public string? ReleaseRefusal { get; init; }

    /// <summary>All stores.</summary>
    public IReadOnlyList<StoreHealth> Stores { get; init; } = [];

    /// <summary>The current or last scrub.</summary>
    public ScrubState Scrub { get; init; } = new();

    /// <summary>The volume belongs to another archive; null: it does not.</summary>
    public string? Refusal { get; init; }

    /// <summary>The problems that <see cref="Divergence"/> has found.</summary>
    public IReadOnlyList<string> Clones { get; init; } = [];

    /// <summary>The <see cref="StandingProblems"/>, by name.</summary>
    public IReadOnlyDictionary<string, string> Standing { get; init; } = new Dictionary<string, string>();

    /// <summary>What an administrator must attend to; nothing when it is healthy.</summary>
    public IEnumerable<string> ListProblems(ArchiverSettings settings)
    {
        if (Refusal is not null)
            yield return Refusal;
        foreach (string problem in Stores.Select(store => store.FindProblem(settings.OverdueAfter)).OfType<string>())
            yield return problem;
        foreach (string problem in Clones.Concat(Standing.Values))
            yield return problem;
        foreach (string hang in Hangs)
            yield return hang;
        if (Scrub.Problem is not null)
            yield return Scrub.Problem;
        if (FailedCount > 0)
            yield return string.Create(CultureInfo.InvariantCulture, $"{FailedCount} files could not be archived.");
        if (OldestChange > settings.OverdueAfter)
            yield return "The oldest unarchived change is overdue (status.overdueSeconds). See the archiver's log.";
        foreach (string name in Dead)
            yield return $"The archiver {name} stopped unexpectedly or hangs. See its log, and restart it.";
        if (Alive.Count == 0 && WaitingCount > 0)
            yield return "Processes wait for recalls, and no archiver is running. Start \"scoutfs-archiver run\".";
        if (IsRebuilding)
            yield return "A rebuild has not finished. If it is not running, repeat \"scoutfs-archiver rebuild\".";
        if (IsRolledBack)
            yield return "The store was rolled back. \"scoutfs-archiver run\" repairs it from the volume.";
        if (settings.Release.EmergencyPercent > 0 && UsedPercent >= settings.Release.EmergencyPercent)
            yield return "The volume is above release.emergencyPercent. The archiver's log says what keeps it full.";
    }
}
