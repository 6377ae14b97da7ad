namespace ScoutFs.Archiver.TapeStores;

/// <summary>A checkpoint on a cartridge.</summary>
/// <param name="Sequence">The sequence of its bundle.</param>
/// <param name="File">Its tape file.</param>
/// <param name="Digest">Of the objects whose change needs a new checkpoint; empty: unknown.</param>
internal sealed record CheckpointPlace(long Sequence, int File, string Digest);
