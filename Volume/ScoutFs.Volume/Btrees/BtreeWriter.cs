using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Btrees;

/// <summary>Modifies a btree copy-on-write, in two passes.</summary>
/// <remarks>
/// <para><b>Prepare</b> descends to the leaf and leases every clean block that the change may touch, including, for a
/// removal, the sibling that an underfilled block would take items from. It also checks that there are enough blocks
/// and buffers for the worst case. It modifies nothing and is retried until all blocks are cached. <b>Apply</b> then
/// descends again, dirtying, splitting and joining from the top down, so that a parent always has space for one more
/// reference. It never misses the cache and cannot fail.</para>
/// <para>Apply uses the sibling that prepare chose, even if a join higher up has since given the block another one.
/// Items always move from the sibling into the block on the path, so the two remain children of the same parent.</para>
/// <para>Not thread-safe: the instance, its writer and its allocator belong to one transaction.</para>
/// </remarks>
public sealed partial class BtreeWriter : IDisposable
{
    // A value length that reserves no space, used when the item is about to be removed.
    private const int NoValue = -1;

    private readonly BlockCache _cache;
    private readonly Counters _counters;
    private readonly BlockWriter _writer;
    private readonly IBlockAllocator _allocator;
    private readonly BlockLease[] _leases = new BlockLease[3 * FormatConstants.MaxBtreeHeight];
    private readonly BlockRef[] _siblings = new BlockRef[FormatConstants.MaxBtreeHeight];
    private readonly byte[] _scratch = new byte[FormatConstants.LargeBlockBytes];
    private int _leaseCount;

    /// <summary>Creates a writer of trees.</summary>
    public BtreeWriter(BlockCache cache, BlockWriter writer, IBlockAllocator allocator)
    {
        _cache = cache;
        _counters = cache.Counters;
        _writer = writer;
        _allocator = allocator;
    }

    /// <summary>Describes the corruption after an error.</summary>
    public Corruption Fault { get; private set; }

    private enum Change
    {
        Insert,
        Remove,
    }

    /// <summary>Adds or replaces an item.</summary>
    /// <param name="root">Root of the tree; its new version is returned.</param>
    /// <param name="key">Key.</param>
    /// <param name="seq">Version of the item, 0 in trees that have none.</param>
    /// <param name="flags">Flags of the item.</param>
    /// <param name="value">Value, at most 896 bytes.</param>
    /// <param name="cancellationToken">Checked while blocks are read, never after modification has begun.</param>
    /// <returns>None and the new root; NoSpace, Corrupt, Stale, Io, NoBuffers or Cancelled and the old root.</returns>
    public async ValueTask<(FsError Error, BtreeRoot Root)> ForceAsync(
        BtreeRoot root,
        ItemKey key,
        ulong seq,
        byte flags,
        ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken)
    {
        var error = await PrepareAsync(root, key, Change.Insert, cancellationToken);
        if (error == FsError.None)
            ApplyForce(ref root, key, seq, flags, value.Span);
        ReleaseLeases();
        return (error, root);
    }

    /// <summary>Removes an item.</summary>
    /// <param name="root">Root of the tree; its new version is returned.</param>
    /// <param name="key">Key.</param>
    /// <param name="cancellationToken">Checked while blocks are read, never after modification has begun.</param>
    /// <returns>None and the new root; NotFound, NoSpace, Corrupt, Stale, Io, NoBuffers or Cancelled and the old
    /// root.</returns>
    public async ValueTask<(FsError Error, BtreeRoot Root)> RemoveAsync(
        BtreeRoot root, ItemKey key, CancellationToken cancellationToken)
    {
        var error = await PrepareAsync(root, key, Change.Remove, cancellationToken);
        if (error == FsError.None && !ContainsKey(root, key))
            error = FsError.NotFound;
        if (error == FsError.None)
            ApplyRemove(ref root, key);
        ReleaseLeases();
        return (error, root);
    }

    /// <inheritdoc/>
    public void Dispose() => ReleaseLeases();

    private async ValueTask<FsError> PrepareAsync(
        BtreeRoot root, ItemKey key, Change change, CancellationToken cancellationToken, bool isFsRoot = false)
    {
        while (true)
        {
            ReleaseLeases();
            var error = Prepare(root, key, change, out var needed);
            if (needed.IsNone)
                return error;
            _counters.Add(Counter.BtreeWalkRestart);
            var result = await _cache.LoadOrWaitAsync(needed, BlockMagic.Btree, cancellationToken);
            Fault = result.Corruption;
            if (isFsRoot && _isAtSibling && IsCorruptLeaf(result.Error))
                _corruptSibling = needed;
            else if (result.Error != FsError.None)
                return result.Error;
        }
    }

