namespace ScoutFs.WebConsole.Models;

/// <summary>A line of <c>tape list --json</c>.</summary>
public sealed record Cartridge(
    string Store, string Barcode, string State, string Location, long Bytes, string? Note, string? Verified);
