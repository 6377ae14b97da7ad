using System;
using System.Runtime.CompilerServices;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Items;

/// <summary>State bits of an entry of the item cache.</summary>
[Flags]
internal enum ItemState : ushort
{
    /// <summary>A clean item that is not known to be on disk.</summary>
    None = 0,

    /// <summary>To be written by the next commit.</summary>
    Dirty = 1,

    /// <summary>The key does not exist; a deletion item is to be written.</summary>
    Deletion = 2,

    /// <summary>A version may be on disk, so that a deletion must be written.</summary>
    Persistent = 4,

    /// <summary>No item exists between the previous entry and this one.</summary>
    GapKnown = 8,

    /// <summary>The key does not exist. The entry only bounds a known gap.</summary>
    Marker = 16,

    /// <summary>Written blindly under a write-only lock. Never read, and dropped after the commit.</summary>
    Forced = 32,

    /// <summary>A delta of a total, which is summed with other deltas. Always combined with Forced.</summary>
    Delta = 64,

    /// <summary>A running commit is writing a version. Until it ends, the forest has only older ones.</summary>
    Frozen = 128,

    /// <summary>Either state that prevents eviction.</summary>
    Pinned = Dirty | Frozen,
}

/// <summary>One entry of a page.</summary>
internal struct ItemSlot
{
    /// <summary>Key.</summary>
    public ItemKey Key;

    /// <summary>The item's seq. Meaningful only for dirty entries.</summary>
    public ulong Seq;

    /// <summary>Byte offset of the value in the page's values.</summary>
    public int ValueOffset;

    /// <summary>Length of the value in bytes, 0..896.</summary>
    public ushort ValueLength;

    /// <summary>State.</summary>
    public ItemState State;

    /// <summary>True when a reader sees an item here.</summary>
    public readonly bool Exists => (State & (ItemState.Marker | ItemState.Deletion)) == 0;

    /// <summary>True when the bit is set.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly bool Has(ItemState state) => (State & state) != 0;
}

/// <summary>A leaf of the item cache: up to 64 entries in key order and their values.</summary>
/// <remarks>Guarded by the mount lock. Pages are linked in key order, and dirty ones in a second list.</remarks>
internal sealed class ItemPage
{
    /// <summary>Entries in a full page.</summary>
    public const int Capacity = 64;

    /// <summary>The step of the first pass of a search, which is the square root of the capacity.</summary>
    public const int Stride = 8;

    private const int ValueGranuleBytes = 512;

    /// <summary>Entries, the first <see cref="Count"/> of them in use.</summary>
    public readonly ItemSlot[] Slots = new ItemSlot[Capacity];

    /// <summary>Values; grows on demand.</summary>
    public byte[] Values = [];

    /// <summary>First key of a range that the index is known to route to this page.</summary>
    public ItemKey RouteStart;

    /// <summary>The exclusive end of that range, or the minimum key if no range is known.</summary>
    public ItemKey RouteEnd;

    /// <summary>Entries in use.</summary>
    public int Count;

    /// <summary>End of the used part of the values.</summary>
    public int ValueEnd;

    /// <summary>The bytes before <c>ValueEnd</c> that no entry uses any longer.</summary>
    public int DeadBytes;

    /// <summary>Entries that are dirty or frozen.</summary>
    public int DirtyCount;

    /// <summary>Whether the page has frozen entries, and none has become dirty since they were frozen.</summary>
    public bool IsOnlyFrozen;

    /// <summary>Whether the page was used since the clock hand last passed it.</summary>
    public bool IsAccessed;

    /// <summary>The previous page in key order.</summary>
    public ItemPage? Previous;

    /// <summary>The next page in key order.</summary>
    public ItemPage? Next;

    /// <summary>The index in the cache's list of dirty pages, or -1.</summary>
    public int DirtyIndex = -1;

    /// <summary>Index node that holds this page.</summary>
    public ItemNode? Parent;

    /// <summary>The page's memory use in bytes.</summary>
    public int MemoryBytes => Values.Length + (Capacity * Unsafe.SizeOf<ItemSlot>()) + 224;

    /// <summary>The entry's value.</summary>
    public Span<byte> Value(int index)
    {
        ref var slot = ref Slots[index];
        return Values.AsSpan(slot.ValueOffset, slot.ValueLength);
    }

