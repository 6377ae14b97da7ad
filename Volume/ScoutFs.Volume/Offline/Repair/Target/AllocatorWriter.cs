using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Target;

/// <summary>Writes the allocators of the new device, which have the same form as after mkfs (format §15).</summary>
internal static class AllocatorWriter
{
    /// <summary>Writes the tree of free data extents.</summary>
    /// <param name="blocks">The new device.</param>
    /// <param name="scratch">Where the items are.</param>
    /// <param name="items">Both items of each extent.</param>
    /// <param name="freeBlocks">The sum of their lengths.</param>
    public static async ValueTask<AllocRoot> WriteDataAsync(
        TargetBlocks blocks, ScratchSpace scratch, RecordSorter items, ulong freeBlocks)
    {
        var tree = new TreeWriter(blocks, scratch, itemSeq: 0);
        using var reader = await RecordReader.OpenAsync(scratch, items);
        for (; reader.HasRecord; await reader.AdvanceAsync())
            await tree.AddAsync(reader.Key, default);
        return new AllocRoot { TotalLen = freeBlocks, Root = await tree.FinishAsync() };
    }

    /// <summary>Writes the last blocks: the leader's avail list, and two trees that share the rest of the
    /// device.</summary>
    /// <returns>The super block with these allocators.</returns>
    public static async ValueTask<SuperBlock> WriteMetaAsync(TargetBlocks blocks, SuperBlock super)
    {
        const ulong OwnBlocks = 3;
        ulong firstAvail = blocks.NextBlkno + OwnBlocks;
        ulong firstFree = firstAvail + TargetBlocks.AvailBlocks;
        ulong middle = firstFree + ((blocks.TotalBlocks - firstFree + blocks.MarginBlocks + 1) / 2);
        var margin = (FormatConstants.FirstMetaBlkno, FormatConstants.FirstMetaBlkno + blocks.MarginBlocks);
        super.ServerMetaAvail[0] = WriteList(blocks, firstAvail);
        await blocks.DrainAsync();
        super.MetaAlloc[0] = WriteExtents(blocks, [(firstFree, middle)]);
        await blocks.DrainAsync();
        super.MetaAlloc[1] = WriteExtents(blocks, [margin, (middle, blocks.TotalBlocks)]);
        await blocks.WriteAsync();
        super.TotalMetaBlocks = blocks.TotalBlocks;
        return super;
    }

    private static AllocListHead WriteList(TargetBlocks blocks, ulong first)
    {
        var block = blocks.Allocate(out var reference);
        block.Clear();
        Disk.Ref<AllocListBlock>(block).Nr = TargetBlocks.AvailBlocks;
        var entries = Disk.Slice<Le64>(block, Disk.SizeOf<AllocListBlock>(), (int)TargetBlocks.AvailBlocks);
        for (int i = 0; i < entries.Length; i++)
            entries[i] = first + (ulong)i;
        blocks.Seal(block, BlockMagic.AllocList, reference);
        return new AllocListHead
        {
            Ref = reference,
            TotalNr = TargetBlocks.AvailBlocks,
            FirstNr = TargetBlocks.AvailBlocks,
        };
    }

    private static AllocRoot WriteExtents(TargetBlocks blocks, (ulong First, ulong End)[] extents)
    {
        var builder = new BtreeBlockBuilder(blocks.Allocate(out var reference), level: 0);
        var keys = extents.SelectMany(static free => (ItemKey[])
        [
            Keys.FreeByLocation(free.End - 1, free.End - free.First),
            Keys.FreeBySize(free.End - 1, free.End - free.First),
        ]);
        foreach (var key in keys.Order())
            Invariant.Require(builder.TryAdd(key, 0, 0, default));
        builder.Finish(blocks.Fsid, reference.Blkno, reference.Seq);
        ulong total = extents.Aggregate(0UL, static (sum, free) => sum + free.End - free.First);
        return new AllocRoot { TotalLen = total, Root = new BtreeRoot { Ref = reference, Height = 1 } };
    }
}
