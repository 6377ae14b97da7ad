using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>A device as <see cref="IBlockDevice.Blocking"/> describes it.</summary>
/// <remarks>Where a <see cref="BlockingAllowance"/> refuses, the request is asynchronous. So is each
/// write-through write; see <see cref="TransferThreads"/>.</remarks>
internal sealed class BlockingView(RawBlockDevice device) : IBlockDevice
{
    // Separate, because a disk with a cache is quick for some kinds of request and slow for others.
    private readonly BlockingAllowance _reads = new(TimeProvider.System);
    private readonly BlockingAllowance _writes = new(TimeProvider.System);
    private readonly BlockingAllowance _flushes = new(TimeProvider.System);

    /// <inheritdoc/>
    public string Name => device.Name;

    /// <inheritdoc/>
    public long SizeBytes => device.SizeBytes;

    /// <inheritdoc/>
    public bool IsWritable => device.IsWritable;

    /// <inheritdoc/>
    public bool IsWriteThrough => device.IsWriteThrough;

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (!_reads.TryBegin(out long start))
            return device.ReadAsync(offsetBytes, buffer, cancellationToken);
        var error = device.Check(offsetBytes, buffer.Span, isWrite: false, cancellationToken);
        error = error == FsError.None ? device.ReadHere(offsetBytes, buffer.Span) : error;
        _reads.End(start, buffer.Length);
        return new(error);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
    {
        if (!_reads.TryBegin(out long start))
            return device.ReadAsync(offsetBytes, buffers, cancellationToken);
        var error = device.Check(offsetBytes, buffers, cancellationToken);
        error = error == FsError.None ? device.ReadHere(offsetBytes, buffers) : error;
        _reads.End(start, buffers.Count * BlockPool.BlockBytes);
        return new(error);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        if (IsWriteThrough || !_writes.TryBegin(out long start))
            return device.WriteAsync(offsetBytes, buffer, cancellationToken);
        var error = device.Check(offsetBytes, buffer.Span, isWrite: true, cancellationToken);
        error = error == FsError.None ? device.ChangeHere(new(offsetBytes, Source: buffer)) : error;
        _writes.End(start, buffer.Length);
        return new(error);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        if (IsWriteThrough || !_writes.TryBegin(out long start))
            return device.WriteAsync(offsetBytes, buffers, cancellationToken);
        var error = device.Check(offsetBytes, buffers, cancellationToken);
        error = error == FsError.None ? device.ChangeHere(new(offsetBytes, Sources: buffers)) : error;
        _writes.End(start, buffers.Count * BlockPool.BlockBytes);
        return new(error);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
    {
        if (!_flushes.TryBegin(out long start))
            return device.FlushAsync(cancellationToken);
        var error = device.IsWritable ? device.ChangeHere(default) : FsError.ReadOnly;
        _flushes.End(start, 0);
        return new(error);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => device.DisposeAsync();
}