    /// <summary>
    /// Index of the first entry whose key is not less than the key; <see cref="Count"/> when none is.
    /// </summary>
    public int LowerBound(in ItemKey key)
    {
        int low = 0;
        int high = Count;

        // Fast path: new inodes, directory entries and index items arrive in ascending order.
        if (high > 0 && ItemKey.Compare(Slots[high - 1].Key, key) < 0)
            return high;

        // Unlike a binary search, these loops let the processor overlap its cache misses.
        while (low + Stride < high && ItemKey.Compare(Slots[low + Stride - 1].Key, key) < 0)
            low += Stride;
        while (low < high && ItemKey.Compare(Slots[low].Key, key) < 0)
            low++;
        return low;
    }

    /// <summary>Inserts an entry at an index and copies its value. The page must not be full.</summary>
    public void Insert(int index, in ItemKey key, ulong seq, ItemState state, ReadOnlySpan<byte> value)
    {
        Invariant.Require(Count < Capacity);
        int offset = Append(value);
        Array.Copy(Slots, index, Slots, index + 1, Count - index);
        Count++;
        Slots[index] = new ItemSlot
        {
            Key = key,
            Seq = seq,
            ValueOffset = offset,
            ValueLength = (ushort)value.Length,
            State = state,
        };
    }

    /// <summary>Replaces an entry's value, in place when it has the same length.</summary>
    public void SetValue(int index, ReadOnlySpan<byte> value)
    {
        ref var slot = ref Slots[index];
        if (slot.ValueLength == value.Length)
        {
            value.CopyTo(Value(index));
            return;
        }

        DeadBytes += slot.ValueLength;
        slot.ValueLength = 0;
        int offset = Append(value);
        slot.ValueOffset = offset;
        slot.ValueLength = (ushort)value.Length;
    }

    /// <summary>Removes an entry.</summary>
    public void RemoveAt(int index)
    {
        DeadBytes += Slots[index].ValueLength;
        Count--;
        Array.Copy(Slots, index + 1, Slots, index, Count - index);
        if (Count == 0)
        {
            ValueEnd = 0;
            DeadBytes = 0;
        }
    }

    /// <summary>Moves the entries at and after an index to an empty page.</summary>
    public void MoveTail(int from, ItemPage target)
    {
        RouteEnd = default;
        for (int i = from; i < Count; i++)
        {
            ref var slot = ref Slots[i];
            target.Insert(target.Count, slot.Key, slot.Seq, slot.State, Value(i));
            if (slot.Has(ItemState.Pinned))
            {
                target.DirtyCount++;
                DirtyCount--;
            }

            DeadBytes += slot.ValueLength;
        }

        Count = from;
        target.IsAccessed = IsAccessed;
    }

    /// <summary>Sizes an empty page's value buffer to match a full neighbor's values.</summary>
    public void ReserveLike(ItemPage full)
    {
        int bytes = full.ValueEnd - full.DeadBytes;
        if (Values.Length < bytes)
            Values = NewValues(bytes + (bytes / 16));
    }

    /// <summary>Empties the page for its next use.</summary>
    public void Clear()
    {
        Count = 0;
        ValueEnd = 0;
        DeadBytes = 0;
        DirtyCount = 0;
        IsAccessed = false;
        Previous = null;
        Next = null;
        DirtyIndex = -1;
        Parent = null;
        RouteEnd = default;
    }

    private int Append(ReadOnlySpan<byte> value)
    {
        if (ValueEnd + value.Length > Values.Length)
            MakeSpace(value.Length);
        int offset = ValueEnd;
        value.CopyTo(Values.AsSpan(offset));
        ValueEnd += value.Length;
        return offset;
    }

    private static byte[] NewValues(int bytes) =>
        GC.AllocateUninitializedArray<byte>((bytes + ValueGranuleBytes - 1) & -ValueGranuleBytes);

    // Compacts if that leaves a quarter of the buffer free; otherwise grows it to twice the needed size.
    private void MakeSpace(int bytes)
    {
        int needed = ValueEnd - DeadBytes + bytes;
        byte[] values = NewValues(needed > Values.Length - (Values.Length / 4) ? needed * 2 : Values.Length);
        int end = 0;
        for (int i = 0; i < Count; i++)
        {
            ref var slot = ref Slots[i];
            Values.AsSpan(slot.ValueOffset, slot.ValueLength).CopyTo(values.AsSpan(end));
            slot.ValueOffset = end;
            end += slot.ValueLength;
        }

        Values = values;
        ValueEnd = end;
        DeadBytes = 0;
    }
}
