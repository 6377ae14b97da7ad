namespace ScoutFs.Archiver.Volumes;

/// <summary>A range of a file that contains data.</summary>
/// <param name="Offset">First byte.</param>
/// <param name="Length">Bytes.</param>
/// <param name="IsOffline">Whether the range is offline.</param>
internal readonly record struct FileExtent(ulong Offset, ulong Length, bool IsOffline)
{
    /// <summary>The offset of the first byte past the extent.</summary>
    public ulong End => Offset + Length;
}
