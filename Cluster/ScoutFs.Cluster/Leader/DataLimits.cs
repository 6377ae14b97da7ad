using System;
using System.Numerics;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Leader;

/// <summary>Watermarks of a mount's data allocator, in blocks of 4 KiB.</summary>
/// <param name="Target">Free blocks after a refill.</param>
/// <param name="RefillBelow">The leader refills an allocator that has fewer.</param>
/// <param name="LowBelow">The leader sets the low flag if a refill leaves fewer.</param>
internal readonly record struct DataLimits(ulong Target, ulong RefillBelow, ulong LowBelow)
{
    // 1 GiB.
    private const ulong MaxLowBlocks = 262144;

    // 256 MiB. A mount's used blocks are replaced in batches of this size, with recently freed blocks if there are any.
    private const ulong PortionBlocks = 65536;

    // 256 MiB. With fewer blocks and no low flag, a Linux mount does nothing but commit and request a new transaction.
    private const ulong LinuxMinBlocks = 65536;

    // 16 MiB that a Linux mount can allocate between two such commits.
    private const ulong LinuxMarginBlocks = 4096;

    /// <summary>Computes the watermarks. On a small shared volume, the first mount must leave space for the others.
    /// </summary>
    /// <param name="super">The volume.</param>
    /// <param name="mayBeLinux">The mount may run the kernel module.</param>
    public static DataLimits Of(in SuperBlock super, bool mayBeLinux)
    {
        int slots = BitOperations.PopCount(QuorumSlot.MaskOf(super.QuorumConfig));
        ulong minBlocks = mayBeLinux ? LinuxMinBlocks : 0;
        ulong minTarget = mayBeLinux ? LinuxMinBlocks + LinuxMarginBlocks : PortionBlocks;
        ulong target = slots < 2
            ? DataPlacement.Target
            : Math.Clamp(super.TotalDataBlocks / ((ulong)slots + 1), minTarget, DataPlacement.Target);
        return new DataLimits(
            target,
            Math.Max(minBlocks, target - Math.Min(PortionBlocks, target / 4) + 1),
            Math.Max(minBlocks, Math.Min(MaxLowBlocks, target / 4)));
    }
}
