using System.Collections.Generic;
using System.IO;
using System.IO.Compression;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>A record of a <see cref="SortedRun"/>.</summary>
internal readonly record struct RunRecord(string Key, byte[] Value)
{
    /// <summary>Its approximate size in memory.</summary>
    public int Bytes => 64 + (2 * Key.Length) + Value.Length;

    /// <summary>The stored form of a block.</summary>
    public static byte[] Compress(List<RunRecord> records)
    {
        using var stored = new MemoryStream();
        using (var writer = new BinaryWriter(new BufferedStream(new DeflateStream(stored, CompressionLevel.Optimal))))
        {
            writer.Write7BitEncodedInt(records.Count);
            foreach (var (key, value) in records)
            {
                writer.Write(key);
                writer.Write7BitEncodedInt(value.Length);
                writer.Write(value);
            }
        }

        return stored.ToArray();
    }

    /// <summary>The reverse, for bytes that have their checksum.</summary>
    public static RunRecord[] Expand(byte[] stored, int start, int count)
    {
        using var reader = new BinaryReader(
            new BufferedStream(new DeflateStream(new MemoryStream(stored, start, count), CompressionMode.Decompress)));
        var records = new RunRecord[reader.Read7BitEncodedInt()];
        for (int at = 0; at < records.Length; at++)
            records[at] = new(reader.ReadString(), reader.ReadBytes(reader.Read7BitEncodedInt()));
        return records;
    }
}
