using System;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>What the leaves below a btree block add up to.</summary>
internal struct TreeSum()
{
    /// <summary>The file system items.</summary>
    public LeafSummary Items = new();

    /// <summary>The number of log trees items.</summary>
    public long Logs;

    /// <summary>The greatest seq in the log trees items.</summary>
    public ulong LogSeq;

    /// <summary>The number of references to blocks that were not found.</summary>
    public long Missing;

    /// <summary>Whether a leaf has the root directory's meta_seq index item.</summary>
    public bool HasRootIndex;

    /// <summary>Whether the block itself looks like the root of an item tree.</summary>
    public bool MayBeRoot;

    /// <summary>Whether the block itself belongs to logs_root.</summary>
    public bool IsOfLogs;

    /// <summary>Includes further leaves.</summary>
    public void Add(in TreeSum other)
    {
        Items.Add(other.Items);
        Logs += other.Logs;
        LogSeq = Math.Max(LogSeq, other.LogSeq);
        Missing += other.Missing;
        HasRootIndex |= other.HasRootIndex;
    }
}

/// <summary>Sums up the tree below each btree block that a scan finds, with one sort for each level.</summary>
internal sealed class TreeSums(ScratchSpace scratch) : IDisposable
{
    /// <summary>Receives a block.</summary>
    /// <param name="root">The block, as the root of a tree.</param>
    /// <param name="sum">What is below it.</param>
    /// <param name="isChild">Whether any parent refers to it.</param>
    public delegate ValueTask Visitor(BtreeRoot root, TreeSum sum, bool isChild);

    /// <summary>A <see cref="TreeSum"/> for each leaf.</summary>
    public RecordSorter Leaves { get; } = new(scratch);

    /// <summary>The references from parents, by the level and identity of the child.</summary>
    public RecordSorter Edges { get; } = new(scratch);

    /// <summary>Adds a leaf.</summary>
    public void AddLeaf(BtreeBlock leaf, in TreeSum sum) => Leaves.AddStruct(KeyOf(0, RefOf(leaf)), sum);

    /// <summary>Adds a parent that has items.</summary>
    public void AddParent(BtreeBlock block)
    {
        var range = LeafSummary.RangeOf(block);
        var edge = new Edge(RefOf(block), range.Last == ItemKey.Max, range.First.Zone == KeyZone.LogTrees);

        // The last part of the key brings together the edges of two copies of one parent.
        ulong tag = unchecked(edge.Parent.Blkno.Value + edge.Parent.Seq.Value);
        for (int i = 0; i < block.NrItems; i++)
        {
            var child = Disk.Ref<BlockRef>(block.Value(block.Item(BtreeBlock.OffsetOf(i))));
            Edges.AddStruct(KeyOf(block.Level - 1, child, tag), edge);
        }
    }

    /// <summary>Ends the input, and visits all blocks, level by level from the leaves.</summary>
    public async ValueTask VisitAsync(RepairContext context, Visitor visit)
    {
        using var edges = await RecordReader.OpenAsync(scratch, Edges);
        var blocks = Leaves;
        for (int level = 0; blocks.Count > 0 || edges.HasRecord; level++)
        {
            var parents = new RecordSorter(scratch);
            using (var reader = await RecordReader.OpenAsync(scratch, blocks))
            {
                while (reader.HasRecord || (edges.HasRecord && edges.Key.Zone == level))
                {
                    context.Progress("searching for the roots", edges.Position, Edges.Count);
                    await JoinAsync(reader, edges, parents, visit);
                }
            }

            if (level > 0)
                blocks.Dispose();
            blocks = parents;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Leaves.Dispose();
        Edges.Dispose();
    }

    private static BlockRef RefOf(BtreeBlock block) => new(block.Header.Header.Blkno, block.Header.Header.Seq);

    private static ItemKey KeyOf(int level, in BlockRef block, ulong tag = 0) =>
        new((byte)level, block.Blkno, 0, block.Seq, tag);

    private static ItemKey BlockOf(in ItemKey key) => new(key.Zone, key.First, 0, key.Second);

    // Passes the sum of the next block, which may be missing, on to its parents.
    private static async ValueTask JoinAsync(
        RecordReader blocks, RecordReader edges, RecordSorter parents, Visitor visit)
    {
        bool isFound = blocks.HasRecord && (!edges.HasRecord || blocks.Key <= edges.Key);
        var key = isFound ? blocks.Key : BlockOf(edges.Key);
        var sum = isFound ? blocks.Head<TreeSum>() : new TreeSum { Missing = 1 };
        if (isFound)
            await blocks.AdvanceAsync();

        // A parent has a record for each child, and a leaf one for each copy.
        for (; blocks.HasRecord && blocks.Key == key; await blocks.AdvanceAsync())
        {
            if (key.Zone > 0)
                sum.Add(blocks.Head<TreeSum>());
        }

        BlockRef? last = null;
        for (; edges.HasRecord && BlockOf(edges.Key) == key; await edges.AdvanceAsync())
        {
            var edge = edges.Head<Edge>();
            if (last?.SameAs(edge.Parent) == true)
                continue;
            last = edge.Parent;
            parents.AddStruct(
                KeyOf(key.Zone + 1, edge.Parent), sum with { MayBeRoot = edge.MayBeRoot, IsOfLogs = edge.IsOfLogs });
            await parents.SpillAsync();
        }

        if (!isFound)
            return;
        var root = new BtreeRoot { Ref = new BlockRef(key.First, key.Second), Height = (byte)(key.Zone + 1) };
        await visit(root, sum, isChild: last is not null);
    }

    private readonly record struct Edge(BlockRef Parent, bool MayBeRoot, bool IsOfLogs);
}
