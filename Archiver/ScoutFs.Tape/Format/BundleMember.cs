namespace ScoutFs.Tape.Format;

/// <summary>An object on a tape.</summary>
/// <param name="Entry">The object.</param>
/// <param name="File">The number of its tape file.</param>
/// <param name="Offset">Where its bytes begin in that file.</param>
public sealed record BundleMember(BundleEntry Entry, int File, long Offset);
