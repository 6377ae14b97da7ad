using System;
using System.Collections.Generic;
using System.IO;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Files;

/// <summary>Sorts any number of files by the key of their copy. For one use; not thread-safe.</summary>
/// <remarks>The keys of containers begin with the time at which they were written.</remarks>
internal sealed class StoreOrder : IDisposable
{
    // A batch ends between two objects, unless hard links or restored files make one that large.
    private const int MaxBatchCount = 50_000;
    private const int EntryBytes = 128;

    private readonly ScratchSort<Entry> _sort = new(Comparer<Entry>.Create(Compare), Write, Read);

    /// <summary>Files added so far.</summary>
    public long Count { get; private set; }

    /// <summary>Adds a file.</summary>
    public void Add(string key, NamedFile file) =>
        _sort.Add(new Entry(key, Count++, file), EntryBytes + (sizeof(char) * (key.Length + file.Path.Length)));

    /// <summary>The files in batches of at least a given size, with those of one object in the same batch.</summary>
    public IEnumerable<List<NamedFile>> ReadBatches(int minCount)
    {
        var batch = new List<NamedFile>();
        string? last = null;
        foreach (var (key, _, file) in _sort.Read())
        {
            if (batch.Count >= (key == last ? MaxBatchCount : minCount))
            {
                yield return batch;
                batch = [];
            }

            batch.Add(file);
            last = key;
        }

        yield return batch;
    }

    /// <inheritdoc/>
    public void Dispose() => _sort.Dispose();

    private static int Compare(Entry left, Entry right) =>
        string.CompareOrdinal(left.Key, right.Key) is not 0 and var order ? order : left.Number.CompareTo(right.Number);

    private static void Write(BinaryWriter writer, Entry entry)
    {
        writer.Write(entry.Key);
        writer.Write(entry.Number);

        // A path need not be valid Unicode.
        writer.Write(entry.File.Path.Length);
        foreach (char letter in entry.File.Path)
            writer.Write7BitEncodedInt(letter);
        writer.Write(entry.File.Ino);
        writer.Write(entry.File.IsOperand);
    }

    private static Entry Read(BinaryReader reader) => new(
        reader.ReadString(),
        reader.ReadInt64(),
        new NamedFile(
            string.Create(reader.ReadInt32(), reader, static (path, from) =>
            {
                foreach (ref char letter in path)
                    letter = (char)from.Read7BitEncodedInt();
            }),
            reader.ReadUInt64(),
            reader.ReadBoolean()));

    private sealed record Entry(string Key, long Number, NamedFile File);
}
