namespace ScoutFs.Archiver.Stores;

/// <summary>Where an object, or one of its segments, is on removable media.</summary>
/// <param name="Barcode">Its cartridge; null: it has none.</param>
/// <param name="Fault">Why it must not count for a release; null: it may.</param>
internal sealed record Placement(string? Barcode, string? Fault);
