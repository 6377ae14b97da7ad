using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Synthetic;

/// <summary>A device of a <see cref="SyntheticVolume"/>: computed blocks under a copy-on-write overlay.</summary>
/// <remarks>
/// Writes are kept in memory and are durable immediately. Requests complete synchronously. Thread-safe. Disposing does
/// nothing, so a volume can be mounted many times.
/// </remarks>
public sealed class SyntheticDevice : IBlockDevice, IAllocatedRanges
{
    private const int PageBytes = SimPage.SizeBytes;

    private static readonly byte[] Zeros = new byte[PageBytes];

    private readonly int _blockBytes;
    private readonly long _computedBytes;
    private readonly BlockFormula _formula;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly SparsePages _overlay;
    private long _bytesRead;
    private long _bytesWritten;

    internal SyntheticDevice(string name, int blockBytes, ulong blocks, ulong computedBlocks, BlockFormula formula)
    {
        Name = name;
        SizeBytes = checked((long)blocks * blockBytes);
        _blockBytes = blockBytes;
        _computedBytes = (long)computedBlocks * blockBytes;
        _formula = formula;
        _overlay = new SparsePages(SizeBytes / PageBytes);
    }

    internal delegate void BlockFormula(ulong blkno, Span<byte> block);

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public long SizeBytes { get; }

    /// <inheritdoc/>
    public bool IsWritable => true;

    /// <summary>Bytes read so far.</summary>
    public long BytesRead => Volatile.Read(ref _bytesRead);

    /// <summary>Bytes written so far.</summary>
    public long BytesWritten => Volatile.Read(ref _bytesWritten);

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var error = Validate(offsetBytes, buffer.Length, cancellationToken);
        if (error == FsError.None)
            Read(offsetBytes, buffer.Span);
        return new(error);
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
    {
        var error = Validate(offsetBytes, buffers.Sum(static buffer => (long)buffer.Length), cancellationToken);
        for (int i = 0; i < buffers.Count && error == FsError.None; offsetBytes += buffers[i++].Length)
            error = await ReadAsync(offsetBytes, buffers[i], CancellationToken.None);
        return error;
    }

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        var error = Validate(offsetBytes, buffer.Length, cancellationToken);
        if (error != FsError.None)
            return new(error);
        lock (_mutex)
        {
            _bytesWritten += buffer.Length;
            for (int at = 0; at < buffer.Length; at += PageBytes)
            {
                var page = buffer.Span.Slice(at, PageBytes);
                byte[] copy = page.ContainsAnyExcept((byte)0) ? page.ToArray() : Zeros;
                _overlay.Set((offsetBytes + at) / PageBytes, new SimPage(copy, 0));
            }
        }

        return new(FsError.None);
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        var error = Validate(offsetBytes, buffers.Sum(static buffer => (long)buffer.Length), cancellationToken);
        for (int i = 0; i < buffers.Count && error == FsError.None; offsetBytes += buffers[i++].Length)
            error = await WriteAsync(offsetBytes, buffers[i], CancellationToken.None);
        return error;
    }

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) => new(FsError.None);

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes)
    {
        (startBytes, endBytes) = (fromBytes, _computedBytes);
        if (fromBytes < _computedBytes)
            return true;
        lock (_mutex)
        {
            if (!_overlay.TryFindNext(fromBytes / PageBytes, out long page))
                return false;
            startBytes = Math.Max(fromBytes, page * PageBytes);
            while (page < _overlay.CountPages && _overlay.TryGet(page, out _))
                page++;
            endBytes = page * PageBytes;
            return true;
        }
    }

    /// <summary>Writes the device's current contents to a new sparse image file.</summary>
    /// <param name="path">The file to create.</param>
    /// <param name="limitBytes">Later bytes stay zero. 1 MiB of the data device omits nearly all file data.</param>
    public void Export(string path, long limitBytes = long.MaxValue)
    {
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write);
        file.SetLength(SizeBytes);
        byte[] chunk = new byte[65536];
        for (long at = 0; at < limitBytes && TryFindAllocated(at, out at, out long end);)
        {
            var bytes = chunk.AsSpan(0, (int)Math.Min(chunk.Length, end - at));
            Read(at, bytes);
            if (bytes.ContainsAnyExcept((byte)0))
                RandomAccess.Write(file.SafeFileHandle, bytes, at);
            at += bytes.Length;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private FsError Validate(long offsetBytes, long byteCount, CancellationToken cancellationToken)
    {
        if (offsetBytes % PageBytes != 0 || byteCount % PageBytes != 0)
            return FsError.Misaligned;
        if (offsetBytes < 0 || offsetBytes > SizeBytes - byteCount)
            return FsError.OutOfRange;
        return cancellationToken.IsCancellationRequested ? FsError.Cancelled : FsError.None;
    }

    private void Read(long offsetBytes, Span<byte> bytes)
    {
        _ = Interlocked.Add(ref _bytesRead, bytes.Length);
        while (!bytes.IsEmpty)
        {
            int length = Math.Min(bytes.Length, _blockBytes - (int)(offsetBytes % _blockBytes));
            if (!CopyOverlay(offsetBytes, bytes[..length]))
            {
                Compute(offsetBytes, bytes[..length]);
                _ = CopyOverlay(offsetBytes, bytes[..length]);
            }

            bytes = bytes[length..];
            offsetBytes += length;
        }
    }

    // Computes all or part of one block.
    private void Compute(long offsetBytes, Span<byte> bytes)
    {
        var (blkno, within) = Math.DivRem(offsetBytes, _blockBytes);
        if (offsetBytes >= _computedBytes)
        {
            bytes.Clear();
        }
        else if (bytes.Length == _blockBytes)
        {
            _formula((ulong)blkno, bytes);
        }
        else
        {
            byte[] block = new byte[_blockBytes];
            _formula((ulong)blkno, block);
            block.AsSpan((int)within, bytes.Length).CopyTo(bytes);
        }
    }

    // Returns whether the overlay has all of the pages.
    private bool CopyOverlay(long offsetBytes, Span<byte> bytes)
    {
        bool isComplete = true;
        lock (_mutex)
        {
            for (int at = 0; at < bytes.Length; at += PageBytes)
            {
                if (_overlay.TryGet((offsetBytes + at) / PageBytes, out var page))
                    page.Span.CopyTo(bytes[at..]);
                else
                    isComplete = false;
            }
        }

        return isComplete;
    }
}
