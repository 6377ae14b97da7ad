using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Wraps a device so that isolating the node immediately fails all new I/O. If the device itself rejects the
/// node, all the node's devices are isolated.</summary>
/// <remarks>Thread-safe. Requests that were already submitted may still reach the device.</remarks>
internal sealed class IsolatableDevice : IBlockDevice, IAllocatedRanges
{
    private readonly IBlockDevice _device;
    private readonly IsolationSwitch _isolation;

    /// <summary>Wraps a device; the caller keeps ownership.</summary>
    /// <param name="device">The device.</param>
    /// <param name="cut">Shared by all devices of the node.</param>
    public IsolatableDevice(IBlockDevice device, IsolationSwitch cut)
    {
        _device = device;
        _isolation = cut;
        Blocking = ReferenceEquals(device.Blocking, device) ? this : new IsolatableDevice(device.Blocking, cut);
    }

    /// <inheritdoc/>
    public string Name => _device.Name;

    /// <inheritdoc/>
    public long SizeBytes => _device.SizeBytes;

    /// <inheritdoc/>
    public bool IsWritable => _device.IsWritable;

    /// <inheritdoc/>
    public bool IsDiscarding => _device.IsDiscarding;

    /// <inheritdoc/>
    public bool KnowsHoles => IAllocatedRanges.Knows(_device);

    /// <inheritdoc/>
    public IBlockDevice Blocking { get; }

    private static ValueTask<FsError> Refused => new(FsError.Isolated);

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
        _isolation.TryEnter() ? WatchAsync(_device.ReadAsync(offsetBytes, buffer, cancellationToken)) : Refused;

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
        _isolation.TryEnter() ? WatchAsync(_device.ReadAsync(offsetBytes, buffers, cancellationToken)) : Refused;

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
        _isolation.TryEnter() ? WatchAsync(_device.WriteAsync(offsetBytes, buffer, cancellationToken)) : Refused;

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        _isolation.TryEnter() ? WatchAsync(_device.WriteAsync(offsetBytes, buffers, cancellationToken)) : Refused;

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) =>
        _isolation.TryEnter() ? WatchAsync(_device.FlushAsync(cancellationToken)) : Refused;

    /// <inheritdoc/>
    public ValueTask<FsError> DiscardAsync(long offsetBytes, long byteCount, CancellationToken cancellationToken) =>
        _isolation.TryEnter() ? WatchAsync(_device.DiscardAsync(offsetBytes, byteCount, cancellationToken)) : Refused;

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
        IAllocatedRanges.TryFind(_device, fromBytes, out startBytes, out endBytes);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FsError> WatchAsync(ValueTask<FsError> transfer)
    {
        var error = await transfer;
        _isolation.Leave();
        if (error == FsError.Isolated)
            _isolation.OnRefusal(_device.Name);
        return error;
    }
}
