using System.Runtime.InteropServices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Format;

/// <summary>A challenge or stamp that tells a device from its copies: the first 56 bytes of a small block, then zeros
/// (format §2).</summary>
[OnDisk(56)]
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

    /// <summary>In a stamp, a value that no other stamp has; otherwise 0.</summary>
    [At(40)]
    public Le64 Id;

    /// <summary>In a stamp, the ID of the stamp that the metadata device had before it; otherwise 0.</summary>
    [At(48)]
    public Le64 PreviousId;
}
