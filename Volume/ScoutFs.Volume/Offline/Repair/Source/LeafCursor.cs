using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Walks the blocks of a btree in key order, parents first, and continues past lost ones.</summary>
internal sealed class LeafCursor
{
    private readonly SourceBlocks _blocks;
    private readonly Stack<(BlockRef Ref, int Level, KeyRange Range)> _pending = new();
    private readonly ItemKey _from;
    private Memory<byte> _buffer;

    /// <summary>Starts before the root.</summary>
    /// <param name="blocks">The device.</param>
    /// <param name="root">The tree.</param>
    /// <param name="from">Subtrees that end below this key are skipped.</param>
    public LeafCursor(SourceBlocks blocks, in BtreeRoot root, in ItemKey from = default)
    {
        (_blocks, _from) = (blocks, from);
        if (root.Height > 0 || !root.Ref.IsNone)
            _pending.Push((root.Ref, root.Height > 0 ? root.Height - 1 : byte.MaxValue, KeyRange.All));
    }

    /// <summary>The tree is an old version, so a lost block does not count as damage.</summary>
    public bool IsOld { get; init; }

    /// <summary>The number of the current block.</summary>
    public ulong Blkno { get; private set; }

    /// <summary>The level that it should have.</summary>
    public int Level { get; private set; }

    /// <summary>The keys that it is responsible for.</summary>
    public KeyRange Range { get; private set; }

    /// <summary>Its condition.</summary>
    public BlockState State { get; private set; }

    /// <summary>Whether it was read from its own location.</summary>
    public bool IsInPlace { get; private set; }

    /// <summary>Whether it is a leaf that can be used.</summary>
    public bool IsAtLeaf => Level == 0 && State != BlockState.Lost;

    /// <summary>The block, unless it is lost.</summary>
    public BtreeBlock Block => new(_buffer.Span);

    /// <summary>Reads the next block.</summary>
    /// <returns>False at the end.</returns>
    public async ValueTask<bool> MoveNextAsync()
    {
        if (!_pending.TryPop(out var next))
            return false;
        if (_buffer.IsEmpty)
            _buffer = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
        (Blkno, Level, Range) = (next.Ref.Blkno, next.Level, next.Range);
        State = IsOld
            ? await _blocks.ProbeAsync(next.Ref, BlockMagic.Btree, _buffer)
            : await _blocks.ReadAsync(next.Ref, BlockMagic.Btree, _buffer);
        if (State != BlockState.Lost && !TryEnter())
            State = BlockState.Lost;
        IsInPlace = State != BlockState.Lost && !_blocks.IsMisplaced(next.Ref);
        return true;
    }

    private bool TryEnter()
    {
        var block = Block;
        if (block.Level != Level)
            return false;
        if (block.NrItems > 0
            && !Range.Contains(new KeyRange(block.Item(block.First()).Key, block.Item(block.Last()).Key)))
        {
            return false;
        }

        for (int at = Level > 0 ? block.Last() : 0; at != 0 && block.Item(at).Key >= _from;)
        {
            ref readonly var item = ref block.Item(at);
            at = block.Previous(at);
            var first = at == 0 ? Range.First : block.Item(at).Key.Next();
            _pending.Push((Disk.Ref<BlockRef>(block.Value(item)), Level - 1, new KeyRange(first, item.Key)));
        }

        return true;
    }
}
