using System;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace ScoutFs.Soak.Archive;

/// <summary>What the volume says about an inode to an agent.</summary>
/// <param name="MetaSeq">Transaction of its last change of any kind.</param>
/// <param name="DataSeq">Transaction of its last change of contents.</param>
/// <param name="Version">Version of its contents.</param>
/// <param name="CountOnline">Blocks that the volume has.</param>
/// <param name="CountOffline">Blocks that only the archive has.</param>
internal readonly record struct InodeState(
    long MetaSeq, long DataSeq, long Version, long CountOnline, long CountOffline);

/// <summary>An inode and a block that somebody waits for.</summary>
/// <param name="Ino">The inode.</param>
/// <param name="Block">First block that is missing.</param>
/// <param name="Operations">1: to read, 2: to write, 4: to change the size.</param>
internal readonly record struct Waiter(long Ino, long Block, int Operations);

/// <summary>The calls of an archive agent, by number and with their structures as words.</summary>
internal static unsafe class AgentCalls
{
    /// <summary>Everything up to the result is durable, and complete in the feed.</summary>
    public static Outcome CommittedSeq(this Caller caller, int root)
    {
        Span<long> fields = stackalloc long[6];
        var outcome = caller.Control(Act.StatFsMore, root, -1, 0x8030e80a, fields);
        return outcome.IsOk ? new Outcome(fields[2], 0) : outcome;
    }

    /// <summary>State of an open file.</summary>
    public static Outcome StatMore(this Caller caller, int number, int file, out InodeState state)
    {
        Span<long> fields = stackalloc long[7];
        var outcome = caller.Control(Act.StatMore, number, file, 0x8038e805, fields);
        state = new InodeState(fields[0], fields[1], fields[2], fields[3], fields[4]);
        return outcome;
    }

    /// <summary>Compares st_blocks with a state that was just read, unless the file changes in between.</summary>
    /// <remarks>It may exceed the online and offline blocks only by the current preallocation past EOF.</remarks>
    public static Outcome CheckSectors(this Caller caller, int number, int file, InodeState state, out string? fault)
    {
        long fresh = 0;
        InodeState after = default;
        fault = null;
        var outcome = caller.StatSectors(number, file, isCached: true, out long cached);
        if (outcome.IsOk)
            outcome = caller.StatSectors(number, file, isCached: false, out fresh);
        if (outcome.IsOk)
            outcome = caller.StatMore(number, file, out after);
        if (outcome.IsOk && after == state && (cached < 8 * (state.CountOnline + state.CountOffline) || cached > fresh))
        {
            fault = string.Create(
                CultureInfo.InvariantCulture,
                $"st_blocks is {cached}, and {fresh} after a refresh, for {state.CountOnline} online and "
                + $"{state.CountOffline} offline blocks of 8 sectors.");
        }

        return outcome;
    }

    /// <summary>Inodes that changed in a range of transactions; continues behind (seq, ino).</summary>
    public static Outcome Walk(
        this Caller caller,
        int root,
        bool byData,
        (long Seq, long Ino) first,
        long last,
        Span<(long Seq, long Ino)> found)
    {
        const int EntryWords = 3;
        Span<long> entries = stackalloc long[found.Length * EntryWords];
        fixed (long* start = entries)
        {
            Span<long> fields =
                [first.Seq, first.Ino, 0, last, -1, 0xffffffff, (long)start, found.Length + (byData ? 1L << 32 : 0), 0];
            var outcome = caller.Control(Act.WalkInodes, root, -1, 0x4048e801, fields);
            for (int i = 0; i < outcome.Value; i++)
                found[i] = (entries[i * EntryWords], entries[(i * EntryWords) + 1]);
            return outcome;
        }
    }

    /// <summary>Path of an inode's first link, from the root.</summary>
    public static Outcome PathOf(this Caller caller, int root, long ino, out string path)
    {
        const int RoomBytes = 1024, PathOffset = 24;
        byte* room = stackalloc byte[RoomBytes];
        var outcome = caller.Control(
            Act.InoPath, root, -1, 0x4028e802, [ino, 0, 0, (long)room, RoomBytes]);
        int length = outcome.IsOk ? BinaryPrimitives.ReadUInt16LittleEndian(new ReadOnlySpan<byte>(room + 16, 2)) : 1;
        path = Encoding.UTF8.GetString(room + PathOffset, length - 1);
        return outcome;
    }

    public static Outcome Release(this Caller caller, int number, int file, long offset, long length, long version) =>
        caller.Control(Act.Release, number, file, 0x4018e803, [offset, length, version], offset, length);

    public static Outcome Stage(
        this Caller caller, int number, int file, long offset, ReadOnlySpan<byte> contents, long version)
    {
        fixed (byte* start = contents)
        {
            Span<long> fields = [version, (long)start, offset, contents.Length];
            return caller.Control(Act.Stage, number, file, 0x4020e804, fields, offset, contents.Length);
        }
    }

    /// <summary>Gives an offline file blocks of another one.</summary>
    public static Outcome MoveBlocks(
        this Caller caller, int number, int file, int from, long offset, long length, long version) =>
        caller.Control(
            Act.MoveBlocks, number, file, 0x4030e80d, [from, 0, length, offset, version, 1], offset, length);

    /// <summary>Who waits for the archive.</summary>
    public static Outcome Waiting(this Caller caller, int root, Span<Waiter> found)
    {
        const int EntryWords = 3;
        Span<long> entries = stackalloc long[found.Length * EntryWords];
        fixed (long* start = entries)
        {
            var outcome = caller.Control(
                Act.DataWaiting, root, -1, 0x4028e806, [0, 0, 0, (long)start, found.Length]);
            for (int i = 0; i < outcome.Value; i++)
            {
                found[i] = new Waiter(
                    entries[i * EntryWords], entries[(i * EntryWords) + 1], (byte)entries[(i * EntryWords) + 2]);
            }

            return outcome;
        }
    }

    /// <summary>Ends all waits for an inode with EIO.</summary>
    public static Outcome Refuse(this Caller caller, int root, int file, long ino, int operations) =>
        caller.Control(
            Act.DataWaitErr, root, file, 0x4030e80b, [ino, 0, 0, 1L << 40, operations, -Outcome.Eio]);
}
