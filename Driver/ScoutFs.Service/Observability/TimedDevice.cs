using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Observability;

/// <summary>Wraps a device and measures its reads, writes and flushes, including their time in its queue.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class TimedDevice : IBlockDevice, IAllocatedRanges
{
    private readonly IBlockDevice _device;
    private readonly DeviceLatencies _times;

    /// <summary>Wraps a device; the caller keeps ownership.</summary>
    public TimedDevice(IBlockDevice device, DeviceLatencies times)
    {
        _device = device;
        _times = times;
        Blocking = ReferenceEquals(device.Blocking, device) ? this : new TimedDevice(device.Blocking, times);
    }

    /// <inheritdoc/>
    public string Name => _device.Name;

    /// <inheritdoc/>
    public long SizeBytes => _device.SizeBytes;

    /// <inheritdoc/>
    public int AlignmentBytes => _device.AlignmentBytes;

    /// <inheritdoc/>
    public bool IsWritable => _device.IsWritable;

    /// <inheritdoc/>
    public bool IsDiscarding => _device.IsDiscarding;

    /// <inheritdoc/>
    public bool IsWriteThrough => _device.IsWriteThrough;

    /// <inheritdoc/>
    public bool KnowsHoles => IAllocatedRanges.Knows(_device);

    /// <inheritdoc/>
    public IBlockDevice Blocking { get; }

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
        EndAsync(_times.Begin(_times.Reads), _device.ReadAsync(offsetBytes, buffer, cancellationToken));

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
        EndAsync(_times.Begin(_times.Reads), _device.ReadAsync(offsetBytes, buffers, cancellationToken));

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
        EndAsync(_times.Begin(_times.Writes), _device.WriteAsync(offsetBytes, buffer, cancellationToken));

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        EndAsync(_times.Begin(_times.Writes), _device.WriteAsync(offsetBytes, buffers, cancellationToken));

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) =>
        EndAsync(_times.Begin(_times.Flushes), _device.FlushAsync(cancellationToken));

    /// <inheritdoc/>
    public ValueTask<FsError> DiscardAsync(long offsetBytes, long byteCount, CancellationToken cancellationToken) =>
        _device.DiscardAsync(offsetBytes, byteCount, cancellationToken);

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
        IAllocatedRanges.TryFind(_device, fromBytes, out startBytes, out endBytes);

    /// <inheritdoc/>
    public ValueTask<long> MeasureAsync() => _device.MeasureAsync();

    /// <inheritdoc/>
    public void Extend(long sizeBytes) => _device.Extend(sizeBytes);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    // Arguments are evaluated in order, so the timer starts before a blocking device transfers anything.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FsError> EndAsync((LatencyTimer Timer, int Epoch) request, ValueTask<FsError> transfer)
    {
        try
        {
            return await transfer;
        }
        finally
        {
            _times.End(request);
        }
    }
}
