using System;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Hosts;

namespace ScoutFs.Archiver.Planning;

/// <summary>The decision about one file, with its reason.</summary>
/// <param name="Step">What to do.</param>
/// <param name="Reason">A human-readable sentence.</param>
/// <remarks>Immutable and thread-safe.</remarks>
internal sealed record FilePlan(FileStep Step, string Reason)
{
    /// <summary>Why a pinned file is not released.</summary>
    public const string PinnedReason = "It is pinned. \"scoutfs-archiver unpin\" allows its release.";

    /// <summary>Why a file that has only the data to keep is not released.</summary>
    public const string KeptFirstReason = "It has no more data than release.keepFirst keeps online.";

    /// <summary>Why an excluded file is not released.</summary>
    public const string ExcludedReason = "The configuration excludes it (archive.exclude), or a rule does.";

    /// <summary>Why a part of a multipart upload is neither copied nor released.</summary>
    public const string NoCopyReason = $"versitygw has marked it as needing no copy (flag 4 in {GatewayXattr.Name}).";

    /// <summary>Why an offline file that has lost its tag cannot be recalled.</summary>
    public const string UntaggedReason =
        "Its data is offline, it has lost the archiver's xattr, and the catalogue has only other versions of it. "
        + "Restore one of them, or stage its data with \"scoutfs stage\".";

    /// <summary>The plan for a marked file. Its last record stays current, so its copy is kept.</summary>
    public static FilePlan ForDamaged { get; } = new(
        FileStep.Leave,
        "It is marked as damaged: its data may be wrong. Run \"scoutfs-archiver compare\", and if it stays marked, "
        + "restore it or run \"scoutfs accept\".");

    /// <summary><see cref="ForDamaged"/> with the reason for this file.</summary>
    public static FilePlan ForMarked(InodeDescription file) =>
        file.IsCorrupt ? ForDamaged with { Reason = DataComparer.CorruptReason } : ForDamaged;

    /// <summary>Decides what archiving does with an inode that is not excluded.</summary>
    /// <param name="inode">Its state.</param>
    /// <param name="tag">Its tag, or null.</param>
    public static FilePlan ForArchiving(InodeState inode, FileTag? tag)
    {
        if (!inode.IsFile)
            return new FilePlan(FileStep.Record, "It is not a regular file, so only its metadata is archived.");
        if (inode.Size == 0)
            return new FilePlan(FileStep.Record, "It is empty.");
        if (tag is { IsBorrowed: true, Copy: not null })
        {
            return new FilePlan(
                inode.OfflineBlocks > 0 ? FileStep.RecallAndCopy : FileStep.Copy,
                "It was restored, and has no copy of its own yet.");
        }

        if (tag?.Copy is { } copy && copy.Version == inode.DataVersion && copy.Size == inode.Size)
            return new FilePlan(FileStep.Record, "The archive has its current data.");
        if (inode.OfflineBlocks > 0)
        {
            return tag?.Copy is null
                ? new FilePlan(
                    FileStep.Leave,
                    "Some of its data is offline and belongs to another archive, or it has lost the archiver's xattr.")
                : new FilePlan(
                    FileStep.RecallAndCopy,
                    "It was changed while some of its data was offline. That data is recalled first.");
        }

        return new FilePlan(
            FileStep.Copy, tag?.Copy is null ? "It has never been copied." : "Its data is newer than the copy.");
    }

    /// <summary>Says why one of its own xattrs forbids the release of a file; null if none does.</summary>
    /// <remarks>A file that a repair has marked may have newer data than its copy of the same data_version.</remarks>
    public static string? WhyKept(InodeDescription file) => file switch
    {
        { IsDamaged: true } => ForMarked(file).Reason,
        { IsPinned: true } => PinnedReason,
        { NeedsNoCopy: true } => NoCopyReason,
        _ => null,
    };

    /// <summary>Says why a file cannot be released now.</summary>
    /// <param name="inode">Its state.</param>
    /// <param name="tag">Its tag, or null.</param>
    /// <param name="isExcluded">Whether the configuration excludes its data.</param>
    /// <param name="settings">What may be released; null: a manual release, which ignores age and size.</param>
    /// <param name="now">The time.</param>
    /// <returns>Null when it can.</returns>
    public static string? WhyNotRelease(
        InodeState inode, FileTag? tag, bool isExcluded, ReleaseSettings? settings, DateTimeOffset now)
    {
        if (!inode.IsFile)
            return "It is not a regular file.";
        if (inode.OnlineBlocks == 0)
            return inode.OfflineBlocks == 0 ? "It takes no space." : "It is released already.";
        if (tag is not { Copy: { } copy, IsBorrowed: false })
            return "There is no copy of it.";
        if (copy.Version != inode.DataVersion || copy.Size != inode.Size)
            return "Its data is newer than the copy.";
        if (isExcluded)
            return ExcludedReason;

        // After a repair, a restore or a rebuild would still look for the copy that was lost.
        if (tag.Record is "")
            return "Its copy is not in the catalogue yet.";
        if (settings is null)
            return null;
        if (settings.WhyKept is not null)
            return settings.WhyKept;
        if (inode.OnlineBlocks <= settings.KeptBlocks)
            return inode.OfflineBlocks == 0 ? KeptFirstReason : "It is released already, apart from release.keepFirst.";
        if (LastUse(inode, tag.UsedAsOf(now), now) <= (now - settings.ReleaseAfter)?.ToUnixTimeSeconds())
            return null;
        if (settings.IsOnlyDue)
            return "No rule releases it yet.";
        if (inode.Size < settings.MinSize)
            return $"It is smaller than release.minSize, {settings.MinSize} bytes.";

        // In seconds: users can set times that DateTimeOffset cannot hold. A use in the future says nothing.
        long used = tag.Used > ClockSkew.LatestAt(now).ToUnixTimeSeconds() ? 0 : tag.Used;
        return LastUse(inode, used, now) > (now - settings.MinAge).ToUnixTimeSeconds()
            ? $"It was used less than {settings.MinAge.TotalHours:0} hours ago (release.minAgeHours)."
            : null;
    }

    /// <summary>The later of a known use and the atime, in seconds since 1970.</summary>
    /// <remarks>An atime far in the future was set by a user, and would keep the file online permanently.</remarks>
    public static long LastUse(InodeState inode, long used, DateTimeOffset now) =>
        inode.Atime is { } atime && atime.Seconds <= now.AddDays(1).ToUnixTimeSeconds()
            ? Math.Max(used, Math.Min(atime.Seconds, now.ToUnixTimeSeconds()))
            : used;
}
