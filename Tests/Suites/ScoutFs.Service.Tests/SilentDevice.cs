using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

/// <summary>A device that stops to answer writes when a test says so.</summary>
internal sealed class SilentDevice(IBlockDevice device) : PassingDevice(device)
{
    private static readonly Task<FsError> Never = new TaskCompletionSource<FsError>().Task;

    private readonly TaskCompletionSource _hung = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when a write has begun that never ends.</summary>
    public Task Hung => _hung.Task;

    /// <summary>No write that begins from now on ends.</summary>
    public bool IsSilent { get; set; }

    public override ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
        IsSilent ? Hang() : base.WriteAsync(offsetBytes, buffer, cancellationToken);

    public override ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        IsSilent ? Hang() : base.WriteAsync(offsetBytes, buffers, cancellationToken);

    private ValueTask<FsError> Hang()
    {
        _ = _hung.TrySetResult();
        return new(Never);
    }
}
