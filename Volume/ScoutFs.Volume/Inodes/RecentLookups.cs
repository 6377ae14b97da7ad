using System;
using System.Numerics;
using System.Runtime.CompilerServices;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Results of recent lookups, which any number of threads can repeat without the mount-wide lock.</summary>
/// <remarks>Only short names that exist are kept. Thread-safe.</remarks>
/// <param name="runner">Runs operations.</param>
internal sealed class RecentLookups(OperationRunner runner)
{
    private const int SlotCount = 1024;
    private const int MaxNameBytes = 64;

    private readonly SeqLocked<Result>[] _slots = new SeqLocked<Result>[SlotCount];

    /// <summary>Finds an earlier result, if a lookup would return the same.</summary>
    public bool TryGet(ulong directory, ReadOnlySpan<byte> name, out Result found) =>
        SlotOf(directory, name).TryRead(out found) && found.Directory.Ino == directory
        && name.SequenceEqual(found.Name[..found.NameBytes])
        && found.Directory.IsCurrent(runner) && found.Inode.IsCurrent(runner) && runner.IsServing;

    /// <summary>Records the result of the running attempt.</summary>
    public void Add(in InodeHandle directory, ReadOnlySpan<byte> name, in InodeHandle inode)
    {
        if (name.Length > MaxNameBytes)
            return;
        var result = new Result
        {
            Directory = InodeCopyStamp.Of(runner, directory),
            Inode = InodeCopyStamp.Of(runner, inode),
            Item = inode.Item,
            NextPos = directory.Item.NextReaddirPos,
            NameBytes = name.Length,
        };
        name.CopyTo(result.Name);
        SlotOf(directory.Ino, name).Write(result);
    }

    private ref SeqLocked<Result> SlotOf(ulong directory, ReadOnlySpan<byte> name)
    {
        uint hash = BitOperations.Crc32C(0, directory);
        foreach (byte value in name)
            hash = BitOperations.Crc32C(hash, value);
        return ref _slots[hash % SlotCount];
    }

    /// <summary>What a <see cref="LookupOperation"/> has found.</summary>
    internal struct Result
    {
        public InodeCopyStamp Directory;
        public InodeCopyStamp Inode;
        public InodeItem Item;
        public ulong NextPos;
        public int NameBytes;
        public ShortName Name;
    }

    /// <summary>The bytes of a name.</summary>
    [InlineArray(MaxNameBytes)]
    internal struct ShortName
    {
        private byte _first;
    }
}
