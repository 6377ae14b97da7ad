using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Data;

/// <summary>Buffered blocks that are contiguous on the device and form one write request.</summary>
internal sealed class WritebackRun
{
    /// <summary>The most chunks in one request.</summary>
    public const int MaxChunks = 16;

    private ulong _end;

    /// <summary>The data.</summary>
    public List<ReadOnlyMemory<byte>> Vector { get; } = new(MaxChunks);

    /// <summary>The chunk of each element of <see cref="Vector"/>.</summary>
    public List<BufferChunk> Chunks { get; } = new(MaxChunks);

    /// <summary>The first block.</summary>
    public ulong Start { get; private set; }

    /// <summary>The length of the request.</summary>
    public int Bytes => (int)(_end - Start) * FormatConstants.SmallBlockBytes;

    /// <summary>Returns the length of the next run of set bits at or after i, and moves i to its start.</summary>
    public static int NextLength(ushort bits, ref int i)
    {
        while (bits >> i != 0 && ((bits >> i) & 1) == 0)
            i++;
        int length = 0;
        while (((bits >> (i + length)) & 1) != 0)
            length++;
        return length;
    }

    /// <summary>Whether a block can be added.</summary>
    public bool IsFollowedBy(ulong blkno) => Chunks.Count == 0 || (blkno == _end && Chunks.Count < MaxChunks);

    /// <summary>Adds consecutive blocks of a chunk.</summary>
    public void Add(BufferChunk chunk, int index, int count)
    {
        ulong blkno = chunk.First + (ulong)index;
        if (Chunks.Count == 0)
            Start = blkno;
        _end = blkno + (ulong)count;
        Chunks.Add(chunk);
        Vector.Add(chunk.Memory.Memory.Slice(
            index * FormatConstants.SmallBlockBytes, count * FormatConstants.SmallBlockBytes));
    }
}
