using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing;

/// <summary>Fails a flush as disks and page caches do: what anybody has written since the last good one is lost, which
/// it tells once.</summary>
/// <param name="device">The device; stays its owner's.</param>
public sealed class ForgetfulDevice(IBlockDevice device) : PassingDevice(device)
{
    private readonly Lock _mutex = new();
    private readonly Stack<(long Offset, byte[] Before)> _unflushed = new();

    /// <summary>The next flush fails; cleared when it has.</summary>
    public bool FailsNextFlush { get; set; }

    /// <summary>Called before the next flush does anything; cleared when it is.</summary>
    public Func<Task>? BeforeNextFlush { get; set; }

    /// <summary>While the next flush is under way that of somebody else fails.</summary>
    /// <param name="flush">The other one's flush, or what leads to it.</param>
    public void FailBesideNextFlush(Func<Task> flush) => BeforeNextFlush = () =>
    {
        FailsNextFlush = true;
        return flush();
    };

    /// <inheritdoc/>
    public override async ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        byte[] before = new byte[buffer.Length];
        var error = await base.ReadAsync(offsetBytes, before, cancellationToken);
        if (error != FsError.None)
            return error;
        lock (_mutex)
            _unflushed.Push((offsetBytes, before));
        return await base.WriteAsync(offsetBytes, buffer, cancellationToken);
    }

    /// <inheritdoc/>
    public override async ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        foreach (var buffer in buffers)
        {
            var error = await WriteAsync(offsetBytes, buffer, cancellationToken);
            if (error != FsError.None)
                return error;
            offsetBytes += buffer.Length;
        }

        return FsError.None;
    }

    /// <inheritdoc/>
    public override async ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
    {
        if (BeforeNextFlush is { } hook)
        {
            BeforeNextFlush = null;
            await hook();
        }

        bool fails = FailsNextFlush;
        FailsNextFlush = false;
        (long Offset, byte[] Before)[] unflushed;
        lock (_mutex)
        {
            unflushed = [.. _unflushed];
            _unflushed.Clear();
        }

        foreach (var (offset, before) in fails ? unflushed : [])
            _ = await base.WriteAsync(offset, before, cancellationToken);
        return fails ? FsError.Io : await base.FlushAsync(cancellationToken);
    }
}
