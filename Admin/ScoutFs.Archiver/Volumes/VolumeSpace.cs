namespace ScoutFs.Archiver.Volumes;

/// <summary>A mounted volume as a whole.</summary>
/// <param name="Fsid">Its number.</param>
/// <param name="CommittedSeq">Changes up to this seq are durable.</param>
/// <param name="TotalBlocks">Blocks of the data device, of 4 KiB.</param>
/// <param name="FreeBlocks">Of these, free ones.</param>
internal sealed record VolumeSpace(ulong Fsid, ulong CommittedSeq, ulong TotalBlocks, ulong FreeBlocks)
{
    /// <summary>Used part of the data device, 0..100.</summary>
    public double UsedPercent => TotalBlocks == 0 ? 0 : 100.0 * (TotalBlocks - FreeBlocks) / TotalBlocks;
}
