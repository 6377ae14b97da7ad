namespace ScoutFs.Archiver.Files;

/// <summary>Where the data of a file is.</summary>
/// <param name="Place">"online", "offline" or "partial".</param>
/// <param name="IsPinned">It or a directory above it is pinned.</param>
/// <param name="IsArchived">A store has its current data, or it has none.</param>
internal sealed record ArchiveState(string Place, bool IsPinned, bool IsArchived)
{
    /// <summary>The warning for a file that <see cref="IsInDoubt"/>.</summary>
    public const string Doubt = "Some copies in the archive are missing or damaged, and this command reads no "
        + "checksums. An administrator's \"scoutfs-archiver verify\" names the files.";

    /// <summary>Its copy exists, but may be among those that a check has found corrupt.</summary>
    public bool IsInDoubt { get; init; }
}
