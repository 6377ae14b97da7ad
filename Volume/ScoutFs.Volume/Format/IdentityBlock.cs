using System.Runtime.InteropServices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Format;

/// <summary>A challenge or stamp that tells a device from its copies: the first 40 bytes of a small block, then zeros
/// (format §2).</summary>
[OnDisk(40)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct IdentityBlock
{
    /// <summary>Value of the header's magic.</summary>
    public const uint Magic = 0x6e656469;

    /// <summary>Small blkno of the first challenge, on both devices.</summary>
    public const ulong ChallengeBlkno = 9;

    /// <summary>Number of blocks for challenges.</summary>
    public const ulong ChallengeBlocks = 5;

    /// <summary>Small blkno of the stamp, on both devices.</summary>
    public const ulong StampBlkno = 14;

    /// <summary>Block header. Its seq counts a mount's challenges; in a stamp it is a committed seq of the volume.
    /// </summary>
    [At(0)]
    public BlockHeader Header;

    /// <summary>In a challenge, the writer's rid; in a stamp, the checksum of the data device's super block.</summary>
    [At(32)]
    public Le64 Owner;
}
