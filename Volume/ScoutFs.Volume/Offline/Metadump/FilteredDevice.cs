using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Metadump;

/// <summary>A read-only view of a device that passes each block of 64 KiB through a filter, for one sequential
/// reader.</summary>
/// <remarks>Reads ahead, and presents unreadable sectors as zeros. Reads must be of whole blocks within the ranges that
/// <see cref="TryFindAllocated"/> returns. Not thread-safe.</remarks>
/// <param name="device">The device, which the caller keeps.</param>
/// <param name="limitBytes">Everything from here on is a hole.</param>
/// <param name="filter">Changes a block in place, given its number.</param>
internal sealed class FilteredDevice(
    IBlockDevice device, long limitBytes, Func<ulong, Memory<byte>, CancellationToken, ValueTask> filter)
    : IBlockDevice, IAllocatedRanges
{
    private const int BlockBytes = FormatConstants.LargeBlockBytes;
    private const int SectorBytes = FormatConstants.SmallBlockBytes;

    private readonly Memory<byte> _window = AlignedBuffer.Create(16 * BlockBytes);
    private long _windowStart;
    private long _windowEnd;
    private long _rangeEnd;

    /// <summary>Sectors of 4 KiB that could not be read.</summary>
    public long UnreadableSectors { get; private set; }

    /// <inheritdoc/>
    public string Name => device.Name;

    /// <inheritdoc/>
    public long SizeBytes => device.SizeBytes;

    /// <inheritdoc/>
    public bool IsWritable => false;

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes)
    {
        bool isFound = IAllocatedRanges.TryFind(device, fromBytes, out startBytes, out endBytes);
        startBytes = startBytes / BlockBytes * BlockBytes;
        _rangeEnd = endBytes = Math.Min(endBytes + BlockBytes - 1, Math.Min(limitBytes, SizeBytes))
            / BlockBytes * BlockBytes;
        return isFound && startBytes < endBytes;
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> ReadAsync(
        long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        Invariant.Require(buffer.Length == BlockBytes && offsetBytes + BlockBytes <= _rangeEnd);
        if (offsetBytes < _windowStart || offsetBytes >= _windowEnd)
        {
            (_windowStart, _windowEnd) = (offsetBytes, Math.Min(offsetBytes + _window.Length, _rangeEnd));
            var error = await SalvageAsync(offsetBytes, _window[..(int)(_windowEnd - offsetBytes)], cancellationToken);
            if (error != FsError.None)
                return error;
        }

        _window.Slice((int)(offsetBytes - _windowStart), BlockBytes).CopyTo(buffer);
        await filter((ulong)(offsetBytes / BlockBytes), buffer, cancellationToken);
        return FsError.None;
    }

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
        new(FsError.Unsupported);

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) => new(FsError.ReadOnly);

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        new(FsError.ReadOnly);

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) => new(FsError.ReadOnly);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    // Narrows a failed read down to blocks, then to sectors.
    private async ValueTask<FsError> SalvageAsync(long offset, Memory<byte> into, CancellationToken cancellationToken)
    {
        var error = await device.ReadAsync(offset, into, cancellationToken);
        if (error != FsError.Io)
            return error;
        if (into.Length == SectorBytes)
        {
            UnreadableSectors++;
            into.Span.Clear();
            return FsError.None;
        }

        int step = into.Length > BlockBytes ? BlockBytes : SectorBytes;
        error = FsError.None;
        for (int at = 0; at < into.Length && error == FsError.None; at += step)
            error = await SalvageAsync(offset + at, into.Slice(at, step), cancellationToken);
        return error;
    }
}
