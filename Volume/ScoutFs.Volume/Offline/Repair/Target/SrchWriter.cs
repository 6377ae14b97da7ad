using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;

namespace ScoutFs.Volume.Offline.Repair.Target;

/// <summary>Writes all srch entries as one sorted file (format §12).</summary>
internal sealed class SrchWriter(TargetBlocks blocks, ScratchSpace scratch)
{
    private readonly byte[] _encoded = new byte[FormatConstants.LargeBlockBytes];
    private List<BlockRef> _level = [];
    private SrchLeafHeader _leaf;
    private SrchFile _file;

    /// <summary>Writes the file and the srch root.</summary>
    /// <param name="entries">Keys whose first, second and third parts are hash, inode and ID.</param>
    public async ValueTask<BtreeRoot> WriteAsync(RecordSorter entries)
    {
        if (entries.Count == 0)
            return default;
        using var reader = await RecordReader.OpenAsync(scratch, entries);
        for (; reader.HasRecord; await reader.AdvanceAsync())
        {
            if (_leaf.EntryBytes >= FormatConstants.SrchLastEntryStart)
                await WriteLeafAsync();
            Add(new SrchEntry(reader.Key.First, reader.Key.Second, reader.Key.Third));
        }

        await WriteLeafAsync();
        _file.Blocks = (ulong)_level.Count;
        for (_file.Height = 1; _level.Count > 1; _file.Height++)
        {
            var children = _level;
            _level = [];
            foreach (var some in children.Chunk(FormatConstants.SrchParentRefs))
                await WriteParentAsync(some);
        }

        _file.Ref = _level[0];
        var root = new TreeWriter(blocks, scratch, itemSeq: 0);
        await root.AddAsync(
            new ItemKey(KeyZone.Srch, 0, KeyType.SrchSorted, _file.Blocks, _file.Ref.Blkno), Disk.Bytes(in _file));
        return await root.FinishAsync();
    }

    private void Add(in SrchEntry entry)
    {
        if (_file.Entries == 0)
            _file.First = entry;
        if (_leaf.EntryNr == 0)
            _leaf.First = entry;
        var into = _encoded.AsSpan((int)_leaf.EntryBytes.Value);
        _leaf.EntryBytes += (uint)SrchEntryCodec.Encode(into, _leaf.Tail, entry);
        _file.Last = _leaf.Last = _leaf.Tail = entry;
        _leaf.EntryNr++;
        _file.Entries++;
    }

    private ValueTask WriteLeafAsync()
    {
        var block = blocks.Allocate(out var reference);
        block.Clear();
        Disk.Ref<SrchLeafHeader>(block) = _leaf;
        _encoded.AsSpan(0, (int)_leaf.EntryBytes.Value).CopyTo(SrchRadix.Encoded(block));
        blocks.Seal(block, BlockMagic.SrchLeaf, reference);
        _level.Add(reference);
        _leaf = default;
        return blocks.DrainAsync();
    }

    private ValueTask WriteParentAsync(BlockRef[] children)
    {
        var block = blocks.Allocate(out var reference);
        block.Clear();
        children.CopyTo(SrchRadix.Refs(block));
        blocks.Seal(block, BlockMagic.SrchParent, reference);
        _level.Add(reference);
        return blocks.DrainAsync();
    }
}
