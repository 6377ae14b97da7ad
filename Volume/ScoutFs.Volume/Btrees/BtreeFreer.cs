using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Btrees;

/// <summary>
/// Incrementally frees all blocks of a tree without modifying it or reading its leaves.
/// </summary>
/// <remarks>
/// <para>Progress is a key: in every parent, the children with smaller item keys have been freed, along with their
/// subtrees. Freeing a parent's last child also frees the parent, including at level 1, and any ancestors that have no
/// other children left. Linux scoutfs leaks level 1 blocks; when this class resumes such a tree, it also frees the
/// parent in which Linux scoutfs stopped.</para>
/// <para>The key must be committed atomically with the freed list, because a double free corrupts the allocator.</para>
/// </remarks>
public sealed class BtreeFreer
{
    private readonly BlockCache _cache;
    private readonly BlockRef[] _path = new BlockRef[FormatConstants.MaxBtreeHeight];
    private readonly ItemKey[] _ends = new ItemKey[FormatConstants.MaxBtreeHeight];
    private readonly bool[] _isLast = new bool[FormatConstants.MaxBtreeHeight];

    /// <summary>Creates a worker.</summary>
    public BtreeFreer(BlockCache cache) => _cache = cache;

    /// <summary>Describes the corruption after an error.</summary>
    public Corruption Fault { get; private set; }

    /// <summary>Frees blocks from where an earlier call stopped.</summary>
    /// <param name="root">Root of the tree.</param>
    /// <param name="key">Progress so far: <see cref="ItemKey.Min"/> at first.</param>
    /// <param name="allocator">Receives the freed blocks.</param>
    /// <param name="budgetBlocks">The maximum number of blocks to free. It must exceed the tree's height to guarantee
    /// progress.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>
    /// None, the progress key (<see cref="ItemKey.Max"/> when done) and the number of blocks freed; or Corrupt, Stale,
    /// Io, NoBuffers or Cancelled, with the progress and count up to the error.
    /// </returns>
    public async ValueTask<(FsError Error, ItemKey Key, int Freed)> FreeAsync(
        BtreeRoot root,
        ItemKey key,
        IBlockAllocator allocator,
        int budgetBlocks,
        CancellationToken cancellationToken)
    {
        int freed = 0;
        if (root.Height == 0 || key == ItemKey.Max)
            return (FsError.None, ItemKey.Max, 0);
        if (root.Height > FormatConstants.MaxBtreeHeight || root.Ref.IsNone)
            return (Fail(CorruptionSite.BtreeFreeingRoot, root.Ref.Blkno), key, 0);
        if (root.Height == 1)
        {
            if (budgetBlocks < 1 || allocator.FreedListSlots < 1)
                return (FsError.None, key, 0);
            allocator.Free(root.Ref.Blkno);
            return (FsError.None, ItemKey.Max, 1);
        }

        while (key != ItemKey.Max)
        {
            var error = Descend(root, ref key, out var parent, out var needed);
            if (error != FsError.None)
                return (error, key, freed);
            if (!needed.IsNone)
            {
                var result = await _cache.LoadOrWaitAsync(needed, BlockMagic.Btree, cancellationToken);
                Fault = result.Corruption;
                if (result.Error != FsError.None)
                    return (result.Error, key, freed);
            }
            else if (parent.IsHeld)
            {
                bool hasBudget = FreeChildren(root.Height, parent, ref key, allocator, budgetBlocks, ref freed);
                parent.Dispose();
                if (!hasBudget)
                    break;
            }
        }

        return (FsError.None, key, freed);
    }

    // Leases the level 1 block in which to continue, or advances the key past a parent whose children are all freed.
    private FsError Descend(in BtreeRoot root, ref ItemKey key, out BlockLease parent, out BlockRef needed)
    {
        needed = root.Ref;
        var end = ItemKey.Max;
        bool isLast = true;
        for (int level = root.Height - 1; ; level--)
        {
            if (!_cache.TryGet(needed, BlockMagic.Btree, out parent))
                return FsError.None;
            var block = new BtreeBlock(parent.Bytes);
            if (block.Level != level || block.NrItems == 0)
            {
                parent.Dispose();
                return Fail(CorruptionSite.BtreeFreeingLevel, needed.Blkno);
            }

            _path[level] = needed;
            _ends[level] = end;
            _isLast[level] = isLast;
            needed = default;
            if (level == 1)
                return FsError.None;
            int child = block.LowerBound(key);
            if (child == 0)
            {
                // Another implementation stopped here. It freed this parent together with its last child.
                key = After(end);
                parent.Dispose();
                return FsError.None;
            }

            end = block.Item(child).Key;
            isLast = block.Next(child) == 0;
            needed = Disk.Ref<BlockRef>(block.Value(block.Item(child)));
            parent.Dispose();
        }
    }

    // Returns false when the budget is exhausted.
    private bool FreeChildren(
        int height, in BlockLease parent, ref ItemKey key, IBlockAllocator allocator, int budgetBlocks, ref int freed)
    {
        var block = new BtreeBlock(parent.Bytes);
        int child = block.LowerBound(key);
        while (true)
        {
            // A parent is freed with its last child, recursively. If no child is left, another implementation stopped
            // here: it freed the higher levels but not this level 1 block.
            bool isLast = child != 0 && block.Next(child) == 0;
            int parents = child == 0 ? 1 : isLast ? PendingParents(height) : 0;
            int count = parents + (child == 0 ? 0 : 1);
            if (freed + count > budgetBlocks || allocator.FreedListSlots < count)
                return false;
            if (child != 0)
                allocator.Free(Disk.Ref<BlockRef>(block.Value(block.Item(child))).Blkno);
            for (int level = 1; level <= parents; level++)
                allocator.Free(_path[level].Blkno);
            freed += count;
            if (parents > 0)
            {
                key = After(_ends[parents]);
                return true;
            }

            key = After(block.Item(child).Key);
            child = block.Next(child);
        }
    }

    private static ItemKey After(in ItemKey key) => key == ItemKey.Max ? ItemKey.Max : key.Next();

    private int PendingParents(int height)
    {
        int level = 1;
        while (level + 1 < height && _isLast[level])
            level++;
        return level;
    }

    private FsError Fail(CorruptionSite site, ulong blkno)
    {
        Fault = new Corruption(site, blkno);
        return FsError.Corrupt;
    }
}
