using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Hosts;

namespace ScoutFs.Archiver.Health;

/// <summary>What <c>status</c> has found, and whether that is healthy. The metrics use the same verdict.</summary>
internal sealed record ArchiveStatus
{
    /// <summary>Changes are counted up to this number.</summary>
    public const int MaxCounted = 100_000;

    /// <summary>Marked files are counted up to this number.</summary>
    public const int MaxMarked = 1000;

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

    /// <summary>When it was read.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>The mounts on which operations wait for a recall, and whether an archiver serves each.</summary>
    public IReadOnlyList<(WaitingMount Mount, bool IsServed)> Waiting { get; init; } = [];

    /// <summary>The mounts that forward their waits to the archivers, or should.</summary>
    public Forwarders Forwarders { get; init; } = Forwarders.None;

    /// <summary>Files that are marked as damaged, counted up to <see cref="MaxMarked"/>.</summary>
    public int MarkedCount { get; init; }

    /// <summary>When periodic work last finished.</summary>
    public MaintenanceTimes Times { get; init; } = new();

    /// <summary>See <see cref="MaintenanceTimes.NoteCheckedLossesAsync"/>.</summary>
    public IReadOnlyList<DateTimeOffset> CheckedLosses { get; init; } = [];

    /// <summary>The volume was rolled back at some time.</summary>
    public bool HasLaterEpoch { get; init; }

    /// <summary>The store has lost what was written to it.</summary>
    public bool IsRolledBack { get; init; }

    /// <summary>A rebuild into the volume is running or was interrupted.</summary>
    public bool IsRebuilding { get; init; }

    /// <summary>A message for each running archiver that waits for a call to the store that hangs.</summary>
    public IReadOnlyList<string> Hangs { get; init; } = [];

    /// <summary>The different exclude patterns of the running archivers.</summary>
    public IReadOnlyList<string> Excludes { get; init; } = [];

    /// <summary>Why no file is released; null: files are.</summary>
    public string? ReleaseRefusal { get; init; }

    /// <summary>Why this node deletes nothing; null: it may.</summary>
    public string? CleanRefusal { get; init; }

    /// <summary>All stores.</summary>
    public IReadOnlyList<StoreHealth> Stores { get; init; } = [];

    /// <summary>The current or last scrub.</summary>
    public ScrubState Scrub { get; init; } = new();

    /// <summary>The volume belongs to another archive; null: it does not.</summary>
    public string? Refusal { get; init; }

    /// <summary>The problems that <see cref="Divergence"/> has found.</summary>
    public IReadOnlyList<string> Clones { get; init; } = [];

    /// <summary>What the daemon reports of its mount.</summary>
    public IReadOnlyList<Problem> NodeProblems { get; init; } = [];

    /// <summary>The catalogue parts that a listing shows to be missing or damaged.</summary>
    public IReadOnlyList<CatalogueGap> Gaps { get; init; } = [];

    /// <summary>The <see cref="StoreSets.DamageLedger"/>, by name.</summary>
    public IReadOnlyDictionary<string, string> Damage { get; init; } = new Dictionary<string, string>();

    /// <summary>The messages of the <see cref="StoreSets.FailureLedger"/>.</summary>
    public IReadOnlyList<string> Failures { get; init; } = [];

    /// <summary>The running archivers differ in the policies that protect files.</summary>
    public bool PoliciesDiffer { get; init; }

    /// <summary>The periods that were lost with a store.</summary>
    public IReadOnlyList<HistoryLoss> Losses { get; init; } = [];

    /// <summary>The rules and quotas that have no effect.</summary>
    public IReadOnlyList<Problem> PolicyProblems { get; init; } = [];

    /// <summary>A message for each quota rule of another application for which nothing counts.</summary>
    public IReadOnlyList<string> IdleQuotaRules { get; init; } = [];

    /// <summary>The length of the files that should have a copy of their current data, and have none.</summary>
    public long UncopiedBytes { get; init; }

    /// <summary>The length of the excluded files that have none.</summary>
    public long ExcludedBytes { get; init; }

    /// <summary>Not all files are counted yet, so there may be more such bytes.</summary>
    public bool IsUncopiedPartial { get; init; }

    /// <summary>A problem of the mount, as <c>status</c> words it.</summary>
    public static Problem OfNode(Problem problem) =>
        problem with { Message = $"The volume has a problem: {problem.Message} See \"scoutfs status\"." };

    /// <summary>What an administrator must attend to; nothing when it is healthy.</summary>
    public IEnumerable<Problem> ListProblems(ArchiverSettings settings) =>
        ListStoreProblems(settings).Concat(ListWorkProblems(settings)).Concat(PolicyProblems);

    private IEnumerable<Problem> ListStoreProblems(ArchiverSettings settings)
    {
        if (Refusal is not null)
            yield return new("other-archive", Refusal);
        foreach (var problem in Stores.Select(store => store.FindProblem(settings.OverdueAfter)).OfType<Problem>())
            yield return problem;
        foreach (var store in Stores)
        {
            foreach (var problem in store.Media?.Problems ?? [])
                yield return problem.Subject.Length > 0 ? problem : problem with { Subject = store.Name };
        }

        foreach (string message in Clones)
            yield return new("volume-diverged", message);
        foreach (var (name, message) in Damage)
            yield return new("archive-damaged", message, name);
        foreach (var loss in Losses.Where(loss => !loss.IsAccepted))
            yield return new("history-lost", loss.Message);
        if (Gaps is [var gap, ..] && !Damage.Values.Any(text => text.Contains(gap.Message, StringComparison.Ordinal)))
        {
            yield return new(
                "catalogue-gap", $"{gap.Message} \"scoutfs-archiver run\" or \"verify\" repairs the catalogue.");
        }

        foreach (string message in Hangs)
            yield return new("store-hangs", message);
        foreach (string message in Failures)
            yield return new("work-failed", message);
    }

