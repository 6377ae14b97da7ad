using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing;

/// <summary>A sparse device in memory: chunks that were never written read as zeros and take no memory.</summary>
/// <remarks>Completes synchronously. Thread-safe (one lock).</remarks>
public sealed class MemoryBlockDevice : IBlockDevice, IAllocatedRanges
{
    private const int ChunkBytes = 65536;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<long, byte[]> _chunks = [];

    /// <summary>Creates an all-zero device.</summary>
    /// <param name="name">Name for messages.</param>
    /// <param name="sizeBytes">A multiple of 4096.</param>
    public MemoryBlockDevice(string name, long sizeBytes)
    {
        Invariant.Require(sizeBytes >= 0 && sizeBytes % 4096 == 0);
        Name = name;
        SizeBytes = sizeBytes;
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public long SizeBytes { get; }

    /// <inheritdoc/>
    public bool IsWritable => true;

    /// <inheritdoc/>
    public bool IsDiscarding => true;

    /// <summary>The number of allocated 64 KiB chunks.</summary>
    public int AllocatedChunks
    {
        get
        {
            lock (_mutex)
                return _chunks.Count;
        }
    }

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (Check(offsetBytes, buffer.Length, buffer.Length, cancellationToken) is var error and not FsError.None)
            return new(error);
        Transfer(offsetBytes, buffer.Span);
        return new(FsError.None);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
    {
        long total = 0;
        int lengthBits = 0;
        for (int i = 0; i < buffers.Count; i++)
        {
            total += buffers[i].Length;
            lengthBits |= buffers[i].Length;
        }

        if (Check(offsetBytes, total, lengthBits, cancellationToken) is var error and not FsError.None)
            return new(error);
        for (int i = 0; i < buffers.Count; i++)
        {
            Transfer(offsetBytes, buffers[i].Span);
            offsetBytes += buffers[i].Length;
        }

        return new(FsError.None);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        if (Check(offsetBytes, buffer.Length, buffer.Length, cancellationToken) is var error and not FsError.None)
            return new(error);
        Store(offsetBytes, buffer.Span);
        return new(FsError.None);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        long total = 0;
        int lengthBits = 0;
        for (int i = 0; i < buffers.Count; i++)
        {
            total += buffers[i].Length;
            lengthBits |= buffers[i].Length;
        }

        if (Check(offsetBytes, total, lengthBits, cancellationToken) is var error and not FsError.None)
            return new(error);
        for (int i = 0; i < buffers.Count; i++)
        {
            Store(offsetBytes, buffers[i].Span);
            offsetBytes += buffers[i].Length;
        }

        return new(FsError.None);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) => new(FsError.None);

    /// <inheritdoc/>
    public ValueTask<FsError> DiscardAsync(long offsetBytes, long byteCount, CancellationToken cancellationToken)
    {
        int alignmentBits = (int)(byteCount % 4096);
        if (Check(offsetBytes, byteCount, alignmentBits, cancellationToken) is var error and not FsError.None)
            return new(error);
        lock (_mutex)
        {
            for (long end = offsetBytes + byteCount; offsetBytes < end;)
            {
                int within = (int)(offsetBytes % ChunkBytes);
                int part = (int)Math.Min(end - offsetBytes, ChunkBytes - within);
                if (part == ChunkBytes)
                    _ = _chunks.Remove(offsetBytes / ChunkBytes);
                else if (_chunks.TryGetValue(offsetBytes / ChunkBytes, out byte[]? chunk))
                    chunk.AsSpan(within, part).Clear();
                offsetBytes += part;
            }
        }

        return new(FsError.None);
    }

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes)
    {
        lock (_mutex)
        {
            long chunks = (SizeBytes + ChunkBytes - 1) / ChunkBytes;
            long chunk = fromBytes / ChunkBytes;
            long near = Math.Min(chunks, chunk + _chunks.Count);
            while (chunk < near && !_chunks.ContainsKey(chunk))
                chunk++;

            // The gap is wider than the number of allocated chunks, so scanning the keys is cheaper.
            if (chunk == near)
                chunk = _chunks.Keys.Where(key => key >= near).DefaultIfEmpty(chunks).Min();
            if (chunk < chunks)
            {
                startBytes = Math.Max(fromBytes, chunk * ChunkBytes);
                endBytes = Math.Min(SizeBytes, (chunk + 1) * ChunkBytes);
                return true;
            }
        }

        startBytes = endBytes = SizeBytes;
        return false;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Validates a request. <c>lengthBits</c> is the bitwise OR of all buffer lengths, which exposes any
    /// misaligned one.</summary>
    private FsError Check(long offsetBytes, long totalBytes, int lengthBits, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return FsError.Cancelled;
        if (offsetBytes % 4096 != 0 || lengthBits % 4096 != 0)
            return FsError.Misaligned;
        return offsetBytes < 0 || totalBytes > SizeBytes - offsetBytes ? FsError.OutOfRange : FsError.None;
    }

    private void Transfer(long offsetBytes, Span<byte> into)
    {
        lock (_mutex)
        {
            while (into.Length > 0)
            {
                int within = (int)(offsetBytes % ChunkBytes);
                int part = Math.Min(into.Length, ChunkBytes - within);
                if (_chunks.TryGetValue(offsetBytes / ChunkBytes, out var chunk))
                    chunk.AsSpan(within, part).CopyTo(into);
                else
                    into[..part].Clear();
                offsetBytes += part;
                into = into[part..];
            }
        }
    }

    private void Store(long offsetBytes, ReadOnlySpan<byte> from)
    {
        lock (_mutex)
        {
            while (from.Length > 0)
            {
                int within = (int)(offsetBytes % ChunkBytes);
                int part = Math.Min(from.Length, ChunkBytes - within);
                if (!_chunks.TryGetValue(offsetBytes / ChunkBytes, out var chunk))
                    _chunks.Add(offsetBytes / ChunkBytes, chunk = new byte[ChunkBytes]);
                from[..part].CopyTo(chunk.AsSpan(within));
                offsetBytes += part;
                from = from[part..];
            }
        }
    }
}
