using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Items;

/// <summary>The result of looking up a key in the item cache.</summary>
public enum ItemLookup
{
    /// <summary>The item exists.</summary>
    Found,

    /// <summary>The item is known not to exist.</summary>
    Absent,

    /// <summary>A cache miss: the caller must read the forest.</summary>
    Unknown,
}

/// <summary>
/// Caches the forest items that the mount's locks cover, and holds the open transaction's changes.
/// </summary>
/// <remarks>
/// <para>An ordered map with 64 entries per page and 64 children per index node. It also caches negative results: each
/// entry records whether the gap between its predecessor and itself is known to be empty, and a <i>marker</i> is an
/// entry without an item that bounds such a gap. A negative lookup therefore needs no I/O, and evicting an entry only
/// requires clearing one bit in its successor.</para>
/// <para>There is no separate inode cache: inodes are read from their items here.</para>
/// <para><b>Invariants.</b> (1) Dirty and frozen entries are never evicted. (2) Items read from disk never replace
/// cached entries. (3) Deleting a key that may have a version on disk keeps its entry, as a deletion, until that is
/// durable.</para>
/// <para>Guarded by the mount lock. Returned spans are valid until the next change. Lookups and updates of existing
/// items allocate nothing, and pages are reused.</para>
/// </remarks>
public sealed class ItemCache
{
    // Limits the free list by bytes, because a page's value buffer grows and never shrinks.
    private const long MaxFreeBytes = 16 << 20;

    // An insertion this close to the end suggests ascending keys, so the split happens there and leaves the page full.
    private const int TailSlots = 8;
    private const int FingerBits = 6;

    private readonly Counters _counters;
    private readonly Stack<ItemPage> _freePages = new();
    private readonly List<ItemPage> _dirtyPages = [];

    // The most recently used page for each kind of key. An operation alternates between a few such positions.
    private readonly ItemPage?[] _fingers = new ItemPage?[1 << FingerBits];
    private long _changeStamp;
    private long _dirtyMemoryBytes;
    private int _frozenPages;
    private long _freeBytes;
    private long _pathStamp;
    private ItemNode? _root;
    private ItemPage? _first;
    private ItemPage? _clockHand;

    /// <summary>Creates an empty cache.</summary>
    public ItemCache(Counters counters) => _counters = counters;

    /// <summary>Memory of all pages in bytes.</summary>
    public long MemoryBytes { get; private set; }

    /// <summary>Entries that the next commit has to write.</summary>
    public int DirtyCount { get; private set; }

    /// <summary>An upper bound on the pages with dirty entries.</summary>
    public int DirtyPages => _dirtyPages.Count - _frozenPages;

    /// <summary>An upper bound on the size of the dirty entries' values, in bytes.</summary>
    public long DirtyBytes { get; private set; }

    /// <summary>The open transaction's blind writes that may each land in a different leaf on disk.</summary>
    public int ScatteredCount { get; private set; }

    /// <summary>Changes whenever a directory path may resolve differently. May be read without the mount
    /// lock.</summary>
    public long PathStamp => Volatile.Read(ref _pathStamp);

    /// <summary>Changes whenever an item changes or a lock is released. May be read without the mount lock.</summary>
    public long ChangeStamp => Volatile.Read(ref _changeStamp);

    /// <summary>Like <see cref="ChangeStamp"/>, for single inodes and their directory entries.</summary>
    public InodeStamps InodeStamps { get; } = new();

    /// <summary>Like <see cref="ChangeStamp"/>, for the names of single inodes.</summary>
    public InodeStamps LinkStamps { get; } = new();

    /// <summary>Advances <c>PathStamp</c>, because a directory has lost its name or had an xattr change that may affect
    /// path resolution.</summary>
    public void ChangePaths() => Volatile.Write(ref _pathStamp, _pathStamp + 1);

