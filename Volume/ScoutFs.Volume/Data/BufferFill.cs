using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Copies the bytes of one write into the write-back buffers after the mount-wide lock is released.</summary>
/// <remarks>The write has already taken effect. Whatever needs its blocks meanwhile waits for them, in
/// <see cref="BufferChunk.WaitForFill"/>. Reused from write to write.</remarks>
internal sealed class BufferFill : IDeferredWork
{
    private readonly List<(BufferChunk Chunk, int Offset, ReadOnlyMemory<byte> Source)> _copies = [];
    private volatile bool _isBusy;

    /// <summary>Reserves the instance unless another write is using it. Call with the mount-wide lock held.</summary>
    public bool TryBegin() => !_isBusy && (_isBusy = true);

    /// <summary>Adds a copy. Call with the mount-wide lock held.</summary>
    public void Add(BufferChunk chunk, int offset, ReadOnlyMemory<byte> source)
    {
        chunk.BeginFill(BlocksOf(offset, source.Length));
        _copies.Add((chunk, offset, source));
    }

    /// <inheritdoc/>
    public void Run()
    {
        CopyAll();
        _isBusy = false;
    }

    /// <summary>Does the copies that were added so far.</summary>
    public void CopyAll()
    {
        foreach (var (chunk, offset, source) in _copies)
        {
            source.Span.CopyTo(chunk.Memory.GetSpan()[offset..]);
            chunk.EndFill(BlocksOf(offset, source.Length));
        }

        _copies.Clear();
    }

    private static int BlocksOf(int offset, int bytes)
    {
        int first = offset / FormatConstants.SmallBlockBytes;
        int last = (offset + bytes - 1) / FormatConstants.SmallBlockBytes;
        return (2 << last) - (1 << first);
    }
}
