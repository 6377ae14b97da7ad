namespace ScoutFs.Archiver.Moving;

/// <summary>What cleaning found.</summary>
internal sealed record CleanResult
{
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