    private IEnumerable<Problem> ListWorkProblems(ArchiverSettings settings)
    {
        if (PoliciesDiffer)
            yield return new("archivers-differ", ReleasePolicies.Disagreement);
        foreach (var problem in NodeProblems)
            yield return OfNode(problem);
        if (Excludes.Count > 1)
        {
            yield return new(
                "archivers-differ",
                $"The archivers differ in archive.exclude, {string.Join(" and ", Excludes)}, so some of those files "
                + "have no copy. Give all nodes the same patterns, and restart their archivers.");
        }

        if (MarkedCount > 0)
        {
            yield return new(
                "files-damaged",
                $"{MarkedCount}{(MarkedCount == MaxMarked ? " or more" : "")} files are marked as damaged. "
                + "\"scoutfs-archiver compare --marked\" names and checks them.");
        }

        if (FailedCount > 0)
            yield return new("files-failed", $"{FailedCount} files could not be archived.");
        if (OldestChange > settings.OverdueAfter)
        {
            yield return new(
                "archiving-overdue",
                "The oldest unarchived change is overdue (status.overdueSeconds). See the archiver's log.");
        }

        foreach (string name in Dead)
        {
            yield return new(
                "archiver-dead",
                $"The archiver {name} stopped unexpectedly or hangs. See its log, and restart it.",
                name);
        }

        foreach (var problem in ListWaits(settings).Select(message => new Problem("recall-waiting", message)))
            yield return problem;
        foreach (var problem in ListOverdue(settings))
            yield return problem;
        if (IsRebuilding)
        {
            yield return new(
                "rebuild-unfinished",
                "A rebuild has not finished. If it is not running, repeat \"scoutfs-archiver rebuild\".");
        }

        if (IsRolledBack)
        {
            yield return new(
                "store-rolled-back",
                "The store was rolled back, or is newly the first. \"scoutfs-archiver run\" completes it.");
        }

        if (settings.Release.EmergencyPercent > 0 && UsedPercent >= settings.Release.EmergencyPercent)
        {
            yield return new(
                "volume-full",
                "The volume is above release.emergencyPercent. The archiver's log says what keeps it full.");
        }
    }

    private IEnumerable<string> ListWaits(ArchiverSettings settings)
    {
        foreach (string problem in Forwarders.ListProblems(settings, Time, isArchiverRunning: Alive.Count > 0))
            yield return problem;
        foreach (var (mount, isServed) in Waiting)
        {
            if (Forwarders.Started.Any(forwarder => forwarder.Rid == mount.MountId))
                continue;
            string node = mount.Address is null ? "this node" : $"the node {mount.Address} (mount {mount.MountId:x16})";
            if (!isServed)
            {
                yield return $"Processes on {node} wait for recalls, and no archiver is running there. Start "
                    + "\"scoutfs-archiver run\" on it.";
            }
            else if (Time - mount.Since > settings.RecallOverdue)
            {
                yield return $"A recall on {node} is overdue (status.recallSeconds). \"scoutfs recalls\" there says "
                    + "why.";
            }
        }
    }

    // Work may take as long as its interval before it is overdue.
    private IEnumerable<Problem> ListOverdue(ArchiverSettings settings)
    {
        if (HasLaterEpoch && Times.Checked is null)
        {
            yield return new(
                "check-needed",
                "The volume was rolled back, and the copies of its offline files have not been checked since. "
                + "\"scoutfs-archiver run\" or \"verify\" does that.");
        }

        var lastCheck = Times.Checked <= ClockSkew.LatestAt(Time) ? Times.Checked : DateTimeOffset.MinValue;
        if (Stores.Any(store => store.Media?.LostAt.Except(CheckedLosses).Any(at => at > lastCheck) == true))
        {
            yield return new(
                "check-needed", "A cartridge was given up. Run \"scoutfs-archiver verify\" to replace its copies.");
        }

        if (IsOverdue(Times.SinceCleaning(Time), settings.Clean.Every))
        {
            yield return new(
                "cleaning-overdue",
                "Cleaning is overdue (clean.everyHours). See the archiver's log, or run \"scoutfs-archiver clean\".");
        }

        var scrubbed = (Scrub.Finished > 0 ? Scrub.Finished : Scrub.Started) is > 0 and long seconds
            ? DateTimeOffset.FromUnixTimeSeconds(Math.Min(seconds, DateTimeOffset.MaxValue.ToUnixTimeSeconds()))
            : Times.Began ?? Time;
        if (IsOverdue((Time - scrubbed).Duration(), settings.Scrub.Every)
            && IsOverdue((Time - (Times.Verified ?? scrubbed)).Duration(), settings.Scrub.Every))
        {
            yield return new(
                "scrub-overdue",
                "The scrub is overdue (scrub.everyHours). Keep an archiver running, raise scrub.bandwidth, or run "
                + "\"scoutfs-archiver verify\".");
        }

        bool IsOverdue(TimeSpan age, TimeSpan every) => every > TimeSpan.Zero && age > (2 * every) + settings.Overdue;
    }
}
