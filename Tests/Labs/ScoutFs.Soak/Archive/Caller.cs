using System;
using System.Buffers.Binary;
using System.IO;

namespace ScoutFs.Soak.Archive;

/// <summary>System calls of one thread. While it waits for one, the board says so.</summary>
internal sealed unsafe class Caller : IDisposable
{
    private const int ProtRead = 1, ProtWrite = 2, MapShared = 1, MapPrivate = 2, MapAnonymous = 32;
    private const int ToDisk = 4;

    private readonly CallSlot* _slot;
    private readonly int _aside = Libc.CreateInMemory("aside", 1);

    /// <summary>Calls of the current thread.</summary>
    public Caller(Board board, bool isAgent = false)
    {
        _slot = board.TakeSlot();
        _slot->IsAgent = isAgent ? 1 : 0;
        Memory = (byte*)Libc.Map(0, FileModel.MaxBytes, ProtRead | ProtWrite, MapPrivate | MapAnonymous, -1, 0);
    }

    /// <summary>Room for the largest file, aligned as O_DIRECT wants it.</summary>
    public byte* Memory { get; }

    /// <summary>The same as words.</summary>
    public Span<ulong> Words => new(Memory, FileModel.MaxBytes / sizeof(ulong));

    /// <inheritdoc/>
    public void Dispose()
    {
        _ = Libc.Unmap((nint)Memory, FileModel.MaxBytes);
        _ = Libc.Close(_aside);
        *_slot = default;
    }

    public Outcome Open(string path, int flags, int file)
    {
        Begin(Act.Open, file, flags, 0);
        return End(Libc.Open(path, flags | Libc.CloseOnExec, 0x1a4));
    }

    public Outcome Close(int number, int file)
    {
        Begin(Act.Close, file, 0, 0);
        return End(Libc.Close(number));
    }

    /// <summary>Inode number and size of an open file.</summary>
    public Outcome Stat(int number, int file, out long ino, out long sizeBytes)
    {
        const int EmptyPath = 0x1000, Basic = 0x7ff;
        byte* status = stackalloc byte[256];
        Begin(Act.Stat, file, 0, 0);
        var outcome = End(Libc.Status(number, "", EmptyPath, Basic, status));
        ino = BinaryPrimitives.ReadInt64LittleEndian(new ReadOnlySpan<byte>(status + 32, 8));
        sizeBytes = BinaryPrimitives.ReadInt64LittleEndian(new ReadOnlySpan<byte>(status + 40, 8));
        return outcome;
    }

    /// <summary>Asks for st_blocks alone, so that no other stale attribute makes the kernel refresh it.</summary>
    public Outcome StatSectors(int number, int file, bool isCached, out long sectors)
    {
        const int EmptyPath = 0x1000, ForceSync = 0x2000, Blocks = 0x400;
        byte* status = stackalloc byte[256];
        Begin(Act.Stat, file, 0, 0);
        var outcome = End(Libc.Status(number, "", EmptyPath | (isCached ? 0 : ForceSync), Blocks, status));
        sectors = BinaryPrimitives.ReadInt64LittleEndian(new ReadOnlySpan<byte>(status + 48, 8));
        return outcome;
    }

    /// <summary>Reads into the beginning of the memory, up to the end of the file.</summary>
    public Outcome Read(Act act, int number, int file, long offset, long length)
    {
        const int Block = 4096;
        long done = 0;
        while (done < length)
        {
            Begin(act, file, offset + done, length - done);
            var outcome = End(Libc.Read(number, Memory + done, (nuint)(length - done), offset + done));
            if (!outcome.IsOk)
                return outcome;
            done += outcome.Value;
            if (outcome.Value == 0 || (act == Act.ReadDirect && done % Block != 0))
                break;
        }

        return new Outcome(done, 0);
    }

    /// <summary>Writes the beginning of the memory.</summary>
    public Outcome Write(Act act, int number, int file, long offset, long length)
    {
        long done = 0;
        while (done < length)
        {
            Begin(act, file, offset + done, length - done);
            var outcome = End(act == Act.Append
                ? Libc.Append(number, Memory + done, (nuint)(length - done))
                : Libc.Write(number, Memory + done, (nuint)(length - done), offset + done));
            if (!outcome.IsOk || outcome.Value == 0)
                return outcome.IsOk ? new Outcome(-1, Outcome.Eio) : outcome;
            done += outcome.Value;
        }

        return new Outcome(done, 0);
    }

