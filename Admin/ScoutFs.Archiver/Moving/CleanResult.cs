namespace ScoutFs.Archiver.Moving;

/// <summary>What cleaning found.</summary>
internal sealed record CleanResult
{
    /// <summary>What to report if <see cref="IsPostponed"/> is set.</summary>
    public const string PostponedMessage =
        "Old copies are kept until a later cleaning, because a restore may need them. It is running now, or it was "
        + "killed or used --from in the last two days.";

    /// <summary>Expired copies were kept because of a restore.</summary>
    public bool IsPostponed { get; set; }

    /// <summary>Inodes in the catalogue.</summary>
    public long InodeCount { get; set; }

    /// <summary>How many of these were deleted since the last cleaning.</summary>
    public long DeletedCount { get; set; }

    /// <summary>Copies that were deleted from the archive.</summary>
    public long ForgottenCount { get; set; }

    /// <summary>Their bytes.</summary>
    public long BytesForgotten { get; set; }

    /// <summary>Containers that were rewritten without their dead members.</summary>
    public long RepackedCount { get; set; }
}
