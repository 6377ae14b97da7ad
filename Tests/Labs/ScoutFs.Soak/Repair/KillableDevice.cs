using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Repair;

/// <summary>A device whose host can lose power at any write or flush.</summary>
/// <param name="device">The device.</param>
/// <param name="survives">Called before each write and flush; returns false once the power is off.</param>
internal sealed class KillableDevice(VolumeEditorDevice device, Func<bool> survives)
    : PassingDevice(device), IAllocatedRanges
{
    private readonly List<(long Offset, byte[] Bytes)> _unflushed = [];
    private VolumeEditorDevice _durable = device.Fork();

    /// <summary>Returns the contents after a power cut, which loses or tears some of the unflushed writes.</summary>
    public VolumeEditorDevice AfterPowerCut(Prng prng)
    {
        var after = _durable.Fork();
        foreach (var (offset, bytes) in _unflushed)
        {
            int sectors = bytes.Length / 4096;
            int kept = prng.NextInt32(3) switch { 0 => 0, 1 => sectors, _ => prng.NextInt32(sectors + 1) };
            after.Write(offset, bytes.AsSpan(0, kept * 4096));
        }

        return after;
    }

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
        IAllocatedRanges.TryFind(Inner, fromBytes, out startBytes, out endBytes);

    /// <inheritdoc/>
    public override ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        if (!survives())
            return new(FsError.Io);
        _unflushed.Add((offsetBytes, buffer.ToArray()));
        return Inner.WriteAsync(offsetBytes, buffer, cancellationToken);
    }

    /// <inheritdoc/>
    public override async ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        foreach (var buffer in buffers)
        {
            if (await WriteAsync(offsetBytes, buffer, cancellationToken) is not FsError.None and var error)
                return error;
            offsetBytes += buffer.Length;
        }

        return FsError.None;
    }

    /// <inheritdoc/>
    public override ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
    {
        if (!survives())
            return new(FsError.Io);
        _unflushed.Clear();
        _durable = ((VolumeEditorDevice)Inner).Fork();
        return new(FsError.None);
    }

    /// <inheritdoc/>
    public override ValueTask<FsError> DiscardAsync(
        long offsetBytes, long byteCount, CancellationToken cancellationToken) => new(FsError.Unsupported);
}
