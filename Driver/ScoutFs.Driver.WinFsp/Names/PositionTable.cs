using System;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>A multimap from name hashes to the low 32 bits of directory positions, in 8 bytes per slot.</summary>
/// <remarks>Open addressing with linear probing. A large table is split into shards that grow separately, so that
/// growth neither doubles the memory nor pauses lookups. Not thread-safe.</remarks>
internal sealed class PositionTable
{
    /// <summary>Upper bound on the memory per entry of a large table that was not reserved for more.</summary>
    public const int MaxEntryBytes = 12;

    private const int ShardCount = 256;
    private const int SplitEntries = 1 << 14;

    // A slot has the key in its high half and the position in its low half; 0 marks a free one.
    private Shard[] _shards = [new Shard { Slots = new ulong[8] }];

    /// <summary>Number of entries.</summary>
    public int Count { get; private set; }

    /// <summary>Memory of the slots.</summary>
    public long Bytes { get; private set; } = 8 * sizeof(ulong);

    /// <summary>Adds an entry.</summary>
    public void Add(ulong hash, uint pos)
    {
        if (_shards.Length == 1 && Count >= SplitEntries)
            Split();
        Add(((ulong)KeyOf(hash) << 32) | pos);
        Count++;
    }

    /// <summary>Makes room for a number of entries in a table that is large already, which saves rehashing.</summary>
    public void Reserve(int entries)
    {
        int slots = entries / ShardCount / 4 * 5;
        for (int i = 0; _shards.Length > 1 && i < _shards.Length; i++)
        {
            if (_shards[i].Slots.Length < slots)
                Resize(ref _shards[i], slots);
        }
    }

    /// <summary>Returns the lowest position from <paramref name="from"/> on whose low half is stored with a hash; 0 if
    /// there is none.</summary>
    public ulong FindFrom(ulong hash, ulong from)
    {
        uint key = KeyOf(hash);
        ulong[] slots = ShardOf(key).Slots;
        ulong found = 0;
        for (int at = StartOf(key, slots); slots[at] != 0; at = at + 1 < slots.Length ? at + 1 : 0)
        {
            if (slots[at] >> 32 != key)
                continue;
            ulong pos = unchecked(from + ((uint)slots[at] - (uint)from));
            if (pos >= from && (found == 0 || pos < found))
                found = pos;
        }

        return found;
    }

    // The low bits of a key select the shard, and the high bits the slot.
    private static uint KeyOf(ulong hash) => Math.Max(1, (uint)(unchecked(hash * 0x9e3779b97f4a7c15) >> 32));

    private static int StartOf(uint key, ulong[] slots) => (int)(((ulong)key * (uint)slots.Length) >> 32);

    private static void Put(ulong[] slots, ulong entry)
    {
        int at = StartOf((uint)(entry >> 32), slots);
        while (slots[at] != 0)
            at = at + 1 < slots.Length ? at + 1 : 0;
        slots[at] = entry;
    }

    private ref Shard ShardOf(uint key) => ref _shards[key & (_shards.Length - 1)];

    // A shard is between 68 and 85 percent full.
    private void Add(ulong entry)
    {
        ref var shard = ref ShardOf((uint)(entry >> 32));
        int length = shard.Slots.Length;
        if (++shard.Count * 20L > length * 17L)
            Resize(ref shard, length + Math.Max(8, length / 4));
        Put(shard.Slots, entry);
    }

    private void Resize(ref Shard shard, int length)
    {
        ulong[] slots = new ulong[length];
        foreach (ulong entry in shard.Slots)
        {
            if (entry != 0)
                Put(slots, entry);
        }

        Bytes += (long)(length - shard.Slots.Length) * sizeof(ulong);
        shard.Slots = slots;
    }

    private void Split()
    {
        ulong[] entries = _shards[0].Slots;
        _shards = new Shard[ShardCount];
        for (int i = 0; i < _shards.Length; i++)
            _shards[i].Slots = new ulong[SplitEntries / ShardCount];
        Bytes = SplitEntries * sizeof(ulong);
        foreach (ulong entry in entries)
        {
            if (entry != 0)
                Add(entry);
        }
    }

    private struct Shard
    {
        public ulong[] Slots;
        public int Count;
    }
}
