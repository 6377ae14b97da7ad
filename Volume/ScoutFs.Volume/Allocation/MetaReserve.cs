using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Allocation;

/// <summary>Computes how many 64 KiB metadata blocks are reserved so that operations in progress can finish and files
/// can be deleted from a full volume (format §8.4).</summary>
/// <remarks>With 9 GiB of metadata or more, the reserve matches Linux scoutfs. Smaller volumes reserve less, because
/// they would otherwise have no usable space.</remarks>
public static class MetaReserve
{
    /// <summary>The minimum usable size of a metadata device in blocks (1 GiB).</summary>
    public const ulong MinTotalBlocks = 16_384;

    // A shorter list would run out during the transactions that refill it.
    private const ulong MinListBlocks = 2048;

    /// <summary>The number of blocks that space-consuming operations must leave free.</summary>
    /// <param name="totalBlocks">Blocks of the metadata device.</param>
    /// <param name="mounts">The number of mounts of the volume.</param>
    public static ulong Of(ulong totalBlocks, int mounts) => Math.Min(LinuxReserveOf(mounts), totalBlocks / 4);

    /// <summary>The free blocks that a kernel-module leader needs before any file can be created: 3 GiB plus 3.4 GiB
    /// per mount.</summary>
    /// <remarks>It compares its reserve with only one of the two trees of free extents, so each needs that much. The
    /// lists of the leader, the mounts and their merges take as much again.</remarks>
    public static ulong LinuxFreeBlocksOf(int mounts) => 3 * LinuxReserveOf(mounts);

    /// <summary>The fill target of an avail list in blocks, for both the leader and the mounts.</summary>
    public static int ListBlocksOf(ulong totalBlocks) =>
        (int)Math.Clamp(totalBlocks / 16, MinListBlocks, (ulong)FormatConstants.ListBlockEntries);

    /// <summary>The number of free blocks that files can never use on a volume with one mount: the reserve plus the
    /// blocks held in lists.</summary>
    public static ulong UnusableOf(ulong totalBlocks) => Of(totalBlocks, 1) + (3 * (ulong)ListBlocksOf(totalBlocks));

    private static ulong LinuxReserveOf(int mounts) =>
        (2 * (ulong)FormatConstants.ListBlockEntries) + ((ulong)Math.Max(1, mounts) * 18_311);
}
