using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Target;

/// <summary>A copy of the new super block in a free large block, for a later repair that finds both super blocks
/// gone.</summary>
/// <remarks>Nothing refers to it or updates it, so only the uuid and the settings are of use.</remarks>
internal static class SpareSuper
{
    /// <summary>The magic of the large block.</summary>
    public const BlockMagic Magic = (BlockMagic)0x72617073;

    private const int OffsetBytes = FormatConstants.SmallBlockBytes;

    /// <summary>Fills a large block, except for its header.</summary>
    public static void Fill(Span<byte> block, in SuperBlock super)
    {
        block.Clear();
        Disk.Ref<SuperBlock>(block[OffsetBytes..]) = super;
    }

    /// <summary>The copy in a valid large block of any kind; null if it has none.</summary>
    public static SuperBlock? In(ReadOnlySpan<byte> block) =>
        Disk.Ref<BlockHeader>(block).Magic == (uint)Magic ? Disk.Ref<SuperBlock>(block[OffsetBytes..]) : null;
}
