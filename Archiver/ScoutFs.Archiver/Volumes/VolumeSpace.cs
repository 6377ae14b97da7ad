namespace ScoutFs.Archiver.Volumes;

/// <summary>The identity, committed seq and free space of a mounted volume.</summary>
/// <param name="Fsid">Its FSID.</param>
/// <param name="CommittedSeq">Changes up to this seq are durable.</param>
/// <param name="TotalBlocks">The size of the data device in 4 KiB blocks.</param>
/// <param name="FreeBlocks">The number of free blocks.</param>
internal sealed record VolumeSpace(ulong Fsid, ulong CommittedSeq, ulong TotalBlocks, ulong FreeBlocks)
{
    /// <summary>Used bytes of the data device.</summary>
    public ulong UsedBytes => (TotalBlocks - ulong.Min(TotalBlocks, FreeBlocks)) * 4096;

    /// <summary>Used part of the data device, 0..100.</summary>
    public double UsedPercent => TotalBlocks == 0 ? 0 : 100.0 * (TotalBlocks - FreeBlocks) / TotalBlocks;
}
