using System;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Models;

/// <summary>File data that an application wrote once. No other write has the same bytes.</summary>
internal sealed class Content
{
    public const int BlockBytes = 4096;

    public Content(int id, int length, bool hasHole, Choices choices)
    {
        (Id, Bytes) = (id, new byte[length]);
        choices.Fill(Bytes);
        Blocks = MaskOf(0, (ulong)length) & (hasHole ? ~2u : ~0u);
        if (hasHole)
            Bytes.AsSpan(BlockBytes, BlockBytes).Clear();
        Packed = hasHole ? [.. Bytes.AsSpan(0, BlockBytes), .. Bytes.AsSpan(2 * BlockBytes)] : Bytes;
    }

    public int Id { get; }

    public byte[] Bytes { get; }

    /// <summary>The bytes without the hole.</summary>
    public byte[] Packed { get; }

    /// <summary>A bit for each block that is not a hole.</summary>
    public uint Blocks { get; }

    /// <summary>A bit for each block that a range touches.</summary>
    public static uint MaskOf(ulong offset, ulong length)
    {
        const ulong Limit = 30 * BlockBytes;
        ulong end = Math.Min(Limit, offset + Math.Min(length, Limit));
        return offset >= end ? 0 : (2u << (int)((end - 1) / BlockBytes)) - (1u << (int)(offset / BlockBytes));
    }

    public override string ToString() => $"data#{Id}";
}
