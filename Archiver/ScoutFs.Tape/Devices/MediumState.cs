namespace ScoutFs.Tape.Devices;

/// <summary>The restrictions of the loaded cartridge.</summary>
public sealed record MediumState(bool IsWriteProtected, bool IsWorm);
