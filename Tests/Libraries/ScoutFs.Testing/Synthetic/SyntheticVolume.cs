using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Synthetic;

/// <summary>A valid, cleanly unmounted volume of any number of files, whose blocks are computed when read.</summary>
/// <remarks>
/// All items are in fs_root. Free space is fragmented in proportion to the volume: 2 free metadata blocks follow every
/// 32 used ones, and 8 free data blocks every 48. Each used data block repeats its blkno as a 64-bit number.
/// </remarks>
public sealed class SyntheticVolume
{
    /// <summary>The fsid of every synthetic volume.</summary>
    public const ulong Fsid = 0x73796e7468657469;

    private const int Small = FormatConstants.SmallBlockBytes;
    private const int Large = FormatConstants.LargeBlockBytes;

    // Block 1 holds the super and quorum blocks, and block 2 the leader's list of the blocks that follow it.
    private const ulong AvailListBlkno = 2;
    private const uint AvailBlocks = 1024;

    private readonly List<(IComputedBlocks Structure, BlockPlacement Placement)> _structures = [];
    private readonly FragmentedLayout _metaLayout;
    private readonly FragmentedLayout _dataLayout;
    private readonly SuperBlock _super;

    /// <summary>Lays out a volume. Time and memory depend only on <see cref="SyntheticShape.Fanout"/>.</summary>
    public SyntheticVolume(SyntheticShape shape)
    {
        Invariant.Require(shape is { Files: > 0, Fanout: >= 2 and <= 100_000_000, FillPercent: >= 2 and <= 95 });
        Invariant.Require(shape is { SpareMetaBlocks: >= 128, SpareDataBlocks: >= 64 });
        Shape = shape;
        int fill = shape.FillPercent;
        ulong usedData = (shape.Files + 1) / 2 * SyntheticShape.OnlineBlocks;
        _dataLayout = new FragmentedLayout(FormatConstants.FirstDataBlkno, 48, 8, (usedData - 1) / 48);
        ulong dataEnd = _dataLayout.BlknoOf(usedData - 1) + 1;
        var fsTree = new SyntheticItems(shape, _dataLayout).Tree();
        _metaLayout = new FragmentedLayout(AvailListBlkno + 1 + AvailBlocks, 32, 2, fsTree.Blocks / 32);

        // The allocator trees take blocks themselves, so the start of the spare blocks is known only afterward.
        ulong metaEnd = 0;
        ulong half = shape.SpareMetaBlocks / 2;
        ulong rest = shape.SpareMetaBlocks - half;
        var srch = new ComputedSrchFile(shape);
        _super.FsRoot = Place(fsTree);
        Srch = srch.FileAt(Add(srch));
        _super.SrchRoot = Place(SrchTree(Srch));
        _super.DataAlloc = PlaceFree(_dataLayout, shape.SpareDataBlocks, () => dataEnd);
        _super.MetaAlloc[0] = PlaceFree(_metaLayout, half, () => metaEnd);
        _super.MetaAlloc[1] = PlaceFree(_metaLayout with { Holes = 0 }, rest, () => metaEnd + half);
        metaEnd = _metaLayout.BlknoOf(UsedMetaBlocks);

        _super.FormatVersion = FormatConstants.MaxFormatVersion;
        "synthetic volume"u8.CopyTo(_super.Uuid);
        _super.Seq = SyntheticShape.SeqOf(shape.Inodes) + 1;
        _super.NextIno = SyntheticShape.DivideUp(SyntheticShape.InoOf(shape.Inodes), FormatConstants.LockGroupSize)
            * FormatConstants.LockGroupSize;
        _super.InodeCount = shape.Inodes;
        _super.TotalMetaBlocks = metaEnd + shape.SpareMetaBlocks;
        _super.TotalDataBlocks = dataEnd + shape.SpareDataBlocks;
        _super.QuorumConfig = QuorumSlot.ConfigOf(shape.Slots, version: 1);
        _super.ServerMetaAvail[0] = new AllocListHead
        {
            Ref = new BlockRef(AvailListBlkno, 1),
            TotalNr = AvailBlocks,
            FirstNr = AvailBlocks,
        };
        Meta = new SyntheticDevice("synthetic-meta", Large, _super.TotalMetaBlocks, metaEnd, ComputeMeta);
        Data = new SyntheticDevice("synthetic-data", Small, _super.TotalDataBlocks, dataEnd, ComputeData);

        AllocRoot PlaceFree(FragmentedLayout layout, ulong tailBlocks, Func<ulong> tailStart) => new()
        {
            TotalLen = (layout.Holes * layout.HoleBlocks) + tailBlocks,
            Root = Place(layout.FreeTree(fill, () => (tailStart(), tailBlocks))),
        };
    }

