using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Benchmarks;

/// <summary>A sparse device in memory. It is part of this program, so that <see cref="BuildComparison"/> runs both
/// builds on the same device. Its chunks are large objects, which the garbage collector does not copy.</summary>
internal sealed class RamDisk(string name, long sizeBytes) : IBlockDevice
{
    private const int ChunkBytes = 128 << 10;

    private readonly ConcurrentDictionary<long, byte[]> _chunks = new();

    public string Name => name;

    public long SizeBytes => sizeBytes;

    public bool IsWritable => true;

    public ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        Read(offsetBytes, buffer.Span);
        return new(FsError.None);
    }

    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
    {
        for (int i = 0; i < buffers.Count; offsetBytes += buffers[i++].Length)
            Read(offsetBytes, buffers[i].Span);
        return new(FsError.None);
    }

    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        Write(offsetBytes, buffer.Span);
        return new(FsError.None);
    }

    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        for (int i = 0; i < buffers.Count; offsetBytes += buffers[i++].Length)
            Write(offsetBytes, buffers[i].Span);
        return new(FsError.None);
    }

    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) => new(FsError.None);

    public ValueTask DisposeAsync() => default;

    private void Read(long offset, Span<byte> target)
    {
        for (Span<byte> part; !target.IsEmpty; target = target[part.Length..], offset += part.Length)
        {
            part = PartAt(offset, target.Length);
            part.CopyTo(target);
        }
    }

    private void Write(long offset, ReadOnlySpan<byte> source)
    {
        for (Span<byte> part; !source.IsEmpty; source = source[part.Length..], offset += part.Length)
        {
            part = PartAt(offset, source.Length);
            source[..part.Length].CopyTo(part);
        }
    }

    private Span<byte> PartAt(long offset, int maxBytes)
    {
        int start = (int)(offset % ChunkBytes);
        return _chunks.GetOrAdd(offset / ChunkBytes, static _ => new byte[ChunkBytes])
            .AsSpan(start, Math.Min(maxBytes, ChunkBytes - start));
    }
}
