namespace ScoutFs.Driver.Fuse.Operations;

/// <summary>Counters of a mount since it started.</summary>
/// <param name="Operations">FUSE requests.</param>
/// <param name="ReadBytes">Bytes of file data read.</param>
/// <param name="WrittenBytes">Bytes of file data written.</param>
public readonly record struct FuseCounts(ulong Operations, ulong ReadBytes, ulong WrittenBytes);
