using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Testing.Synthetic;

/// <summary>A structure whose 64 KiB blocks are computed from their index. Thread-safe.</summary>
internal interface IComputedBlocks
{
    ulong Blocks { get; }

    void Compute(ulong index, BlockPlacement placement, Span<byte> block);
}

/// <summary>Where the blocks of one structure are: in the used blocks of a layout, from the given one on.</summary>
internal readonly record struct BlockPlacement(FragmentedLayout Layout, ulong FirstUsed)
{
    public BlockRef RefOf(ulong index) => new(Layout.BlknoOf(FirstUsed + index), 1);
}
