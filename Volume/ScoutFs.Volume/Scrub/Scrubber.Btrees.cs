using System;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Scrub;

/// <content>Verifies btrees.</content>
public sealed partial class Scrubber
{
    private async ValueTask<bool> TreeAsync(BtreeRoot root, Tree tree)
    {
        if (root.IsEmpty && root.Ref.IsNone)
            return true;
        if (root.Height is 0 or > FormatConstants.MaxBtreeHeight || root.Ref.IsNone)
        {
            _error.Set("I34", $"The root has height {root.Height} and refers to block {root.Ref.Blkno.Value}.");
            _ = await ReportErrorAsync(tree.Name, 0, tree, (ItemKey.Min, ItemKey.Max));
            return true;
        }

        return await NodeAsync(tree, root.Ref, new BtreeBlockChecker.Place(
            tree.Name, root.Height - 1, ItemKey.Min, ItemKey.Max, IsRightSpine: !tree.IsSubtree, IsRoot: true));
    }

    private async ValueTask<bool> NodeAsync(Tree tree, BlockRef blockRef, BtreeBlockChecker.Place place)
    {
        var outcome = await ReadAsync(blockRef, BlockMagic.Btree, tree.Name, tree, (place.Start, place.End));
        if (outcome == Outcome.MaybeReused)
            return false;
        var next = place.End.Next();
        if (outcome == Outcome.Valid)
        {
            _blocks += place.Level == 0 || place.Start >= NextKeyOf(tree) ? 1 : 0;
            var verdict = _checker.Check(_reader.Block, place, _order);

            // Without valid keys, the children have no ranges to resume in.
            int count = verdict is { IsOrdered: true, IsInRange: true } ? verdict.ItemCount : 0;
            var items = CopyItems(place.Level > 0 || tree.OnOwner is not null ? count : 0);
            if (tree.HasFileItems && place.Level == 0 && count > 0)
                next = SkipNewItems(count, next);
            _ = await ReportErrorAsync(tree.Name, blockRef.Blkno, tree, (place.Start, place.End));
            if (!await (place.Level > 0 ? ChildrenAsync(tree, place, items) : OwnersAsync(tree, items)))
                return false;
        }

        // The caller moves on to the next structure after the last block.
        if (place.End == ItemKey.Max || next <= NextKeyOf(tree))
            return true;
        if (tree.OnOwner is null)
            _at.Key = next;
        else
            MoveToOwner(next);
        await AdvanceAsync();
        return true;
    }

    private async ValueTask<bool> ChildrenAsync(
        Tree tree, BtreeBlockChecker.Place place, (ItemKey Key, byte[] Value)[] items)
    {
        for (int i = 0; i < items.Length; i++)
        {
            var (key, value) = items[i];
            if (key < NextKeyOf(tree) || key < tree.FreedBefore)
                continue;
            var child = new BtreeBlockChecker.Place(
                tree.Name,
                place.Level - 1,
                i == 0 ? place.Start : items[i - 1].Key.Next(),
                key,
                IsRightSpine: key == ItemKey.Max && place.IsRightSpine,
                IsRoot: false);
            if (!await NodeAsync(tree, Disk.Ref<BlockRef>(value.AsSpan()), child))
                return false;
        }

        return true;
    }

    private async ValueTask<bool> OwnersAsync(Tree tree, (ItemKey Key, byte[] Value)[] items)
    {
        foreach (var (key, value) in items)
        {
            if (key < _at.Owner)
                continue;
            if (key != _at.Owner)
                MoveToOwner(key);
            if (!await tree.OnOwner!(key, value))
                return false;
            if (key != ItemKey.Max)
                MoveToOwner(key.Next());
        }

        return true;
    }

    // Inode numbers, seqs and directory positions only grow. Once an item is newer than the scrub, so is the rest of
    // its sequence, which applications may extend faster than the scrub reads it.
    private ItemKey SkipNewItems(int count, in ItemKey next)
    {
        var key = new BtreeBlock(_reader.Block).Item(_order[count - 1]).Key;
        var end = key.Zone switch
        {
            KeyZone.Fs when key.First >= _at.StartIno => ItemKey.Max,
            KeyZone.Fs when HasOnlyNewEntries(count, key.First) =>
                new ItemKey(KeyZone.Fs, key.First, KeyType.Readdir + 1),
            KeyZone.InodeIndex when key.Second > _at.StartSeq =>
                new ItemKey(KeyZone.InodeIndex, 0, (byte)(key.Type + 1)),
            _ => next,
        };
        return end > next ? end : next;
    }

    // Requires the whole leaf, because a single old entry may have been rewritten.
    private bool HasOnlyNewEntries(int count, ulong directory)
    {
        var block = new BtreeBlock(_reader.Block);
        foreach (ushort offset in _order.AsSpan(0, count))
        {
            ref readonly var item = ref block.Item(offset);
            if (item.Key != Keys.Readdir(directory, item.Key.Second) || item.Seq <= _at.StartSeq || item.ValLen == 0)
                return false;
        }

        return true;
    }

    private ItemKey NextKeyOf(Tree tree) => tree.OnOwner is null ? _at.Key : _at.Owner;

    // The next read overwrites the block.
    private (ItemKey Key, byte[] Value)[] CopyItems(int count)
    {
        if (count == 0)
            return [];
        var block = new BtreeBlock(_reader.Block);
        var items = new (ItemKey, byte[])[count];
        for (int i = 0; i < count; i++)
        {
            ref readonly var item = ref block.Item(_order[i]);
            items[i] = (item.Key, block.Value(item).ToArray());
        }

        return items;
    }

    private sealed record Tree(string Name)
    {
        public bool HasFileItems { get; init; }

        public bool IsSubtree { get; init; }

        // Children with a smaller key have been freed (format §13.2).
        public ItemKey FreedBefore { get; init; }

        // Verifies the structures that an item owns; null if the items own none.
        public Func<ItemKey, byte[], ValueTask<bool>>? OnOwner { get; init; }
    }
}
