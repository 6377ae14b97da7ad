using System;
using System.Collections.Generic;
using System.IO;

namespace ScoutFs.Archiver.Format;

/// <summary>The inode numbers of a part that has only a few of those in its range. It saves a reader of many inodes
/// the blocks that have none of them.</summary>
/// <remarks>It is the comment of an empty gzip member, which the table lists as the first block, so a reader need not
/// know it. The comment has the differences between the numbers in LEB128, which has no zero byte for them.</remarks>
internal static class InodeList
{
    // A part gets a list if it has at most one in so many inodes of its range, and is too large to be fetched whole.
    private const ulong MinSpread = 4;
    private const int MinInodes = 5000;

    private static ReadOnlySpan<byte> Header => [0x1f, 0x8b, 8, 16, 0, 0, 0, 0, 0, 0xff];

    // The end of the comment, an empty deflate stream, and the gzip trailer.
    private static ReadOnlySpan<byte> Trailer => [0, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>Adds a list to the blocks of a part, if that pays.</summary>
    /// <param name="inos">Its distinct inode numbers, ascending.</param>
    /// <param name="blocks">Its blocks.</param>
    /// <returns>The bytes that precede those of the other blocks.</returns>
    public static byte[] Insert(IReadOnlyList<ulong> inos, List<BlockTable.Block> blocks)
    {
        if (inos.Count < MinInodes || (inos[^1] - inos[0]) / MinSpread < (ulong)inos.Count)
            return [];
        using var member = new MemoryStream();
        using var writer = new BinaryWriter(member);
        writer.Write(Header);
        for (int i = 1; i < inos.Count; i++)
            writer.Write7BitEncodedInt64((long)(inos[i] - inos[i - 1]));
        writer.Write(Trailer);
        byte[] bytes = member.ToArray();
        blocks.Insert(0, new BlockTable.Block(inos[0], inos[0], bytes.Length, BlockTable.HashOf(bytes)));
        return bytes;
    }

    /// <summary>Whether the first block of a part is a list. No other blocks share a key.</summary>
    public static bool IsFirstOf(IReadOnlyList<BlockTable.Block> blocks) =>
        blocks is [var first, var second, ..] && first.Low == second.Low;

    /// <summary>Reads a list that matches its checksum, given the first key of its block.</summary>
    public static IEnumerable<ulong> Read(byte[] member, ulong first)
    {
        using var comment = new MemoryStream(member, Header.Length, member.Length - Header.Length - Trailer.Length);
        using var reader = new BinaryReader(comment);
        yield return first;
        for (ulong ino = first; comment.Position < comment.Length;)
            yield return ino += (ulong)reader.Read7BitEncodedInt64();
    }
}