    /// <summary>Looks a key up.</summary>
    public ItemLookup Find(scoped in ItemKey key, out ReadOnlySpan<byte> value)
    {
        value = default;
        _counters.AddGated(Counter.ItemLookup);
        if (!TryLocate(key, out var page, out int index))
            return ItemLookup.Unknown;
        ref var slot = ref page.Slots[index];
        page.IsAccessed = true;
        if (slot.Key != key)
            return slot.Has(ItemState.GapKnown) ? ItemLookup.Absent : ItemLookup.Unknown;
        if (slot.Has(ItemState.Forced))
            return ItemLookup.Unknown;
        if (!slot.Exists)
            return ItemLookup.Absent;
        value = page.Value(index);
        return ItemLookup.Found;
    }

    /// <summary>Finds the first item in a key range.</summary>
    /// <param name="from">First key.</param>
    /// <param name="last">Last key, inclusive.</param>
    /// <param name="key">The item's key or, on Unknown, the key at which to start reading the forest.</param>
    /// <param name="value">The item's value.</param>
    public ItemLookup Next(
        scoped in ItemKey from, scoped in ItemKey last, out ItemKey key, out ReadOnlySpan<byte> value)
    {
        value = default;
        key = from;
        _counters.AddGated(Counter.ItemNext);
        if (!TryLocate(from, out var page, out int index))
            return ItemLookup.Unknown;
        while (true)
        {
            ref var slot = ref page.Slots[index];
            page.IsAccessed = true;
            if (!slot.Has(ItemState.GapKnown) && slot.Key != key)
                return ItemLookup.Unknown;
            if (slot.Key > last)
                return ItemLookup.Absent;
            if (slot.Exists)
            {
                key = slot.Key;
                value = page.Value(index);
                return ItemLookup.Found;
            }

            if (slot.Key == last)
                return ItemLookup.Absent;
            key = slot.Key.Next();
            if (++index < page.Count)
                continue;
            if (page.Next is null)
                return ItemLookup.Unknown;
            page = page.Next;
            index = 0;
        }
    }

    /// <summary>Writes a version of an item that was looked up before.</summary>
    /// <param name="key">Key.</param>
    /// <param name="seq">Version.</param>
    /// <param name="value">Value, at most 896 bytes.</param>
    public void Put(in ItemKey key, ulong seq, ReadOnlySpan<byte> value) => Write(key, seq, value, ItemState.None);

    /// <summary>Removes an item that was found before.</summary>
    public void Remove(in ItemKey key, ulong seq)
    {
        bool isFound = TryLocate(key, out var page, out int index);
        Invariant.Require(isFound && page.Slots[index].Key == key && page.Slots[index].Exists);
        _counters.AddGated(Counter.ItemDelete);
        NoteChange(key);
        ref var slot = ref page.Slots[index];
        if (slot.Has(ItemState.Persistent))
        {
            Write(key, seq, default, ItemState.Deletion);
        }
        else if (slot.Has(ItemState.Frozen))
        {
            // The running commit already writes a deletion.
            slot.State = (slot.State & ~ItemState.Dirty) | ItemState.Deletion;
            DirtyCount--;
        }
        else
        {
            MarkAbsent(page, index);
        }
    }

    /// <summary>Writes a version blindly, under a write-only lock.</summary>
    public void ForcePut(in ItemKey key, ulong seq, ReadOnlySpan<byte> value)
    {
        // The open transaction's new inode index entries are adjacent, so they do not count as scattered.
        if (key.Zone != KeyZone.InodeIndex)
            ScatteredCount++;
        Write(key, seq, value, ItemState.Forced);
    }

    /// <summary>Writes a deletion blindly, under a write-only lock.</summary>
    public void ForceRemove(in ItemKey key, ulong seq)
    {
        _counters.AddGated(Counter.ItemDelete);
        ScatteredCount++;
        Write(key, seq, default, ItemState.Forced | ItemState.Deletion);
    }

