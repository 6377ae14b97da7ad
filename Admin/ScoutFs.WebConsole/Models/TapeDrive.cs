namespace ScoutFs.WebConsole.Models;

/// <summary>A line of <c>tape drives --json</c>.</summary>
public sealed record TapeDrive(
    string Store, string Drive, string State, string? Barcode, string? Activity, string? Note);
