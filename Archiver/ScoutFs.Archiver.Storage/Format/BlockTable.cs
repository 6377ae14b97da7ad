using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;
using System.Security.Cryptography;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Format;

/// <summary>The table at the start of an indexed part, which says where its keys are.</summary>
/// <remarks>Each block is a gzip member. The table is the extra field of an empty member before them, so the part
/// remains an ordinary gzip file.</remarks>
internal static class BlockTable
{
    /// <summary>The most blocks in a part.</summary>
    public const int MaxBlocks = 1000;

    /// <summary>The table is within this many bytes of the start.</summary>
    public const int MaxBytes = FixedBytes + (MaxBlocks * EntryBytes);

    private const int EntryBytes = 24;
    private const int EntriesAt = 16;

    // The checksum of the table, an empty deflate stream, and the gzip trailer.
    private const int TailBytes = 14;
    private const int FixedBytes = EntriesAt + TailBytes;

    private static ReadOnlySpan<byte> GzipWithExtra => [0x1f, 0x8b, 8, 4, 0, 0, 0, 0, 0, 0xff];

    /// <summary>The checksum of a block or a table.</summary>
    public static uint HashOf(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadUInt32LittleEndian(SHA256.HashData(bytes));

    /// <summary>The first member of a part with these blocks. Their offsets follow from their lengths.</summary>
    public static byte[] Write(IReadOnlyList<Block> blocks)
    {
        byte[] member = new byte[FixedBytes + (blocks.Count * EntryBytes)];
        using var writer = new BinaryWriter(new MemoryStream(member));
        int fieldBytes = (blocks.Count * EntryBytes) + sizeof(uint);
        writer.Write(GzipWithExtra);

        // The gzip time is random, so that a repeated merge never reuses a key, which may have a tombstone.
        UniqueIds.New().ToByteArray().AsSpan(0, sizeof(uint)).CopyTo(member.AsSpan(4));
        writer.Write((ushort)(fieldBytes + 4));
        writer.Write("SI"u8);
        writer.Write((ushort)fieldBytes);
        foreach (var block in blocks)
        {
            writer.Write(block.Low);
            writer.Write(block.High);
            writer.Write(block.Bytes);
            writer.Write(block.Hash);
        }

        writer.Write(HashOf(member.AsSpan(..^TailBytes)));
        writer.Write((byte)3);
        return member;
    }

    /// <summary>Reads the table from the start of a part; null if it is damaged, or of another part.</summary>
    public static IReadOnlyList<Block>? TryParse(ReadOnlySpan<byte> start, long partBytes)
    {
        if (start.Length < FixedBytes)
            return null;
        int count = BinaryPrimitives.ReadUInt16LittleEndian(start[(EntriesAt - sizeof(ushort))..]) / EntryBytes;
        int end = EntriesAt + (count * EntryBytes);
        long offset = end + TailBytes;
        if (offset > start.Length || HashOf(start[..end]) != BinaryPrimitives.ReadUInt32LittleEndian(start[end..]))
            return null;
        var blocks = new List<Block>(count);
        using var reader = new BinaryReader(new MemoryStream(start[EntriesAt..end].ToArray()));
        for (; blocks.Count < count; offset += blocks[^1].Bytes)
            blocks.Add(new(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadInt32(), reader.ReadUInt32(), offset));
        return offset == partBytes ? blocks : null;
    }

    /// <summary>A gzip member with all lines of the part for the keys from Low to High.</summary>
    internal readonly record struct Block(ulong Low, ulong High, int Bytes, uint Hash, long Offset = 0);
}
