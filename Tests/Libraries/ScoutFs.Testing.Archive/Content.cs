using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Numerics;

namespace ScoutFs.Testing.Archive;

/// <summary>The data of a file. Immutable, and compared by reference.</summary>
/// <param name="bytes">What an application reads.</param>
/// <param name="holes">A bit for each block that is a hole.</param>
/// <param name="id">Its number in traces.</param>
internal sealed class Content(byte[] bytes, BigInteger holes = default, int id = 0)
{
    public const int BlockBytes = 4096;

    public byte[] Bytes { get; } = bytes;

    /// <summary>The bytes without the holes.</summary>
    public byte[] Packed => field ??= holes.IsZero
        ? Bytes
        : [.. NumbersOf(Blocks).SelectMany(block => Bytes.Skip(block * BlockBytes).Take(BlockBytes))];

    /// <summary>A bit for each block that is not a hole.</summary>
    public BigInteger Blocks => MaskOf(0, ulong.MaxValue) & ~holes;

    /// <summary>The numbers of the blocks in a mask, ascending.</summary>
    public static IEnumerable<int> NumbersOf(BigInteger mask)
    {
        var bits = new BitArray(mask.ToByteArray());
        return Enumerable.Range(0, bits.Length).Where(bits.Get);
    }

    /// <summary>A bit for each block before EOF that a range touches.</summary>
    public BigInteger MaskOf(ulong offset, ulong length)
    {
        ulong end = Math.Min((ulong)Bytes.Length, offset + Math.Min(length, (ulong)Bytes.Length));
        return offset >= end
            ? 0
            : (BigInteger.One << ((int)((end - 1) / BlockBytes) + 1)) - (BigInteger.One << (int)(offset / BlockBytes));
    }

    /// <summary>Replaces some blocks with their part of the data at an offset. Equal data changes nothing.</summary>
    public Content With(BigInteger blocks, int offset, ReadOnlySpan<byte> data)
    {
        byte[]? changed = null;
        foreach (int at in NumbersOf(blocks).Select(block => block * BlockBytes))
        {
            var part = data[(at - offset)..Math.Min(data.Length, at - offset + BlockBytes)];
            if (!Bytes.AsSpan(at).StartsWith(part))
                part.CopyTo((changed ??= [.. Bytes]).AsSpan(at));
        }

        return changed is null ? this : new Content(changed, holes & ~blocks);
    }

    public override string ToString() => $"data#{id}";
}