    // If it returns None with needed set, the caller loads that block and prepares again.
    private FsError Prepare(in BtreeRoot root, in ItemKey key, Change change, out BlockRef needed)
    {
        needed = default;
        _counters.Add(Counter.BtreeWalk);
        Array.Clear(_siblings);
        (_isAtLeaf, _isAtSibling) = (false, false);
        if (root.Height > FormatConstants.MaxBtreeHeight || (root.Height == 0) != root.Ref.IsNone)
            return Fail(CorruptionSite.BtreeWriterRootShape, root.Ref.Blkno);

        // Worst cases: an insertion copies and splits one block per level and grows the tree; a removal copies one
        // block and its sibling per level.
        int worst = (2 * root.Height) + 2;
        if (root.Height + 1 > FormatConstants.MaxBtreeHeight)
            return FsError.NoSpace;
        if (_allocator.AvailableBlocks < worst || _allocator.FreedListSlots < worst || _writer.DirtyCapacity < worst)
            return FsError.NoSpace;

        var start = ItemKey.Min;
        var end = ItemKey.Max;
        var blockRef = root.Ref;
        for (int level = root.Height - 1; level >= 0; level--)
        {
            if (!TryPin(blockRef, out var bytes))
            {
                needed = blockRef;
                return FsError.None;
            }

            var block = new BtreeBlock(bytes);
            if (block.Level != level)
            {
                _counters.Add(Counter.CorruptBtreeBlockLevel);
                return Fail(CorruptionSite.BtreeWriterLevel, blockRef.Blkno);
            }

            int first = block.First();
            if (first != 0 && (block.Item(first).Key < start || block.Item(block.Last()).Key > end))
                return Fail(CorruptionSite.BtreeWriterKeyRange, blockRef.Blkno);
            if (level == 0)
                break;
            int child = block.LowerBound(key);
            if (child == 0)
            {
                _counters.Add(Counter.CorruptBtreeNoChildRef);
                return Fail(CorruptionSite.BtreeWriterNoChild, blockRef.Blkno);
            }

            int previous = block.Previous(child);
            if (previous != 0)
                start = block.Item(previous).Key.Next();
            end = block.Item(child).Key;
            blockRef = Child(block, child);
            (_isAtLeaf, _leafEnd) = (level == 1, end);
            if (change == Change.Remove && !TryPinSibling(block, child, blockRef, level - 1, out needed))
                return needed.IsNone ? Fail(CorruptionSite.BtreeWriterSibling, blockRef.Blkno) : FsError.None;
        }

        return FsError.None;
    }

    // Pins the sibling of an underfilled child. Returns false if a block must be loaded (needed) or the sibling has the
    // wrong level.
    private bool TryPinSibling(
        in BtreeBlock parent, int child, in BlockRef childRef, int level, out BlockRef needed)
    {
        needed = default;
        if (!TryPin(childRef, out var childBytes))
        {
            needed = childRef;
            return false;
        }

        if (new BtreeBlock(childBytes).Header.TotalItemBytes >= BtreeBlockEditor.JoinBytes)
            return true;
        int sibling = parent.Previous(child);
        if (sibling == 0)
            sibling = parent.Next(child);
        if (sibling == 0)
            return true;
        var siblingRef = Child(parent, sibling);
        if (siblingRef.Blkno == _corruptSibling.Blkno && siblingRef.Seq == _corruptSibling.Seq)
            return true;
        if (!TryPin(siblingRef, out var bytes))
        {
            _isAtSibling = true;
            needed = siblingRef;
            return false;
        }

        _siblings[level] = siblingRef;
        return new BtreeBlock(bytes).Level == level;
    }

    private bool ContainsKey(in BtreeRoot root, in ItemKey key)
    {
        if (root.Height == 0)
            return false;
        var blockRef = root.Ref;
        while (true)
        {
            var block = new BtreeBlock(Pinned(blockRef));
            if (block.Level == 0)
                return FindInLeaf(block, key) != 0;
            blockRef = Child(block, block.LowerBound(key));
        }
    }

    private void ApplyForce(ref BtreeRoot root, in ItemKey key, ulong seq, byte flags, ReadOnlySpan<byte> value)
    {
        var leaf = DescendToInsert(ref root, key, value.Length, isRun: false, out _);
        int offset = FindInLeaf(leaf.View, key);
        if (offset == 0)
            leaf.Insert(key, seq, flags, value);
        else
            leaf.Update(offset, seq, flags, value);
        CountForced(offset == 0 ? 1 : 0, offset == 0 ? 0 : 1);
    }

    private void CountForced(int inserted, int updated)
    {
        _counters.Add(Counter.BtreeForce, inserted + updated);
        _counters.Add(Counter.BtreeInsert, inserted);
        _counters.Add(Counter.BtreeUpdate, updated);
    }