    /// <summary>Blindly adds a delta to a total. Deltas within one transaction are summed.</summary>
    public void AddDelta(in ItemKey key, ulong seq, ulong total, ulong count)
    {
        _counters.AddGated(Counter.ItemDelta);
        var delta = new XattrTotalItem { Total = total, Count = count };
        if (TryLocate(key, out var page, out int index) && page.Slots[index].Key == key)
        {
            Invariant.Require(page.Slots[index].Has(ItemState.Delta));
            ref readonly var present = ref Disk.Ref<XattrTotalItem>(page.Value(index));
            delta.Total = present.Total.Value + total;
            delta.Count = present.Count.Value + count;
            if (delta.Total == 0UL && delta.Count == 0UL)
            {
                Clean(page, index);
                RemoveEntry(page, index);
                return;
            }
        }

        ScatteredCount++;
        Write(key, seq, Disk.Bytes(in delta), ItemState.Forced | ItemState.Delta);
    }

    /// <summary>Inserts a range of items read from the forest, leaving existing entries unchanged.</summary>
    /// <param name="start">First key of the range.</param>
    /// <param name="end">Last key, inclusive.</param>
    /// <param name="items">Items of the range in key order.</param>
    public void Fill(in ItemKey start, in ItemKey end, ItemBatch items)
    {
        Invariant.Require(start <= end);
        int next = 0;
        PutBound(start, items, ref next);
        int unused = items.Count;
        if (end != start)
            PutBound(end, items, ref unused);

        // Walk the entries from start to end. Fill each unknown gap with its items and mark it as known.
        bool isFound = TryLocate(start, out var page, out int index);
        Invariant.Require(isFound);
        var at = start;
        while (at < end)
        {
            Step(ref page, ref index);
            var bound = page.Slots[index].Key;
            bool isKnown = page.Slots[index].Has(ItemState.GapKnown);
            while (next < items.Count && items.Key(next) <= at)
                next++;
            if (!isKnown)
            {
                page.Slots[index].State |= ItemState.GapKnown;
                bool isInserted = false;
                for (; next < items.Count && items.Key(next) < bound; next++)
                {
                    _ = InsertEntry(
                        items.Key(next), items.Seq(next), ItemState.Persistent | ItemState.GapKnown,
                        items.Value(next));
                    isInserted = true;
                }

                if (isInserted)
                {
                    isFound = TryLocate(bound, out page, out index);
                    Invariant.Require(isFound && page.Slots[index].Key == bound);
                }
            }

            at = bound;
        }
    }

    /// <summary>Invalidates a range, which must contain no dirty or frozen entries.</summary>
    public void Invalidate(in ItemKey start, in ItemKey end)
    {
        // From now on, other mounts may change the items that were cached here.
        ChangePaths();
        NoteChange(start);
        InodeStamps.Advance(start, end);
        LinkStamps.Advance(start, end);
        _counters.AddGated(Counter.ItemInvalidate);
        while (TryLocate(start, out var page, out int index) && page.Slots[index].Key <= end)
        {
            Invariant.Require(!page.Slots[index].Has(ItemState.Pinned));
            RemoveEntry(page, index);
            if (page.Count == 0)
                _counters.AddGated(Counter.ItemInvalidatePage);
        }

        if (TryLocate(start, out var after, out int position))
            after.Slots[position].State &= ~ItemState.GapKnown;
    }

    /// <summary>Whether an inclusive key range has an entry, for tests of lock releases.</summary>
    internal bool HasAny(in ItemKey start, in ItemKey end) =>
        TryLocate(start, out var page, out int index) && page.Slots[index].Key <= end;

