using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>What cleaning found.</summary>
internal sealed record CleanResult
{
    /// <summary>What to report if <see cref="IsPostponed"/> is set.</summary>
    public const string PostponedMessage =
        "Old copies are kept until a later cleaning, because a restore may need them. It is running now, or it was "
        + "killed or used --from, and archivers have not seen two days pass since. If all clocks were right, "
        + "\"scoutfs-archiver clean --trust-clock\" goes by the clock alone.";

    /// <summary>Expired copies were kept because of a restore.</summary>
    public bool IsPostponed { get; set; }

    /// <summary>Inodes with copies that have expired by the clock, but not by the <see cref="Format.ClockLog"/>.
    /// </summary>
    public long UnprovedCount { get; set; }

    /// <summary>The rules of <c>--shorten</c>, which a command that deletes those copies must name again.</summary>
    public IReadOnlyCollection<string> Shortened { get; init; } = [];

    /// <summary>The clock has jumped; null: it has not.</summary>
    public string? ClockWarning { get; set; }

    /// <summary>What to report besides the counts.</summary>
    public IEnumerable<string> Notices => new[]
    {
        IsPostponed ? PostponedMessage : null,
        ClockWarning,
        UnprovedCount == 0 ? null :
            $"Old copies of {UnprovedCount} files are kept until archivers have seen their retention period pass. A "
            + "rule's new --keep counts from the first cleaning after the change. If all clocks were right, "
            + $"\"scoutfs-archiver clean {string.Concat(Shortened.Select(rule => $"--shorten {rule} "))}"
            + "--trust-clock\" deletes them now.",
    }.Concat(Remarks).OfType<string>().Distinct();

    /// <summary>What the cleaning is doing, for a progress line; null: it examines inodes.</summary>
    public string? Phase { get; set; }

    /// <summary>This process may have examined only some inodes.</summary>
    public bool IsIncremental { get; set; }

    /// <summary>All inodes were examined.</summary>
    public bool HasSwept { get; set; }

    /// <summary>Other things that keep copies in the archive.</summary>
    public List<string?> Remarks { get; } = [];

    /// <summary>Inodes that were examined.</summary>
    public long InodeCount { get; set; }

    /// <summary>How many of these were deleted since the last cleaning.</summary>
    public long DeletedCount { get; set; }

    /// <summary>Versions that can no longer be restored. A container may keep their bytes for longer.</summary>
    public long ExpiredCount { get; set; }

    /// <summary>Copies that were deleted from the archive.</summary>
    public long ForgottenCount { get; set; }

    /// <summary>Their bytes.</summary>
    public long BytesForgotten { get; set; }

    /// <summary>Containers that were rewritten without their dead members.</summary>
    public long RepackedCount { get; set; }

    /// <summary>How many of these were merged with others.</summary>
    public long MergedCount { get; set; }

    /// <summary>The objects that were deleted from stores which rules no longer name, and their bytes.</summary>
    public (long Count, long Bytes) Surplus { get; set; }

    /// <summary>Some such objects could not be deleted.</summary>
    public bool KeepsSurplus { get; set; }

    /// <summary>Counts an entry of the plan.</summary>
    public void Add(Deletion entry)
    {
        (ForgottenCount, BytesForgotten) = (ForgottenCount + entry.Copies, BytesForgotten + entry.Bytes);
        RepackedCount += entry.Action == Deletion.Delete ? 0 : 1;
        MergedCount += entry.Action == Deletion.Merge ? 1 : 0;
    }

    /// <summary>The counts as a line.</summary>
    public string Describe(bool isDry) =>
        $"{InodeCount} inodes {(IsIncremental ? "examined" : "in the catalogue")}, {DeletedCount} deleted since the "
        + $"last cleaning; {ForgottenCount} old copies {(isDry ? "would be " : "")}deleted "
        + $"({ByteText.Of(BytesForgotten)})"
        + (RepackedCount == 0 ? "" : $", {RepackedCount} containers {(isDry ? "would be " : "")}repacked")
        + (MergedCount == 0 ? "" : $", {MergedCount} of them merged")
        + (Surplus.Count == 0 ? ""
            : $"; {Surplus.Count} surplus objects {(isDry ? "would be " : "")}deleted ({ByteText.Of(Surplus.Bytes)})");
}
