using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Btrees;

/// <summary>A subtree that a merge worker may modify independently of the rest of the tree.</summary>
/// <param name="Root">A subtree of height 2, or the whole tree if its height is at most 2.</param>
/// <param name="IsWhole">True if the subtree is the whole tree.</param>
/// <param name="Start">The first key of its range.</param>
/// <param name="End">The last key of its range, inclusive.</param>
public readonly record struct BtreeSubtree(BtreeRoot Root, bool IsWhole, ItemKey Start, ItemKey End);

/// <content>Subtrees of fs_root that the leader assigns as merge destinations.</content>
public sealed partial class BtreeWriter
{
    private const int SubtreeHeight = 2;

    // Where the last descent has ended.
    private bool _isAtLeaf;
    private bool _isAtSibling;
    private ItemKey _leafEnd;

    // A corrupt leaf of fs_root. Its neighbor stays underfilled instead of being joined with it.
    private BlockRef _corruptSibling;

    /// <summary>Returns the last key of the leaf that covers a key, if that leaf is corrupt and has a parent.</summary>
    public async ValueTask<ItemKey?> FindCorruptLeafAsync(BtreeRoot root, ItemKey key)
    {
        var error = await PrepareAsync(root, key, Change.Insert, CancellationToken.None);
        ReleaseLeases();
        return IsCorruptLeaf(error) ? _leafEnd : null;
    }

    /// <summary>Finds the level 1 block that covers a key and returns it as a subtree.</summary>
    /// <returns>None; Corrupt, Stale, Io, NoBuffers or Cancelled.</returns>
    public async ValueTask<(FsError Error, BtreeSubtree Subtree)> FindSubtreeAsync(
        BtreeRoot root, ItemKey key, CancellationToken cancellationToken)
    {
        if (root.Height <= SubtreeHeight)
            return (FsError.None, new BtreeSubtree(root, true, ItemKey.Min, ItemKey.Max));
        var error = OfParents(await PrepareAsync(root, key, Change.Insert, cancellationToken));
        var subtree = error == FsError.None ? FindPinnedSubtree(root, key) : default;
        ReleaseLeases();
        return (error, subtree);
    }

    /// <summary>Splices a modified subtree back in. The worker that modified it has freed its old blocks.</summary>
    /// <param name="root">Root of the tree; its new version is returned.</param>
    /// <param name="key">A key in the subtree's range.</param>
    /// <param name="subtree">The modified subtree.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>None; Invalid if the subtree has the wrong height; NoSpace, Corrupt, Stale, Io, NoBuffers or
    /// Cancelled.</returns>
    public async ValueTask<(FsError Error, BtreeRoot Root)> ReplaceSubtreeAsync(
        BtreeRoot root, ItemKey key, BtreeRoot subtree, CancellationToken cancellationToken)
    {
        if (root.Height <= SubtreeHeight)
            return (FsError.None, subtree);
        if (subtree.Height != SubtreeHeight)
            return (FsError.Invalid, root);
        var error = OfParents(await PrepareAsync(root, key, Change.Insert, cancellationToken));
        if (error == FsError.None)
            ApplyReplace(ref root, key, subtree.Ref);
        ReleaseLeases();
        return (error, root);
    }

    /// <summary>
    /// On the path to a key, splits blocks that are too full to absorb a child's split and joins underfilled blocks.
    /// </summary>
    /// <returns>None; NoSpace, Corrupt, Stale, Io, NoBuffers or Cancelled.</returns>
    public async ValueTask<(FsError Error, BtreeRoot Root)> RebalanceAsync(
        BtreeRoot root, ItemKey key, CancellationToken cancellationToken)
    {
        if (root.Height == 0)
            return (FsError.None, root);
        var error = await PrepareAsync(root, key, Change.Insert, cancellationToken);
        if (error == FsError.None)
            _ = DescendToInsert(ref root, key, FormatConstants.MaxValueBytes, isRun: false, out _);
        if (error == FsError.None)
            error = await PrepareAsync(root, key, Change.Remove, cancellationToken, isFsRoot: true);
        if (error == FsError.None)
            _ = DescendToRemove(ref root, key, keepsHeight: false);
        ReleaseLeases();
        return (OfParents(error), root);
    }

    private bool IsCorruptLeaf(FsError error) => _isAtLeaf && error is FsError.Corrupt or FsError.Stale;

    private FsError OfParents(FsError error) => IsCorruptLeaf(error) ? FsError.None : error;

    private BtreeSubtree FindPinnedSubtree(in BtreeRoot root, in ItemKey key)
    {
        var start = ItemKey.Min;
        var end = ItemKey.Max;
        var blockRef = root.Ref;
        var block = new BtreeBlock(Pinned(blockRef));
        while (block.Level >= SubtreeHeight)
        {
            int child = block.LowerBound(key);
            int previous = block.Previous(child);
            if (previous != 0)
                start = block.Item(previous).Key.Next();
            end = block.Item(child).Key;
            blockRef = Child(block, child);
            block = new BtreeBlock(Pinned(blockRef));
        }

        return new BtreeSubtree(new BtreeRoot { Ref = blockRef, Height = SubtreeHeight }, false, start, end);
    }

    private void ApplyReplace(ref BtreeRoot root, in ItemKey key, in BlockRef subtree)
    {
        var block = new BtreeBlockEditor(Dirty(ref root.Ref));
        while (block.View.Level > SubtreeHeight)
        {
            int child = block.View.LowerBound(key);
            var childRef = Child(block.View, child);
            var childBlock = new BtreeBlockEditor(Dirty(ref childRef));
            block.SetChild(child, childRef);
            block = childBlock;
        }

        block.SetChild(block.View.LowerBound(key), subtree);
    }
}
