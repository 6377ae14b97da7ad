using System;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Target;

/// <summary>Bulk loads one btree of any size (format §17.3).</summary>
/// <remarks>Items come in ascending order. After <see cref="EndLeafAsync"/> they may continue at a lower key, as long
/// as the ranges do not interleave.</remarks>
/// <param name="blocks">The new device.</param>
/// <param name="scratch">Holds the references to each level's blocks.</param>
/// <param name="itemSeq">The seq of every item.</param>
#pragma warning disable CA1001 // FinishAsync disposes the sorters; a repair that fails drops all scratch space.
internal sealed class TreeWriter(TargetBlocks blocks, ScratchSpace scratch, ulong itemSeq)
#pragma warning restore CA1001
{
    // Blocks keep some room, so that the first changes do not split them all.
    private const int LeafBytes = BtreeBlockHeader.LeafHashOffset / 8 * 7;
    private const int ParentItems = 680;
    private const int ItemBytes = 56;

    private readonly (ItemKey Key, int End)[] _items = new (ItemKey, int)[BtreeShape.MaxLeafItems];
    private readonly byte[] _values = new byte[FormatConstants.LargeBlockBytes];
    private RecordSorter _written = new(scratch);
    private int _count;
    private int _bytes;

    /// <summary>The number of items added.</summary>
    public long Items { get; private set; }

    /// <summary>The number of blocks that leaves with so many bytes of items take at least.</summary>
    public static ulong BlocksFor(long itemBytes) => (ulong)(itemBytes / LeafBytes);

    /// <summary>Adds an item.</summary>
    public ValueTask AddAsync(in ItemKey key, ReadOnlySpan<byte> value)
    {
        Invariant.Require(_count == 0 || _items[_count - 1].Key < key);
        int bytes = ItemBytes + ((value.Length + 7) & ~7);
        bool isFull = _bytes + bytes > LeafBytes;
        if (isFull)
            WriteBlock(0);
        Stage(key, value);
        _bytes += bytes;
        Items++;
        return isFull ? DrainAsync() : default;
    }

    /// <summary>Makes the next item start a new leaf.</summary>
    public ValueTask EndLeafAsync()
    {
        if (_count > 0)
            WriteBlock(0);
        return DrainAsync();
    }

    /// <summary>Writes the last leaf and the parents.</summary>
    public async ValueTask<BtreeRoot> FinishAsync()
    {
        await EndLeafAsync();
        for (int level = 1; _written.Count > 0; level++)
        {
            using var children = _written;
            using var reader = await RecordReader.OpenAsync(scratch, children);
            if (children.Count == 1)
                return new BtreeRoot { Ref = reader.Head<BlockRef>(), Height = (byte)level };
            _written = new RecordSorter(scratch);

            // The children are spread evenly, so that no parent is nearly empty.
            for (long parents = (children.Count + ParentItems - 1) / ParentItems; parents > 0; parents--)
            {
                for (long left = (children.Count - reader.Position) / parents; left > 0; left--)
                {
                    Stage(reader.Position == children.Count - 1 ? ItemKey.Max : reader.Key, reader.Value);
                    await reader.AdvanceAsync();
                }

                WriteBlock(level);
                await DrainAsync();
            }
        }

        return default;
    }

    private void Stage(in ItemKey key, ReadOnlySpan<byte> value)
    {
        int start = _count == 0 ? 0 : _items[_count - 1].End;
        value.CopyTo(_values.AsSpan(start));
        _items[_count++] = (key, start + value.Length);
    }

    private void WriteBlock(int level)
    {
        var builder = new BtreeBlockBuilder(blocks.Allocate(out var reference), level);
        for (int i = 0, start = 0; i < _count; start = _items[i++].End)
        {
            var value = _values.AsSpan(start, _items[i].End - start);
            Invariant.Require(builder.TryAdd(_items[i].Key, level == 0 ? itemSeq : 0, 0, value));
        }

        builder.Finish(blocks.Fsid, reference.Blkno, reference.Seq);
        _written.AddStruct(_items[_count - 1].Key, reference);
        (_count, _bytes) = (0, 0);
    }

    private async ValueTask DrainAsync()
    {
        await blocks.DrainAsync();
        await _written.SpillAsync();
    }
}
