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
        && found.Name is var known && name.SequenceEqual(known[..found.NameBytes])
        && found.Directory.IsCurrent(runner) && found.Inode.IsCurrent(runner) && runner.IsServing;

    /// <summary>Records the result of the running attempt.</summary>
    public void Add(in InodeHandle directory, ReadOnlySpan<byte> name, in InodeHandle inode)
    {
        if (name.Length > MaxNameBytes)
            return;
        var bytes = default(ShortName);
        name.CopyTo(bytes);
        SlotOf(directory.Ino, name).Write(new Result(
            InodeCopyStamp.Of(runner, directory),
            InodeCopyStamp.Of(runner, inode),
            inode.Item,
            directory.Item.NextReaddirPos,
            bytes,
            name.Length));
    }

    private ref SeqLocked<Result> SlotOf(ulong directory, ReadOnlySpan<byte> name)
    {
        uint hash = Crc32C.Append(BitOperations.Crc32C(0, directory), name);
        return ref _slots[hash % SlotCount];
    }

    /// <summary>What a <see cref="LookupOperation"/> has found.</summary>
    internal readonly record struct Result(
        InodeCopyStamp Directory, InodeCopyStamp Inode, InodeItem Item, ulong NextPos, ShortName Name, int NameBytes);

    /// <summary>The bytes of a name.</summary>
    [InlineArray(MaxNameBytes)]
    internal struct ShortName
    {
        private byte _first;
    }
}