    /// <summary>Stores the beginning of the memory in a mapped file.</summary>
    /// <remarks>The kernel moves the bytes, so that a page that cannot be had is an error and no signal.</remarks>
    public Outcome Store(nint mapping, int file, long offset, long length)
    {
        _ = Libc.Write(_aside, Memory, (nuint)length, 0);
        Begin(Act.Store, file, offset, length);
        var outcome = End(Libc.Read(_aside, (byte*)mapping + offset, (nuint)length, 0));
        return outcome.IsOk && outcome.Value < length ? new Outcome(-1, Outcome.Efault) : outcome;
    }

    /// <summary>Reads a mapped file into the beginning of the memory, up to the last page.</summary>
    public Outcome ReadMapped(nint mapping, int file, long offset, long length)
    {
        Begin(Act.ReadMapped, file, offset, length);
        var outcome = End(Libc.Write(_aside, (byte*)mapping + offset, (nuint)length, 0));
        if (outcome.IsOk)
            _ = Libc.Read(_aside, Memory, (nuint)outcome.Value, 0);
        return outcome;
    }

    public Outcome Map(int number, int file, long length, bool isWritable, out nint mapping)
    {
        Begin(Act.Map, file, 0, length);
        int protection = isWritable ? ProtRead | ProtWrite : ProtRead;
        mapping = Libc.Map(0, (nuint)length, protection, MapShared, number, 0);
        return End(mapping == -1 ? -1 : 0);
    }

    public Outcome Unmap(nint mapping, int file, long length)
    {
        Begin(Act.Unmap, file, 0, length);
        return End(Libc.Unmap(mapping, (nuint)length));
    }

    public Outcome SyncMapped(nint mapping, int file, long length)
    {
        Begin(Act.SyncMapped, file, 0, length);
        return End(Libc.SyncMapped(mapping, (nuint)length, ToDisk));
    }

    public Outcome Sync(Act act, int number, int file)
    {
        Begin(act, file, 0, 0);
        return End(act == Act.Sync ? Libc.Sync(number) : Libc.SyncData(number));
    }

    public Outcome Seek(int number, int file, long offset, bool toData)
    {
        const int Data = 3, Hole = 4;
        Begin(Act.Seek, file, offset, 0);
        return End(Libc.Seek(number, offset, toData ? Data : Hole));
    }

    public Outcome Truncate(int number, int file, long sizeBytes)
    {
        Begin(Act.Truncate, file, sizeBytes, 0);
        return End(Libc.Truncate(number, sizeBytes));
    }

    public Outcome Allocate(int number, int file, bool keepsSize, long offset, long length)
    {
        Begin(Act.Allocate, file, offset, length);
        return End(Libc.Allocate(number, keepsSize ? 1 : 0, offset, length));
    }

    /// <summary>Copies the beginning of another file.</summary>
    public Outcome CopyRange(int from, int number, int file, long offset, long length)
    {
        long done = 0;
        while (done < length)
        {
            long source = done;
            long target = offset + done;
            Begin(Act.CopyRange, file, target, length - done);
            var outcome = End(Libc.CopyRange(from, &source, number, &target, (nuint)(length - done), 0));
            if (!outcome.IsOk || outcome.Value == 0)
                return outcome.IsOk ? new Outcome(-1, Outcome.Eio) : outcome;
            done += outcome.Value;
        }

        return new Outcome(done, 0);
    }

    public Outcome Rename(string from, string to, int file)
    {
        Begin(Act.Replace, file, 0, 0);
        return End(Libc.Rename(from, to));
    }

    public Outcome Unlink(string path, int file)
    {
        Begin(Act.Unlink, file, 0, 0);
        return End(Libc.Unlink(path));
    }

    /// <summary>A call of an archive agent; offset and length are for those who ask what it waits for.</summary>
    public Outcome Control(
        Act act, int number, int file, uint request, Span<long> fields, long offset = 0, long length = 0)
    {
        fixed (long* start = fields)
        {
            Begin(act, file, offset, length);
            return End(Libc.Control(number, (nint)request, start));
        }
    }

    /// <summary>What the kernel says about a thread that waits.</summary>
    public static string DescribeWait(int process, int thread)
    {
        string text = "";
        foreach (string name in new[] { "comm", "wchan", "syscall", "stack" })
        {
            try
            {
                string value = File.ReadAllText($"/proc/{process}/task/{thread}/{name}").TrimEnd();
                text += $"{name}: {value.ReplaceLineEndings("\n    ")}\n";
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                text += $"{name}: {exception.Message}\n";
            }
        }

        return text;
    }

    private void Begin(Act act, int file, long offset, long length)
    {
        (_slot->Act, _slot->File, _slot->Offset, _slot->Length) = ((int)act, file, offset, length);
        System.Threading.Volatile.Write(ref _slot->Since, Environment.TickCount64);
    }

    private Outcome End(long value)
    {
        var outcome = Outcome.Of(value);
        System.Threading.Volatile.Write(ref _slot->Since, 0);
        return outcome;
    }
}
