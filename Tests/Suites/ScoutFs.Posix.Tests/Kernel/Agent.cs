using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>
/// The calls of an archive agent, by their numbers and with structures as bytes: as programs have them built in.
/// </summary>
public static unsafe class Agent
{
    private const int EntryBytes = 24;

    /// <summary>Version of the contents, online and offline blocks.</summary>
    public static (long Version, long Online, long Offline) StatMore(this OpenFile file)
    {
        ulong* fields = stackalloc ulong[7];
        file.Ioctl(0x8038e805, fields).Ok();
        return ((long)fields[2], (long)fields[3], (long)fields[4]);
    }

    /// <summary>Asks for the status of the volume.</summary>
    public static Result StatFsMore(this OpenFile file, out long committedSeq)
    {
        ulong* fields = stackalloc ulong[6];
        var result = file.Ioctl(0x8030e80a, fields);
        committedSeq = (long)fields[2];
        return result;
    }

    public static Result Release(this OpenFile file, long offset, long sizeBytes, long version) =>
        file.Call(0x4018e803, offset, sizeBytes, version);

    /// <summary>Sets the size of an offline file that is restored, and both times to 1970.</summary>
    public static Result Restore(this OpenFile file, long version, long sizeBytes) =>
        file.Call(0x4030e807, version, sizeBytes, 1, 0, 0, 0);

    public static Result PunchOffline(this OpenFile file, long offset, long sizeBytes, long version) =>
        file.Call(0x4020e818, offset, sizeBytes, version, 0);

    public static Result Stage(this OpenFile file, long offset, ReadOnlySpan<byte> contents, long version)
    {
        fixed (byte* start = contents)
            return file.Call(0x4020e804, version, (long)start, offset, contents.Length);
    }

    /// <summary>Moves blocks from another file; staging when a version is given.</summary>
    public static Result MoveBlocks(
        this OpenFile file, int from, long fromOffset, long sizeBytes, long toOffset, long? version = null) =>
        file.Call(0x4030e80d, from, fromOffset, sizeBytes, toOffset, version ?? 0, version is null ? 0 : 1);

    /// <summary>Forbids all changes of a file, or allows them again.</summary>
    public static Result SetRetention(this OpenFile file, bool isRetained)
    {
        const int Fields = 13, Mask = 0, Bits = 11, Retention = 1 << 8;
        Span<long> fields = stackalloc long[Fields];
        fields.Clear();
        (fields[Mask], fields[Bits]) = (Retention, isRetained ? 1 : 0);
        return file.Call(0x4068e813, fields);
    }

    /// <summary>Adds a quota rule that refuses all writes while the sum of the total 1.2.3 is above a limit.</summary>
    public static Result AddWriteQuota(this OpenFile file, long limit)
    {
        const long WriteOperation = 1 << 8;
        return file.Call(0x4030e815, 1, 2, 3, limit, WriteOperation, 0);
    }

    /// <summary>Blocks of a file that somebody waits for.</summary>
    public static List<long> Waiting(this OpenFile file, ulong ino)
    {
        const int Most = 4000;
        byte* entries = stackalloc byte[Most * EntryBytes];
        int count = (int)file.Call(0x4028e806, 0, (long)ino - 1, -1, (long)entries, Most).Ok();
        var blocks = new List<long>();
        for (int i = 0; i < count; i++)
        {
            var entry = new ReadOnlySpan<byte>(entries + (i * EntryBytes), EntryBytes);
            if (BinaryPrimitives.ReadUInt64LittleEndian(entry) == ino)
                blocks.Add(BinaryPrimitives.ReadInt64LittleEndian(entry[8..]));
        }

        return blocks;
    }

    /// <summary>Ends reads that wait with an error.</summary>
    public static Result FailReads(this OpenFile file, ulong ino, long offset, long sizeBytes, Errno error) =>
        file.Call(0x4030e80b, (long)ino, 0, offset, sizeBytes, 1, -(long)error);

    /// <summary>Ends all waits for a file with an error; returns how many there were.</summary>
    public static Result FailWaits(this OpenFile file, ulong ino, Errno error)
    {
        const long Everything = 1L << 40, AnyOperation = 7;
        return file.Call(0x4030e80b, (long)ino, 0, 0, Everything, AnyOperation, -(long)error);
    }

    /// <summary>Inodes whose contents changed since a seq.</summary>
    public static List<ulong> WalkChanged(this OpenFile file, long fromSeq)
    {
        var found = new List<ulong>();
        byte* entries = stackalloc byte[100 * EntryBytes];
        const long dataSeqFor100 = 100 | (1L << 32);
        long ino = 0;
        while (true)
        {
            int count = (int)file.Call(
                0x4048e801, fromSeq, ino, 0, -1, -1, 0, (long)entries, dataSeqFor100, 0).Ok();
            for (int i = 0; i < count; i++)
                found.Add(*(ulong*)(entries + (i * EntryBytes) + 8));
            if (count == 0)
                return found;
            long* last = (long*)(entries + ((count - 1) * EntryBytes));
            (fromSeq, ino) = (last[0], last[1] + 1);
        }
    }

    private static Result Call(this OpenFile file, uint request, params ReadOnlySpan<long> fields)
    {
        fixed (long* start = fields)
            return file.Ioctl(request, start);
    }
}
