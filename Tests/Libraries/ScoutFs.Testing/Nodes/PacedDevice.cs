using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Passes everything on, and takes as much simulated time for it as a good disk.</summary>
/// <param name="device">The other device.</param>
/// <param name="time">The simulated clock.</param>
/// <param name="slowness">How many times as much.</param>
public sealed class PacedDevice(IBlockDevice device, TimeProvider time, double slowness = 1)
    : PassingDevice(device), IAllocatedRanges
{
    private const double BytesPerSec = 1e9;

    private static readonly TimeSpan Latency = TimeSpan.FromMicroseconds(100);

    /// <inheritdoc/>
    public override async ValueTask<FsError> ReadAsync(
        long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await WaitAsync(buffer.Length);
        return await base.ReadAsync(offsetBytes, buffer, cancellationToken);
    }

    /// <inheritdoc/>
    public override async ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
    {
        await WaitAsync(buffers.Sum(static buffer => (long)buffer.Length));
        return await base.ReadAsync(offsetBytes, buffers, cancellationToken);
    }

    /// <inheritdoc/>
    public override async ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        await WaitAsync(buffer.Length);
        return await base.WriteAsync(offsetBytes, buffer, cancellationToken);
    }

    /// <inheritdoc/>
    public override async ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        await WaitAsync(buffers.Sum(static buffer => (long)buffer.Length));
        return await base.WriteAsync(offsetBytes, buffers, cancellationToken);
    }

    /// <inheritdoc/>
    public override async ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
    {
        await WaitAsync(0);
        return await base.FlushAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
        IAllocatedRanges.TryFind(Inner, fromBytes, out startBytes, out endBytes);

    private Task WaitAsync(long byteCount) =>
        Task.Delay((Latency + TimeSpan.FromSeconds(byteCount / BytesPerSec)) * slowness, time);
}
