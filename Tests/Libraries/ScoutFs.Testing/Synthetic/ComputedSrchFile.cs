using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;

namespace ScoutFs.Testing.Synthetic;

/// <summary>The sorted srch file of all tagged files: first all leaves, then each level above.</summary>
internal sealed class ComputedSrchFile : IComputedBlocks
{
    // Each entry but the first of a block takes 3 bytes.
    private const ulong EntriesPerLeaf = 21_000;
    private const ulong Fanout = FormatConstants.SrchParentRefs;

    private readonly ulong _hash = XattrName.SrchHash(SyntheticShape.SrchName);
    private readonly ulong _firstNode;
    private readonly ulong _entries;
    private readonly List<ulong> _blocksByLevel;

    public ComputedSrchFile(SyntheticShape shape)
    {
        _firstNode = shape.Directories;
        _entries = shape.TaggedFiles;
        _blocksByLevel = [SyntheticShape.DivideUp(_entries, EntriesPerLeaf)];
        while (_blocksByLevel[^1] > 1)
            _blocksByLevel.Add(SyntheticShape.DivideUp(_blocksByLevel[^1], Fanout));
        Blocks = _blocksByLevel.Aggregate(static (sum, count) => sum + count);
    }

    public ulong Blocks { get; }

    public SrchFile FileAt(BlockPlacement placement) => new()
    {
        First = EntryOf(0),
        Last = EntryOf(_entries - 1),
        Ref = placement.RefOf(Blocks - 1),
        Blocks = _blocksByLevel[0],
        Entries = _entries,
        Height = (byte)_blocksByLevel.Count,
    };

    public void Compute(ulong index, BlockPlacement placement, Span<byte> block)
    {
        int level = 0;
        ulong levelStart = 0;
        while (index - levelStart >= _blocksByLevel[level])
            levelStart += _blocksByLevel[level++];
        block.Clear();
        if (level == 0)
        {
            FillLeaf(index * EntriesPerLeaf, block);
        }
        else
        {
            var references = Disk.Slice<BlockRef>(block, Disk.SizeOf<BlockHeader>(), (int)Fanout);
            ulong first = levelStart - _blocksByLevel[level - 1] + ((index - levelStart) * Fanout);
            for (ulong child = first; child < Math.Min(levelStart, first + Fanout); child++)
                references[(int)(child - first)] = placement.RefOf(child);
        }

        SyntheticVolume.Seal(
            block, level == 0 ? BlockMagic.SrchLeaf : BlockMagic.SrchParent, placement.RefOf(index).Blkno);
    }

    private SrchEntry EntryOf(ulong index) =>
        new(_hash, SyntheticShape.InoOf(_firstNode + (index * SyntheticShape.TaggedEvery)), 0);

    private void FillLeaf(ulong first, Span<byte> block)
    {
        ulong end = Math.Min(_entries, first + EntriesPerLeaf);
        var encoded = block[Disk.SizeOf<SrchLeafHeader>()..];
        int bytes = 0;
        SrchEntry previous = default;
        for (ulong index = first; index < end; index++)
        {
            var entry = EntryOf(index);
            bytes += SrchEntryCodec.Encode(encoded[bytes..], previous, entry);
            previous = entry;
        }

        Disk.Ref<SrchLeafHeader>(block) = new SrchLeafHeader
        {
            First = EntryOf(first),
            Last = previous,
            Tail = previous,
            EntryNr = (uint)(end - first),
            EntryBytes = (uint)bytes,
        };
    }
}