    /// <summary>Begins a commit: copies the dirty entries in key order and marks them frozen, so that they can be
    /// changed again while it runs. Forced entries are dropped, because they are never read.</summary>
    /// <param name="copy">Receives the items.</param>
    /// <param name="minSeq">Lower seqs are raised to this one in the copy.</param>
    public void Freeze(DirtyItems copy, ulong minSeq = 0)
    {
        copy.Clear();
        _dirtyPages.Sort(static (left, right) => ItemKey.Compare(left.Slots[0].Key, right.Slots[0].Key));
        for (int i = 0; i < _dirtyPages.Count; i++)
        {
            var page = _dirtyPages[i];
            page.DirtyIndex = i;
            SetOnlyFrozen(page, true);
            for (int index = 0; index < page.Count; index++)
            {
                ref var slot = ref page.Slots[index];
                if (!slot.Has(ItemState.Dirty))
                    continue;
                copy.Add(slot.Key, Math.Max(slot.Seq, minSeq), slot.Has(ItemState.Deletion), page.Value(index));
                if (slot.Has(ItemState.Delta))
                    _counters.AddGated(Counter.ItemDeltaWritten);
                slot.State = (slot.State & ~(ItemState.Dirty | ItemState.Persistent)) | ItemState.Frozen
                    | (slot.Exists ? ItemState.Persistent : ItemState.None);
            }
        }

        _counters.AddGated(Counter.ItemWriteDirty, copy.Count);
        _counters.AddGated(Counter.ItemClearDirty, copy.Count);
        DirtyCount = 0;
        DirtyBytes = 0;
        ScatteredCount = 0;
        Thaw(ItemState.Forced);
    }

    /// <summary>Completes a commit: frozen entries become clean unless they have changed again, and deletions are
    /// dropped.</summary>
    public void CommitDone() => Thaw(ItemState.Frozen);

    /// <summary>Incrementally evicts clean pages that were not used recently, while they exceed a limit.</summary>
    /// <param name="limitBytes">The memory limit for clean pages, in bytes. Dirty pages are not counted, because they
    /// could otherwise crowd out the items that the next operation needs.</param>
    /// <param name="maxSteps">The maximum number of pages to examine, which bounds the latency.</param>
    public void Shrink(long limitBytes, int maxSteps)
    {
        for (; MemoryBytes - _dirtyMemoryBytes > limitBytes && maxSteps > 0; maxSteps--)
        {
            var page = _clockHand ?? _first;
            if (page is null)
                return;
            _clockHand = page.Next;
            if (page.DirtyCount > 0)
            {
                _counters.AddGated(Counter.ItemShrinkPageDirty);
                continue;
            }

            if (page.IsAccessed)
            {
                page.IsAccessed = false;
                continue;
            }

            if (page.Next is { } next)
                next.Slots[0].State &= ~ItemState.GapKnown;
            page.Count = 0;
            _counters.AddGated(Counter.ItemShrinkPage);
            RemovePage(page);
        }
    }

    // Backward, because entries and pages are removed on the way.
    private void Thaw(ItemState kind)
    {
        for (int at = _dirtyPages.Count - 1; at >= 0; at--)
        {
            var page = _dirtyPages[at];
            for (int i = page.Count - 1; i >= 0 && page.DirtyCount > 0; i--)
            {
                ref var slot = ref page.Slots[i];
                if (!slot.Has(kind))
                    continue;
                slot.State &= ~ItemState.Frozen;
                if (slot.Has(ItemState.Dirty))
                    continue;
                Unpin(page);
                if (slot.Has(ItemState.Forced))
                    RemoveEntry(page, i);
                else if (slot.Has(ItemState.Deletion))
                    MarkAbsent(page, i);
            }
        }
    }

    // The first entry whose key is not less than the key.
    private bool TryLocate(in ItemKey key, out ItemPage page, out int index)
    {
        page = FindPage(key)!;
        index = 0;
        if (page is null)
            return false;
        index = page.LowerBound(key);
        if (index < page.Count)
            return true;
        if (page.Next is null)
            return false;
        page = page.Next;
        index = 0;
        return true;
    }

