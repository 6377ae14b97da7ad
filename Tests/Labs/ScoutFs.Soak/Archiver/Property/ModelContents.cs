using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using ScoutFs.Testing.FileScripts;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>The data of a file, as the list of writes that produced it. Immutable.</summary>
internal sealed class ModelContents
{
    private const long MarginBytes = 2 * AwkwardValues.BlockBytes;
    private const long SmallBytes = 2 << 20;

    // Later writes cover earlier ones. Seed 0 stands for the zeros that a truncation leaves.
    private readonly ImmutableList<(long Start, long End, ulong Seed)> _writes;

    private ModelContents(long size, ImmutableList<(long, long, ulong)> writes) => (Size, _writes) = (size, writes);

    /// <summary>A new file.</summary>
    public static ModelContents Empty { get; } = new(0, []);

    /// <summary>The length of the file.</summary>
    public long Size { get; }

    /// <summary>The data after a write of the <see cref="Pattern"/> with a seed other than 0.</summary>
    public ModelContents Write(long offset, long length, ulong seed) =>
        length == 0 ? this : new(Math.Max(Size, offset + length), _writes.Add((offset, offset + length, seed)));

    /// <summary>The data after ftruncate.</summary>
    public ModelContents Resize(long size) => new(size, size < Size ? _writes.Add((size, Size, 0)) : _writes);

    /// <summary>The bytes at an offset.</summary>
    public void Fill(Span<byte> bytes, long offset)
    {
        bytes.Clear();
        foreach (var write in _writes)
        {
            long start = Math.Max(write.Start, offset);
            long end = Math.Min(write.End, offset + bytes.Length);
            if (start >= end)
                continue;
            var part = bytes[(int)(start - offset)..(int)(end - offset)];
            if (write.Seed == 0)
                part.Clear();
            else
                Pattern.Fill(part, write.Seed, start);
        }
    }

    /// <summary>What to compare: all of a small file; of a large one both ends and all that was ever written, with the
    /// edges of the holes around it.</summary>
    public List<(long Start, long End)> ListRanges()
    {
        if (Size <= SmallBytes)
            return [(0, Size)];
        var ranges = new List<(long Start, long End)>();
        var written = _writes.Where(static write => write.Seed != 0).Select(static write => (write.Start, write.End));
        foreach (var (first, last) in written.Append((0, 0)).Append((Size, Size)).Order())
        {
            var (start, end) = (Math.Clamp(first - MarginBytes, 0, Size), Math.Min(last + MarginBytes, Size));
            if (ranges is [.., var previous] && start <= previous.End)
                ranges[^1] = (previous.Start, Math.Max(previous.End, end));
            else
                ranges.Add((start, end));
        }

        return ranges;
    }
}
