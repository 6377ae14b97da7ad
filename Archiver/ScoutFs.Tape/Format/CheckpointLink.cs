namespace ScoutFs.Tape.Format;

/// <summary>Where a checkpoint of a store was written.</summary>
/// <param name="Barcode">The cartridge.</param>
/// <param name="File">The tape file.</param>
/// <param name="Sequence">The sequence of its bundle.</param>
public sealed record CheckpointLink(string Barcode, int File, long Sequence);
