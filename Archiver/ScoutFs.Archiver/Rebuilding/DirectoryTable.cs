using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Text.Json;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>The directories of a lost volume and their new inode numbers, in temporary files. Thread-safe after
/// <see cref="Seal"/>, except for concurrent access to one new number.</summary>
internal sealed class DirectoryTable : IDisposable
{
    // A row has these 64-bit fields. Rows are sorted by the first.
    private const int InoField = 0;
    private const int OffsetField = 1;
    private const int LengthField = 2;
    private const int MadeField = 3;
    private const int FieldCount = 4;

    private readonly ScratchFile _rows = new();
    private readonly ScratchFile _records = new();

    /// <summary>The number of directories.</summary>
    public long Count { get; private set; }

    /// <summary>Adds a directory with a greater inode number than all before.</summary>
    public void Add(InodeRecord directory)
    {
        // The time has no further use, but a record with time 0 could not be read back.
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(
            directory with { Time = 1 }, CatalogueJson.Default.InodeRecord);
        _rows.Writer.Write(directory.Ino);
        _rows.Writer.Write(_records.Length);
        _rows.Writer.Write(json.LongLength);
        _rows.Writer.Write(0UL);
        _records.Writer.Write(json);
        Count++;
    }

    /// <summary>Ends the adding.</summary>
    public void Seal()
    {
        _rows.Writer.Flush();
        _records.Writer.Flush();
    }

    /// <summary>The record of a directory; null if there is none.</summary>
    public InodeRecord? Find(ulong ino) => RowOf(ino) is { } row ? ReadRecord(row) : null;

    /// <summary>The directories in an inclusive range of inode numbers.</summary>
    public IEnumerable<InodeRecord> List(ulong low, ulong high)
    {
        for (long row = FirstRowFrom(low); row < Count && Read(row, InoField) <= high; row++)
            yield return ReadRecord(row);
    }

    /// <summary>The new inode number of a directory; null if it has none yet.</summary>
    public ulong? FindMade(ulong ino) =>
        RowOf(ino) is { } row && Read(row, MadeField) is > 0 and var made ? made : null;

    /// <summary>Sets it.</summary>
    public void SetMade(ulong ino, ulong made)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, made);
        _rows.Write(OffsetOf(RowOf(ino)!.Value, MadeField), bytes);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _rows.Dispose();
        _records.Dispose();
    }

    private static long OffsetOf(long row, int field) => ((row * FieldCount) + field) * sizeof(ulong);

    private ulong Read(long row, int field)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        _rows.Read(OffsetOf(row, field), bytes);
        return BinaryPrimitives.ReadUInt64LittleEndian(bytes);
    }

    private InodeRecord ReadRecord(long row)
    {
        byte[] json = new byte[Read(row, LengthField)];
        _records.Read((long)Read(row, OffsetField), json);
        return JsonSerializer.Deserialize(json, CatalogueJson.Default.InodeRecord)!;
    }

    private long? RowOf(ulong ino) =>
        FirstRowFrom(ino) is var row && row < Count && Read(row, InoField) == ino ? row : null;

    private long FirstRowFrom(ulong ino)
    {
        var (low, high) = (0L, Count);
        while (low < high)
        {
            long middle = (low + high) / 2;
            (low, high) = Read(middle, InoField) < ino ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
