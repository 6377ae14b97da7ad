using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>What cleaning found.</summary>
internal sealed record CleanResult
{
    /// <summary>What to report if <see cref="IsPostponed"/> is set.</summary>
    public const string PostponedMessage =
        "Old copies are kept until a later cleaning, because a restore may need them. It is running now, or it was "
        + "killed or used --from in the last two days.";

    /// <summary>Expired copies were kept because of a restore.</summary>
    public bool IsPostponed { get; set; }

    /// <summary>Inodes with copies that have expired by the clock, but not by the <see cref="Format.ClockLog"/>.
    /// </summary>
    public long UnprovedCount { get; set; }

    /// <summary>The clock has jumped; null: it has not.</summary>
    public string? ClockWarning { get; set; }

    /// <summary>What to report besides the counts.</summary>
    public IEnumerable<string> Notices => new[]
    {
        IsPostponed ? PostponedMessage : null,
        ClockWarning,
        UnprovedCount == 0 ? null :
            $"Old copies of {UnprovedCount} files are kept until archivers have seen clean.keepDays pass. If all "
            + $"clocks were right, \"scoutfs-archiver clean --trust-clock\" deletes them now.",
    }.OfType<string>();

    /// <summary>What the cleaning is doing, for a progress line; null: it examines inodes.</summary>
    public string? Phase { get; set; }

    /// <summary>This process may have examined only some inodes.</summary>
    public bool IsIncremental { get; set; }

    /// <summary>Inodes that were examined.</summary>
    public long InodeCount { get; set; }

    /// <summary>How many of these were deleted since the last cleaning.</summary>
    public long DeletedCount { get; set; }

    /// <summary>Copies that were deleted from the archive.</summary>
    public long ForgottenCount { get; set; }

    /// <summary>Their bytes.</summary>
    public long BytesForgotten { get; set; }

    /// <summary>Containers that were rewritten without their dead members.</summary>
    public long RepackedCount { get; set; }

    /// <summary>How many of these were merged with others.</summary>
    public long MergedCount { get; set; }
}