    /// <summary>The dimensions.</summary>
    public SyntheticShape Shape { get; }

    /// <summary>The metadata device.</summary>
    public SyntheticDevice Meta { get; }

    /// <summary>The data device.</summary>
    public SyntheticDevice Data { get; }

    /// <summary>The super block before any write, without its header and flags.</summary>
    public ref readonly SuperBlock Super => ref _super;

    /// <summary>The 64 KiB blocks of all trees and the srch file before any write.</summary>
    public ulong UsedMetaBlocks { get; private set; }

    /// <summary>The sorted srch file.</summary>
    internal SrchFile Srch { get; }

    /// <summary>The most leaves of an allocator tree that filling or returning a list of free blocks touches.</summary>
    /// <remarks>The list's fragments are a run of items in each of the two indexes. Leaves that were split are half
    /// full, and a run may start in the middle of one. 0 if there are too few fragments for the list, which then comes
    /// from the spare blocks.</remarks>
    internal int LeavesOfList(int blocks)
    {
        ulong fragments = SyntheticShape.DivideUp((ulong)blocks, _metaLayout.HoleBlocks);
        ulong leaves = SyntheticShape.DivideUp(fragments, ItemRun.PerLeaf(FragmentedLayout.ItemBytes, 50)) + 1;
        return _metaLayout.Holes < fragments ? 0 : 2 * (int)leaves;
    }

    internal static void Seal(Span<byte> block, BlockMagic magic, ulong blkno)
    {
        ref var header = ref Disk.Ref<BlockHeader>(block);
        header = new BlockHeader { Magic = (uint)magic, Fsid = Fsid, Seq = 1, Blkno = blkno };
        header.Crc = Crc32C.Compute(block[4..]);
    }

    private ComputedTree SrchTree(SrchFile file)
    {
        return new ComputedTree(Shape.FillPercent, new ItemRun(1, 1, Item));

        int Item(ulong slot, out ItemKey key, Span<byte> value)
        {
            key = new ItemKey(KeyZone.Srch, 0, KeyType.SrchSorted, file.Blocks, file.Ref.Blkno);
            Disk.Ref<SrchFile>(value) = file;
            return Disk.SizeOf<SrchFile>();
        }
    }

    private BtreeRoot Place(ComputedTree tree) => tree.RootAt(Add(tree));

    private BlockPlacement Add(IComputedBlocks structure)
    {
        var placement = new BlockPlacement(_metaLayout, UsedMetaBlocks);
        _structures.Add((structure, placement));
        UsedMetaBlocks += structure.Blocks;
        return placement;
    }

    private void ComputeMeta(ulong blkno, Span<byte> block)
    {
        if (_metaLayout.TryFindUsed(blkno, out ulong used))
        {
            var (structure, placement) = _structures.Last(entry => entry.Placement.FirstUsed <= used);
            structure.Compute(used - placement.FirstUsed, placement, block);
            return;
        }

        block.Clear();
        if (blkno == 1)
        {
            ComputeSuper(block[..Small], SuperBlock.FlagMeta);
            for (int nr = 1; nr <= FormatConstants.QuorumSlots; nr++)
                Seal(block.Slice(nr * Small, Small), BlockMagic.Quorum, FormatConstants.SuperBlkno + (ulong)nr);
        }
        else if (blkno == AvailListBlkno)
        {
            Disk.Ref<AllocListBlock>(block).Nr = AvailBlocks;
            var entries = Disk.Slice<Le64>(block, Disk.SizeOf<AllocListBlock>(), (int)AvailBlocks);
            for (int i = 0; i < entries.Length; i++)
                entries[i] = AvailListBlkno + 1 + (ulong)i;
            Seal(block, BlockMagic.AllocList, blkno);
        }
    }

    private void ComputeData(ulong blkno, Span<byte> block)
    {
        Disk.Slice<Le64>(block, 0, Small / sizeof(ulong)).Fill(_dataLayout.TryFindUsed(blkno, out _) ? blkno : 0);
        if (blkno == FormatConstants.SuperBlkno)
            ComputeSuper(block, 0);
    }

    private void ComputeSuper(Span<byte> block, ulong flags)
    {
        Disk.Ref<SuperBlock>(block) = _super with { Flags = flags };
        Seal(block, BlockMagic.Super, FormatConstants.SuperBlkno);
    }
}