    private int FindInLeaf(in BtreeBlock leaf, in ItemKey key)
    {
        _counters.Add(Counter.BtreeLeafItemHashSearch);
        return leaf.FindInLeaf(key);
    }

    // Dirties the path and splits full blocks on it, so that the item fits in the leaf and each parent can absorb a
    // split.
    private BtreeBlockEditor DescendToInsert(
        scoped ref BtreeRoot root, scoped in ItemKey key, int valueBytes, bool isRun, out ItemKey leafEnd)
    {
        if (root.Height == 0)
        {
            var leaf = _writer.Create(ref root.Ref, BlockMagic.Btree, _allocator);
            BtreeBlockEditor.Initialize(leaf, 0);
            root.Height = 1;
        }

        leafEnd = ItemKey.Max;
        var block = new BtreeBlockEditor(Dirty(ref root.Ref));
        var parent = default(BtreeBlockEditor);
        bool hasParent = false;
        while (true)
        {
            int level = block.View.Level;
            bool hasSpace = level == 0
                ? block.HasSpace(valueBytes) || block.HasValueOfLength(key, valueBytes)
                : block.HasSpace(Disk.SizeOf<BlockRef>());
            hasSpace |= valueBytes == NoValue;
            if (!hasSpace)
            {
                if (block.IsWorthCompacting)
                {
                    _counters.Add(Counter.BtreeCompactValues);
                    block.Compact(_scratch);
                }
                else
                {
                    if (!hasParent)
                        parent = Grow(ref root);
                    _counters.Add(Counter.BtreeSplit);
                    block = Split(block, parent, key, isRun, ref leafEnd);
                }
            }

            if (level == 0)
                return block;
            int child = block.View.LowerBound(key);
            leafEnd = block.View.Item(child).Key;
            var childRef = Child(block.View, child);
            var childBlock = new BtreeBlockEditor(Dirty(ref childRef));
            block.SetChild(child, childRef);
            parent = block;
            hasParent = true;
            block = childBlock;
        }
    }

    // Adds a new root whose only child, the old root, covers the whole key space.
    private BtreeBlockEditor Grow(scoped ref BtreeRoot root)
    {
        var child = root.Ref;
        var bytes = _writer.Create(ref root.Ref, BlockMagic.Btree, _allocator);
        BtreeBlockEditor.Initialize(bytes, root.Height);
        root.Height++;
        var editor = new BtreeBlockEditor(bytes);
        editor.Insert(ItemKey.Max, 0, 0, Disk.Bytes(in child));
        return editor;
    }

    // Moves the lower half (or, during a run, an uneven part) to a new sibling. Returns the block that covers the key.
    private BtreeBlockEditor Split(
        BtreeBlockEditor block, BtreeBlockEditor parent, scoped in ItemKey key, bool isRun, scoped ref ItemKey end)
    {
        bool isLeaf = block.View.Level == 0;
        int at = block.View.LowerBound(key);
        bool replaces = isLeaf && at != 0 && block.View.Item(at).Key == key;
        if (isRun && isLeaf && !replaces)
            return SplitLeafAt(block, parent, key, ref end);
        if (isRun && !isLeaf && at == block.View.Last())
            return SplitOffHighest(block, parent, key, 1);

        return SplitInTheMiddle(block, parent, key, ref end);
    }

    private BtreeBlockEditor SplitInTheMiddle(
        BtreeBlockEditor block, BtreeBlockEditor parent, scoped in ItemKey key, scoped ref ItemKey end)
    {
        BlockRef leftRef = default;
        var left = CreateSibling(block, ref leftRef);
        block.MoveLowestTo(left, block.TotalItemBytes / 2);
        block.Compact(_scratch);
        var leftEnd = left.View.Item(left.View.Last()).Key;
        parent.Insert(leftEnd, 0, 0, Disk.Bytes(in leftRef));
        if (key > leftEnd)
            return block;
        end = leftEnd;
        return left;
    }

    // With keepsHeight, a root with only one child is not collapsed.
    private void ApplyRemove(ref BtreeRoot root, in ItemKey key, bool keepsHeight = false)
    {
        _counters.Add(Counter.BtreeDelete);
        var leaf = DescendToRemove(ref root, key, keepsHeight);
        leaf.Remove(FindInLeaf(leaf.View, key));
        if (root.Height == 1 && leaf.NrItems == 0)
        {
            _writer.Free(root.Ref, _allocator);
            root = default;
        }
    }

