namespace ScoutFs.Archiver.Files;

/// <summary>What <c>versions</c> prints of an <see cref="ArchivedVersion"/>. Times are in seconds since 1970.</summary>
/// <param name="Id">Its ID.</param>
/// <param name="Type">"file", "directory", "symlink" or "special".</param>
/// <param name="State">"current", "old", "moved", "deleted" or "unknown".</param>
/// <param name="IsRestorable">The archive has its data.</param>
/// <param name="Size">Its length; 0 unless it is a regular file.</param>
/// <param name="Archived">When it was first recorded.</param>
/// <param name="Mtime">Its mtime.</param>
/// <param name="Sha256">The checksum of its copy.</param>
/// <param name="Deleted">When a cleaning found its inode deleted.</param>
internal sealed record VersionRow(
    string Id,
    string Type,
    string State,
    bool IsRestorable,
    ulong Size,
    long Archived,
    long Mtime,
    string? Sha256,
    long? Deleted);
