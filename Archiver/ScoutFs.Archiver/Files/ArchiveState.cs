namespace ScoutFs.Archiver.Files;

/// <summary>Where the data of a file is.</summary>
/// <param name="Place">"online", "offline" or "partial".</param>
/// <param name="IsPinned">It or a directory above it is pinned.</param>
/// <param name="IsArchived">A store has its current data, or it has none.</param>
internal sealed record ArchiveState(string Place, bool IsPinned, bool IsArchived);