    // Dirties the path and joins underfilled blocks on it.
    private BtreeBlockEditor DescendToRemove(scoped ref BtreeRoot root, scoped in ItemKey key, bool keepsHeight)
    {
        var block = new BtreeBlockEditor(Dirty(ref root.Ref));
        while (block.View.Level > 0)
        {
            int child = block.View.LowerBound(key);
            var childRef = Child(block.View, child);
            var childBlock = new BtreeBlockEditor(Dirty(ref childRef));
            block.SetChild(child, childRef);
            int level = childBlock.View.Level;
            if (!_siblings[level].IsNone && childBlock.TotalItemBytes < BtreeBlockEditor.JoinBytes)
            {
                Join(block, childBlock, key, _siblings[level]);
                bool isRoot = block.View.Level == root.Height - 1;
                if (isRoot && block.NrItems == 1 && !keepsHeight)
                {
                    var oldRoot = root.Ref;
                    root.Ref = childRef;
                    root.Height--;
                    _writer.Free(oldRoot, _allocator);
                }
            }

            block = childBlock;
        }

        return block;
    }

    // Moves items from the sibling into the block on the path, and frees the sibling if it becomes empty.
    private void Join(
        BtreeBlockEditor parent, BtreeBlockEditor block, scoped in ItemKey key, BlockRef siblingRef)
    {
        _counters.Add(Counter.BtreeJoin);
        int blockItem = parent.View.LowerBound(key);
        int siblingItem = FindChild(parent.View, blockItem, siblingRef, out bool isLeft);
        var sibling = new BtreeBlockEditor(Dirty(ref siblingRef));
        parent.SetChild(siblingItem, siblingRef);
        int bytes = sibling.TotalItemBytes <= 2 * BtreeBlockEditor.JoinBytes
            ? sibling.TotalItemBytes
            : BtreeBlockEditor.JoinBytes;
        if (!block.HasSpace(bytes + (2 * (56 + FormatConstants.MaxValueBytes))))
            block.Compact(_scratch);
        if (isLeft)
            sibling.MoveHighestTo(block, bytes);
        else
            sibling.MoveLowestTo(block, bytes);

        if (sibling.NrItems > 0)
        {
            // The left block's end key has changed. The right block keeps its end key.
            var left = isLeft ? sibling : block;
            parent.SetParentKey(isLeft ? siblingItem : blockItem, left.View.Item(left.View.Last()).Key);
            return;
        }

        var siblingEnd = parent.View.Item(siblingItem).Key;
        parent.Remove(siblingItem);
        _writer.Free(siblingRef, _allocator);
        if (!isLeft)
        {
            // The block inherits its former sibling's end key. Look its parent item up again, because Remove may have
            // moved it.
            parent.SetParentKey(parent.View.LowerBound(key), siblingEnd);
        }
    }

    private static int FindChild(in BtreeBlock parent, int blockItem, in BlockRef siblingRef, out bool isLeft)
    {
        int previous = parent.Previous(blockItem);
        isLeft = previous != 0 && Child(parent, previous).SameAs(siblingRef);
        if (isLeft)
            return previous;
        int next = parent.Next(blockItem);
        Invariant.Require(next != 0 && Child(parent, next).SameAs(siblingRef));
        return next;
    }

    private static BlockRef Child(in BtreeBlock block, int offset) =>
        Disk.Ref<BlockRef>(block.Value(block.Item(offset)));

    private Span<byte> Dirty(scoped ref BlockRef blockRef)
    {
        if (_writer.TryGet(blockRef, out var block))
            return block;
        _counters.Add(Counter.BtreeDirty);
        return _writer.Copy(ref blockRef, BlockMagic.Btree, Pinned(blockRef), _allocator);
    }

    // Contents of a block that prepare has pinned, or that is dirty.
    private ReadOnlySpan<byte> Pinned(scoped in BlockRef blockRef)
    {
        if (_writer.TryGet(blockRef, out var dirty))
            return dirty;
        foreach (ref readonly var lease in _leases.AsSpan(0, _leaseCount))
        {
            ref readonly var header = ref Disk.Ref<BlockHeader>(lease.Bytes);
            if (header.Blkno == blockRef.Blkno && header.Seq == blockRef.Seq)
                return lease.Bytes;
        }

        throw new InvariantException("Invariant broken: a block is changed that prepare did not pin");
    }

    private bool TryPin(scoped in BlockRef blockRef, out ReadOnlySpan<byte> bytes)
    {
        if (_writer.TryGet(blockRef, out var dirty))
        {
            bytes = dirty;
            return true;
        }

        if (!_cache.TryGet(blockRef, BlockMagic.Btree, out var lease))
        {
            bytes = default;
            return false;
        }

        bytes = lease.Bytes;
        _leases[_leaseCount++] = lease;
        return true;
    }

    private FsError Fail(CorruptionSite site, ulong blkno)
    {
        Fault = new Corruption(site, blkno);
        return FsError.Corrupt;
    }

    private void ReleaseLeases()
    {
        for (int i = 0; i < _leaseCount; i++)
            _leases[i].Dispose();
        _leaseCount = 0;
    }
}
