using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Storage;

/// <summary>Wraps a device so that its requests are measured, and isolating the node immediately fails all new ones.
/// If the device itself rejects the node, all the node's devices are isolated.</summary>
/// <remarks>Thread-safe. Requests that were already submitted may still reach the device.</remarks>
internal sealed class IsolatableDevice : IBlockDevice, IAllocatedRanges
{
    private readonly IBlockDevice _device;
    private readonly IsolationSwitch _isolation;
    private readonly DeviceHealth? _health;
    private readonly bool _isQueuing;

    /// <summary>Wraps a device; the caller keeps ownership.</summary>
    /// <param name="device">The device.</param>
    /// <param name="cut">Shared by all devices of the node.</param>
    /// <param name="health">Tracks the requests; null if nothing does, or a wrapper beneath this one.</param>
    /// <param name="isQueuing">Whether tracked requests wait for an unreachable device instead of failing.</param>
    public IsolatableDevice(
        IBlockDevice device, IsolationSwitch cut, DeviceHealth? health = null, bool isQueuing = false)
    {
        (_device, _isolation, _health, _isQueuing) = (device, cut, health, isQueuing);
        Blocking = ReferenceEquals(device.Blocking, device)
            ? this
            : new IsolatableDevice(device.Blocking, cut, health, isQueuing);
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
        RunAsync(
            RequestKind.Read, offsetBytes, buffer,
            static (device, at, into, token) => device.ReadAsync(at, into, token), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
        RunAsync(
            RequestKind.Read, offsetBytes, buffers,
            static (device, at, into, token) => device.ReadAsync(at, into, token), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
        RunAsync(
            RequestKind.Write, offsetBytes, buffer,
            static (device, at, from, token) => device.WriteAsync(at, from, token), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        RunAsync(
            RequestKind.Write, offsetBytes, buffers,
            static (device, at, from, token) => device.WriteAsync(at, from, token), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) =>
        RunAsync(RequestKind.Flush, 0, 0, static (device, _, _, token) => device.FlushAsync(token), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> DiscardAsync(long offsetBytes, long byteCount, CancellationToken cancellationToken) =>
        RunAsync(
            RequestKind.Discard, offsetBytes, byteCount,
            static (device, at, count, token) => device.DiscardAsync(at, count, token), cancellationToken);

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
        IAllocatedRanges.TryFind(_device, fromBytes, out startBytes, out endBytes);

    /// <inheritdoc/>
    public ValueTask<long> MeasureAsync() => _device.MeasureAsync();

    /// <inheritdoc/>
    public void Extend(long sizeBytes) => _device.Extend(sizeBytes);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FsError> RunAsync<T>(
        RequestKind kind,
        long offsetBytes,
        T argument,
        Func<IBlockDevice, long, T, CancellationToken, ValueTask<FsError>> submit,
        CancellationToken cancellationToken)
    {
        if (!_isolation.TryEnter())
            return FsError.Isolated;

        // A discard may take long on a healthy array.
        var health = kind == RequestKind.Discard ? null : _health;
        var request = health?.Begin(kind) ?? default;
        var error = FsError.Io;
        try
        {
            error = await submit(_device, offsetBytes, argument, cancellationToken);
            if (error == FsError.Io && _isQueuing && health is not null && kind != RequestKind.Flush)
                error = await RetryAsync(offsetBytes, argument, submit, health.Time, cancellationToken);
        }
        finally
        {
            health?.End(request, error);
        }

        _isolation.Leave();
        if (error == FsError.Isolated)
            _isolation.OnRefusal(_device.Name);
        return error;
    }

    // A method of its own, so that only a failed request allocates the closure.
    private ValueTask<FsError> RetryAsync<T>(
        long offsetBytes,
        T argument,
        Func<IBlockDevice, long, T, CancellationToken, ValueTask<FsError>> submit,
        TimeProvider time,
        CancellationToken cancellationToken) => QueuedRequest.RetryAsync(
            _device,
            () => submit(_device, offsetBytes, argument, cancellationToken),
            () => _isolation.IsTripped,
            time,
            cancellationToken);
}
