using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>A data device that knows where something was written, but keeps only the first MiB: large ones can be
/// filled in memory.</summary>
/// <param name="name">Name for messages.</param>
/// <param name="sizeBytes">A multiple of 4096.</param>
public sealed class HollowDevice(string name, long sizeBytes)
    : PassingDevice(new MemoryBlockDevice(name, sizeBytes)), IAllocatedRanges
{
    private const int ChunkBytes = 65536;
    private const long KeptBytes = 1 << 20;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly bool[] _isAllocated = new bool[(sizeBytes + ChunkBytes - 1) / ChunkBytes];

    /// <summary>Number of 64 KiB chunks that hold something.</summary>
    public int AllocatedChunks { get; private set; }

    /// <inheritdoc/>
    public override ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        Mark(offsetBytes, offsetBytes + buffer.Length, isAllocated: true);
        return offsetBytes < KeptBytes
            ? base.WriteAsync(offsetBytes, buffer, cancellationToken)
            : new(FsError.None);
    }

    /// <inheritdoc/>
    public override async ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        for (int i = 0; i < buffers.Count; i++)
        {
            var error = await WriteAsync(offsetBytes, buffers[i], cancellationToken);
            if (error != FsError.None)
                return error;
            offsetBytes += buffers[i].Length;
        }

        return FsError.None;
    }

    /// <inheritdoc/>
    public override ValueTask<FsError> DiscardAsync(
        long offsetBytes, long byteCount, CancellationToken cancellationToken)
    {
        long end = offsetBytes + byteCount;
        long firstWhole = (offsetBytes + ChunkBytes - 1) / ChunkBytes * ChunkBytes;
        Mark(firstWhole, end == SizeBytes ? end : end / ChunkBytes * ChunkBytes, isAllocated: false);
        return base.DiscardAsync(offsetBytes, byteCount, cancellationToken);
    }

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes)
    {
        startBytes = endBytes = SizeBytes;
        lock (_mutex)
        {
            int first = Array.IndexOf(_isAllocated, true, (int)(fromBytes / ChunkBytes));
            if (first < 0)
                return false;
            int end = Array.IndexOf(_isAllocated, false, first);
            startBytes = Math.Max(fromBytes, (long)first * ChunkBytes);
            endBytes = end < 0 ? SizeBytes : (long)end * ChunkBytes;
        }

        return startBytes < SizeBytes;
    }

    private void Mark(long startBytes, long endBytes, bool isAllocated)
    {
        lock (_mutex)
        {
            for (long chunk = startBytes / ChunkBytes; chunk * ChunkBytes < endBytes; chunk++)
            {
                AllocatedChunks += (isAllocated ? 1 : 0) - (_isAllocated[chunk] ? 1 : 0);
                _isAllocated[chunk] = isAllocated;
            }
        }
    }
}