    private ItemPage? FindPage(in ItemKey key)
    {
        ulong kind = ((key.First.Value / FormatConstants.LockGroupSize) << 16) + ((ulong)key.Zone << 8) + key.Type;
        ref var finger = ref _fingers[(kind * 0x9e3779b97f4a7c15) >> (64 - FingerBits)];
        if (finger is { } last && key < last.RouteEnd && key >= last.RouteStart)
            return last;
        return finger = Descend(key);
    }

    // Removing other pages can only widen a page's range, so the range recorded here is valid until the page splits.
    private ItemPage? Descend(in ItemKey key)
    {
        _counters.AddGated(Counter.ItemPageRbtreeWalk);
        var (start, end) = (ItemKey.Min, ItemKey.Max);
        object? child = _root;
        while (child is ItemNode node)
        {
            int index = node.IndexFor(key);
            if (index > 0)
                start = node.Keys[index];
            if (index + 1 < node.Count)
                end = node.Keys[index + 1];
            child = node.Children[index];
        }

        if (child is not ItemPage page)
            return null;
        (page.RouteStart, page.RouteEnd) = (start, end);
        return page;
    }

    private void NoteChange(in ItemKey key)
    {
        Volatile.Write(ref _changeStamp, _changeStamp + 1);
        if (key is { Zone: KeyZone.Fs, Type: KeyType.Inode or KeyType.Dirent })
            InodeStamps.Advance(key.First);
        else if (key is { Zone: KeyZone.Fs, Type: KeyType.LinkBackref })
            LinkStamps.Advance(key.First);
    }

    private static void Step(ref ItemPage page, ref int index)
    {
        if (++index < page.Count)
            return;
        Invariant.Require(page.Next is not null);
        page = page.Next;
        index = 0;
    }

    // Ensures that there is an entry at exactly this key: the item if it exists, otherwise a marker.
    private void PutBound(in ItemKey key, ItemBatch items, ref int next)
    {
        bool hasSuccessor = TryLocate(key, out var page, out int index);
        if (hasSuccessor && page.Slots[index].Key == key)
            return;
        var gap = hasSuccessor ? page.Slots[index].State & ItemState.GapKnown : ItemState.None;
        if (gap != ItemState.None)
        {
            // Inside a known gap: the key is known to be absent, whatever was read.
            _ = InsertEntry(key, 0, ItemState.Marker | gap, default);
            return;
        }

        int found = items.Find(key);
        if (found >= 0)
        {
            _ = InsertEntry(key, items.Seq(found), ItemState.Persistent, items.Value(found));
            if (next == found)
                next++;
        }
        else
        {
            _ = InsertEntry(key, 0, ItemState.Marker, default);
        }
    }

    private void Write(in ItemKey key, ulong seq, ReadOnlySpan<byte> value, ItemState kind)
    {
        NoteChange(key);

        // One search suffices: the successor, which records whether the gap is known, follows the insertion point.
        var page = FindPage(key) ?? AddFirstPage(key);
        int index = page.LowerBound(key);
        if (index < page.Count && page.Slots[index].Key == key)
        {
            CountWrite(kind, isNew: !page.Slots[index].Exists);
            long before = page.Values.Length;
            page.SetValue(index, value);
            CountGrowth(page, page.Values.Length - before);
            ref var slot = ref page.Slots[index];
            slot.Seq = seq;
            slot.State = (slot.State & (ItemState.Pinned | ItemState.Persistent | ItemState.GapKnown)) | kind;
        }
        else
        {
            CountWrite(kind, isNew: true);
            var gap = index < page.Count
                ? page.Slots[index].State & ItemState.GapKnown
                : page.Next is { } next ? next.Slots[0].State & ItemState.GapKnown : ItemState.None;
            (page, index) = InsertAt(page, index, key, seq, gap | kind, value);
        }

        page.IsAccessed = true;
        DirtyBytes += value.Length + 56;
        MakeDirty(page, index);
    }

    private void CountWrite(ItemState kind, bool isNew)
    {
        _counters.AddGated(Counter.ItemDirty);
        if ((kind & (ItemState.Deletion | ItemState.Delta)) == 0)
            _counters.AddGated(isNew ? Counter.ItemCreate : Counter.ItemUpdate);
    }

