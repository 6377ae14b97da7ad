namespace ScoutFs.Volume.Offline.Repair;

/// <summary>A range of a device.</summary>
/// <param name="Start">Its first byte.</param>
/// <param name="End">The byte after its last.</param>
public readonly record struct ByteRange(ulong Start, ulong End)
{
    /// <summary>Whether it has a byte in common with another range.</summary>
    public bool Overlaps(in ByteRange other) => Start < other.End && other.Start < End;
}
