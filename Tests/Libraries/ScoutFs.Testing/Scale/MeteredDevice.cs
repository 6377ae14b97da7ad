using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Scale;

/// <summary>Adds up the CPU time and allocations of a synchronous device, so that they can be subtracted.</summary>
/// <remarks>For a process in which only one thread is busy.</remarks>
/// <param name="device">The device.</param>
public sealed class MeteredDevice(IBlockDevice device) : PassingDevice(device)
{
    /// <summary>What the device has spent.</summary>
    public Cost Spent { get; private set; }

    /// <inheritdoc/>
    public override ValueTask<FsError> ReadAsync(
        long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
        Add(Cost.OfProcess(), Inner.ReadAsync(offsetBytes, buffer, cancellationToken));

    /// <inheritdoc/>
    public override ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
        Add(Cost.OfProcess(), Inner.ReadAsync(offsetBytes, buffers, cancellationToken));

    /// <inheritdoc/>
    public override ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
        Add(Cost.OfProcess(), Inner.WriteAsync(offsetBytes, buffer, cancellationToken));

    /// <inheritdoc/>
    public override ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        Add(Cost.OfProcess(), Inner.WriteAsync(offsetBytes, buffers, cancellationToken));

    private ValueTask<FsError> Add(in Cost before, ValueTask<FsError> request)
    {
        Spent = Spent.Plus(Cost.OfProcess().Minus(before));
        return request;
    }
}
