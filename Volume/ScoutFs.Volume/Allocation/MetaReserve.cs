using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Allocation;

/// <summary>How many metadata blocks of 64 KiB stay free, so that what began can end and files can be removed from a
/// full volume (format §8.4).</summary>
/// <remarks>A volume of 9 GiB of metadata or more keeps what Linux keeps. Smaller ones keep less, or nothing would be
/// left of them.</remarks>
public static class MetaReserve
{
    /// <summary>Least blocks of a volume that can be used: 1 GiB.</summary>
    public const ulong MinTotalBlocks = 16_384;

    // Below this a list would not outlast the transactions that it is refilled in.
    private const ulong MinListBlocks = 2048;

    /// <summary>Blocks that changes which take space leave free.</summary>
    /// <param name="totalBlocks">Blocks of the metadata device.</param>
    /// <param name="mounts">Mounts of the volume.</param>
    public static ulong Of(ulong totalBlocks, int mounts) => Math.Min(
        (2 * (ulong)FormatConstants.ListBlockEntries) + ((ulong)Math.Max(1, mounts) * 18_311), totalBlocks / 4);

    /// <summary>Blocks that a list of free blocks is filled up to, for the leader itself and for mounts.</summary>
    public static int ListBlocksOf(ulong totalBlocks) =>
        (int)Math.Clamp(totalBlocks / 16, MinListBlocks, (ulong)FormatConstants.ListBlockEntries);

    /// <summary>Free blocks that no file of a volume with one mount ever gets: the reserve, and what lies in
    /// lists.</summary>
    public static ulong UnusableOf(ulong totalBlocks) => Of(totalBlocks, 1) + (3 * (ulong)ListBlocksOf(totalBlocks));
}
