namespace ScoutFs.WebConsole.Models;

/// <summary>A line of <c>versions --json</c>.</summary>
public sealed record ArchivedVersion(
    string Path,
    string Version,
    string Type,
    string State,
    bool Restorable,
    long Size,
    string Archived,
    string? Deleted);