    private void MakeDirty(ItemPage page, int index)
    {
        ref var slot = ref page.Slots[index];
        if (slot.Has(ItemState.Dirty))
            return;
        _counters.AddGated(Counter.ItemMarkDirty);
        page.DirtyCount += slot.Has(ItemState.Frozen) ? 0 : 1;
        slot.State |= ItemState.Dirty;
        DirtyCount++;
        SetOnlyFrozen(page, false);
        ListDirty(page);
    }

    private void SetOnlyFrozen(ItemPage page, bool value)
    {
        _frozenPages += (value ? 1 : 0) - (page.IsOnlyFrozen ? 1 : 0);
        page.IsOnlyFrozen = value;
    }

    private void Clean(ItemPage page, int index)
    {
        ref var slot = ref page.Slots[index];
        Invariant.Require((slot.State & ItemState.Pinned) == ItemState.Dirty);
        _counters.AddGated(Counter.ItemClearDirty);
        slot.State &= ~ItemState.Dirty;
        DirtyCount--;
        Unpin(page);
    }

    private void Unpin(ItemPage page)
    {
        if (--page.DirtyCount == 0)
            UnlistDirty(page);
    }

    private void CountGrowth(ItemPage page, long bytes)
    {
        MemoryBytes += bytes;
        if (page.DirtyIndex >= 0)
            _dirtyMemoryBytes += bytes;
    }

    private void ListDirty(ItemPage page)
    {
        if (page.DirtyIndex >= 0)
            return;
        _counters.AddGated(Counter.ItemPageMarkDirty);
        _dirtyMemoryBytes += page.MemoryBytes;
        page.DirtyIndex = _dirtyPages.Count;
        _dirtyPages.Add(page);
    }

    private void UnlistDirty(ItemPage page)
    {
        SetOnlyFrozen(page, false);
        _counters.AddGated(Counter.ItemPageClearDirty);
        _dirtyMemoryBytes -= page.MemoryBytes;
        var last = _dirtyPages[^1];
        _dirtyPages[page.DirtyIndex] = last;
        last.DirtyIndex = page.DirtyIndex;
        _dirtyPages.RemoveAt(_dirtyPages.Count - 1);
        page.DirtyIndex = -1;
    }

    // Records that the key is absent.
    private void MarkAbsent(ItemPage page, int index)
    {
        if (page.Slots[index].Has(ItemState.Dirty))
            Clean(page, index);
        ref var slot = ref page.Slots[index];
        bool isInside = slot.Has(ItemState.GapKnown) && SuccessorKnown(page, index);
        if (isInside)
        {
            RemoveSlot(page, index);
            return;
        }

        page.SetValue(index, default);
        slot.State = (slot.State & ItemState.GapKnown) | ItemState.Marker;
    }

    private static bool SuccessorKnown(ItemPage page, int index) => index + 1 < page.Count
        ? page.Slots[index + 1].Has(ItemState.GapKnown)
        : page.Next is { } next && next.Slots[0].Has(ItemState.GapKnown);

    // Removes the entry and marks its key as unknown.
    private void RemoveEntry(ItemPage page, int index)
    {
        if (index + 1 < page.Count)
            page.Slots[index + 1].State &= ~ItemState.GapKnown;
        else if (page.Next is { } next)
            next.Slots[0].State &= ~ItemState.GapKnown;
        RemoveSlot(page, index);
    }

    private void RemoveSlot(ItemPage page, int index)
    {
        Invariant.Require(!page.Slots[index].Has(ItemState.Pinned));
        page.RemoveAt(index);
        if (page.Count == 0)
            RemovePage(page);
    }

    private (ItemPage Page, int Index) InsertEntry(
        in ItemKey key, ulong seq, ItemState state, ReadOnlySpan<byte> value)
    {
        var page = FindPage(key) ?? AddFirstPage(key);
        return InsertAt(page, page.LowerBound(key), key, seq, state, value);
    }

