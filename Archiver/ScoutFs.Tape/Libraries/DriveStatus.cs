namespace ScoutFs.Tape.Libraries;

/// <summary>A drive as the mover sees it now.</summary>
/// <param name="Name">The drive, as the configuration names it.</param>
/// <param name="Serial">Its serial number; empty if that is unknown.</param>
/// <param name="Barcode">Its cartridge; null if it has none, or that is unknown.</param>
/// <param name="Activity">What it is being used for; null: it is free.</param>
/// <param name="Fault">Why the mover's host cannot use it; null if it can, or if another host does.</param>
public sealed record DriveStatus(string Name, string Serial, string? Barcode, string? Activity, string? Fault);
