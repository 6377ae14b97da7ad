using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Tests;

/// <summary>Another device, on which every write fails.</summary>
/// <param name="device">The other device.</param>
internal sealed class UnwritableDevice(IBlockDevice device) : PassingDevice(device)
{
    /// <inheritdoc/>
    public override ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) => new(FsError.Io);

    /// <inheritdoc/>
    public override ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        new(FsError.Io);
}
