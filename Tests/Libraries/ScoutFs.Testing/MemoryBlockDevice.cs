using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing;

/// <summary>A sparse device in memory: pages of zeros take no memory, whether or not they were written.</summary>
/// <remarks>Completes synchronously. Thread-safe (one lock).</remarks>
public sealed class MemoryBlockDevice : IBlockDevice, IAllocatedRanges
{
    private const int ChunkBytes = 65536;
    private const int PageBytes = 4096;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<long, Chunk> _chunks = [];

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

    /// <summary>If set, equal pages are stored once; it has them by checksum.</summary>
    internal Dictionary<uint, byte[]>? DistinctPages { get; init; }

    /// <summary>Makes a device with the same contents, which shares each page until one of the two writes it.</summary>
    public MemoryBlockDevice Fork()
    {
        var fork = new MemoryBlockDevice(Name, SizeBytes);
        lock (_mutex)
        {
            foreach (var (index, chunk) in _chunks)
            {
                chunk.OwnMask = 0;
                fork._chunks.Add(index, new Chunk([.. chunk.Pages]));
            }
        }

        return fork;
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
                else if (_chunks.TryGetValue(offsetBytes / ChunkBytes, out var chunk))
                    Array.Clear(chunk.Pages, within / PageBytes, part / PageBytes);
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
            for (; into.Length > 0; into = into[PageBytes..], offsetBytes += PageBytes)
            {
                if (_chunks.TryGetValue(offsetBytes / ChunkBytes, out var chunk)
                    && chunk.Pages[offsetBytes % ChunkBytes / PageBytes] is { } page)
                {
                    page.CopyTo(into);
                }
                else
                {
                    into[..PageBytes].Clear();
                }
            }
        }
    }

    private void Store(long offsetBytes, ReadOnlySpan<byte> from)
    {
        lock (_mutex)
        {
            for (; from.Length > 0; from = from[PageBytes..], offsetBytes += PageBytes)
            {
                if (!_chunks.TryGetValue(offsetBytes / ChunkBytes, out var chunk))
                    _chunks.Add(offsetBytes / ChunkBytes, chunk = new Chunk(new byte[ChunkBytes / PageBytes][]));
                StorePage(chunk, (int)(offsetBytes % ChunkBytes / PageBytes), from[..PageBytes]);
            }
        }
    }

    private void StorePage(Chunk chunk, int index, ReadOnlySpan<byte> bytes)
    {
        ref byte[]? page = ref chunk.Pages[index];
        if (page is not null && (chunk.OwnMask & (1 << index)) != 0)
        {
            bytes.CopyTo(page);
        }
        else if (!bytes.ContainsAnyExcept((byte)0))
        {
            page = null;
        }
        else if (DistinctPages is null)
        {
            bytes.CopyTo(page = GC.AllocateUninitializedArray<byte>(PageBytes));
            chunk.OwnMask |= 1 << index;
        }
        else
        {
            uint crc = Crc32C.Compute(bytes);
            if (!DistinctPages.TryGetValue(crc, out page) || !bytes.SequenceEqual(page))
                DistinctPages[crc] = page = bytes.ToArray();
        }
    }

    private sealed class Chunk(byte[]?[] pages)
    {
        /// <summary>Null for a page of zeros.</summary>
        public byte[]?[] Pages { get; } = pages;

        /// <summary>Bit n is set if page n is not shared, and can be overwritten in place.</summary>
        public int OwnMask { get; set; }
    }
}
