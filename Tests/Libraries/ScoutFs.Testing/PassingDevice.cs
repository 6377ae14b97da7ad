using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing;

/// <summary>Passes everything on to another device, which stays its owner's; tests override what differs.</summary>
/// <param name="device">The other device.</param>
public abstract class PassingDevice(IBlockDevice device) : IBlockDevice
{
    /// <inheritdoc/>
    public string Name => device.Name;

    /// <inheritdoc/>
    public long SizeBytes => device.SizeBytes;

    /// <inheritdoc/>
    public bool IsWritable => device.IsWritable;

    /// <inheritdoc/>
    public virtual bool IsDiscarding => device.IsDiscarding;

    /// <summary>The other device.</summary>
    protected IBlockDevice Inner => device;

    /// <inheritdoc/>
    public virtual ValueTask<FsError> ReadAsync(
        long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
        device.ReadAsync(offsetBytes, buffer, cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
        device.ReadAsync(offsetBytes, buffers, cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
        device.WriteAsync(offsetBytes, buffer, cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        device.WriteAsync(offsetBytes, buffers, cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) =>
        device.FlushAsync(cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask<FsError> DiscardAsync(
        long offsetBytes, long byteCount, CancellationToken cancellationToken) =>
        device.DiscardAsync(offsetBytes, byteCount, cancellationToken);

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }
}