    private (ItemPage Page, int Index) InsertAt(
        ItemPage page, int index, in ItemKey key, ulong seq, ItemState state, ReadOnlySpan<byte> value)
    {
        if (page.Count == ItemPage.Capacity)
        {
            page = Split(page, key, index);
            index = page.LowerBound(key);
        }

        long before = page.Values.Length;
        page.Insert(index, key, seq, state, value);
        CountGrowth(page, page.Values.Length - before);
        return (page, index);
    }

    private ItemPage AddFirstPage(in ItemKey key)
    {
        var page = TakePage();
        _root = new ItemNode();
        _root.Insert(0, key, page);
        _first = page;
        return page;
    }

    // To keep pages full under ascending insertion, a key past the end of a page starts a new page.
    private ItemPage Split(ItemPage page, in ItemKey key, int index)
    {
        _counters.AddGated(Counter.ItemPageSplit);
        var right = TakePage();
        int from = index >= page.Count - TailSlots ? index : page.Count / 2;
        long before = right.Values.Length;
        if (from == page.Count)
            right.ReserveLike(page);
        page.MoveTail(from, right);
        MemoryBytes += right.Values.Length - before;
        if (right.DirtyCount > 0)
            ListDirty(right);
        if (page.DirtyCount == 0 && page.DirtyIndex >= 0)
            UnlistDirty(page);
        right.Next = page.Next;
        right.Previous = page;
        if (page.Next is { } next)
            next.Previous = right;
        page.Next = right;
        var bound = right.Count > 0 ? right.Slots[0].Key : key;
        InsertChild(page.Parent!, page, bound, right);
        return key >= bound ? right : page;
    }

    private void InsertChild(ItemNode node, object left, in ItemKey bound, object right)
    {
        int index = node.IndexOf(left) + 1;
        if (node.Count == ItemNode.Capacity)
        {
            var upper = new ItemNode();
            if (index == node.Count && node.Parent is not null)
            {
                // Keep index nodes full under ascending insertion, too.
                upper.Insert(0, bound, right);
                InsertChild(node.Parent, node, bound, upper);
                return;
            }

            node.MoveUpperHalf(upper);
            if (node.Parent is null)
            {
                _root = new ItemNode();
                _root.Insert(0, node.Keys[0], node);
            }

            InsertChild(node.Parent!, node, upper.Keys[0], upper);
            if (index > node.Count)
            {
                index -= node.Count;
                node = upper;
            }
        }

        node.Insert(index, bound, right);
    }

    private void RemovePage(ItemPage page)
    {
        _counters.AddGated(Counter.ItemPageFree);
        if (page.DirtyIndex >= 0)
            UnlistDirty(page);
        if (page.Previous is { } previous)
            previous.Next = page.Next;
        else
            _first = page.Next;
        if (page.Next is { } next)
            next.Previous = page.Previous;
        if (_clockHand == page)
            _clockHand = page.Next;
        RemoveChild(page.Parent!, page);
        MemoryBytes -= page.MemoryBytes;
        page.Clear();
        if (_freeBytes + page.MemoryBytes > MaxFreeBytes)
            return;
        _freeBytes += page.MemoryBytes;
        _freePages.Push(page);
    }

    private void RemoveChild(ItemNode node, object child)
    {
        node.RemoveAt(node.IndexOf(child));
        if (node.Count > 0)
            return;
        if (node.Parent is { } parent)
            RemoveChild(parent, node);
        else
            _root = null;
    }

    private ItemPage TakePage()
    {
        _counters.AddGated(Counter.ItemPageAlloc);
        if (_freePages.TryPop(out var page))
            _freeBytes -= page.MemoryBytes;
        else
            page = new ItemPage();
        MemoryBytes += page.MemoryBytes;
        return page;
    }
}
