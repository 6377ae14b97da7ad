using System;
using System.Collections.Generic;

namespace ScoutFs.Volume.Data;

/// <summary>The result of a read that was left in the <see cref="FileCache"/>, so that a front end can pass it to the
/// OS without copying it first.</summary>
/// <remarks>The bytes stay valid and unchanged until <see cref="Release"/>, even if the file changes. Call that soon:
/// the cache cannot reuse the memory, and the mount cannot be disposed. Reusable; not thread-safe.</remarks>
public sealed class PinnedChunks
{
    private readonly List<(FileCache.Piece Chunk, int Skip, int Bytes)> _parts = [];
    private FileCache? _cache;

    /// <summary>The number of parts; 0 if the data is in the read's buffer instead.</summary>
    public int Count => _parts.Count;

    /// <summary>A part of the data, in file order. It is in native memory, so its address is fixed.</summary>
    public ReadOnlySpan<byte> this[int index] =>
        _parts[index].Chunk.Block.GetSpan().Slice(_parts[index].Skip, _parts[index].Bytes);

    /// <summary>Copies the parts, if there are any, to the read's buffer, and releases them.</summary>
    public void MoveTo(Span<byte> target)
    {
        for (int i = 0; i < Count; target = target[this[i++].Length..])
            this[i].CopyTo(target);
        Release();
    }

    /// <summary>Unpins all parts.</summary>
    public void Release()
    {
        foreach (var part in _parts)
            _cache!.Unpin(part.Chunk);
        _parts.Clear();
    }

    /// <summary>Takes over a pinned chunk.</summary>
    internal void Add(FileCache cache, FileCache.Piece chunk, int skip, int bytes)
    {
        _cache = cache;
        _parts.Add((chunk, skip, bytes));
    }
}
