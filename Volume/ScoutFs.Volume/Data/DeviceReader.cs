using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Data;

/// <summary>Reads the unbuffered parts of a file from the data device into the caller's memory.</summary>
/// <remarks>
/// <para>If the memory is aligned for the device, runs of whole blocks are read directly into it. Partial blocks and
/// reads into unaligned memory use bounce buffers.</para>
/// <para>The parts of one read run concurrently. On a fast device the last part, usually the only one, blocks the
/// calling thread (<see cref="IBlockDevice.Blocking"/>). Thread-safe; call without the mount-wide lock.</para>
/// </remarks>
public sealed class DeviceReader : IDisposable
{
    private const int BlockBytes = FormatConstants.SmallBlockBytes;
    private const int BufferCount = 128;

    // Per caller, so that one fragmented file cannot fill the device queue.
    private const int MaxInFlight = 64;

    private readonly IBlockDevice _device;
    private readonly ReadLatency _latency;
    private readonly BlockPool _buffers = new(BufferCount);

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Queue<TaskCompletionSource<PooledBlock>> _waiting = new();

    /// <summary>Creates a reader of the data device.</summary>
    /// <param name="device">The device.</param>
    /// <param name="latency">Receives the time of each read.</param>
    public DeviceReader(IBlockDevice device, ReadLatency latency) => (_device, _latency) = (device, latency);

    /// <summary>Zeroes the holes among the parts of a read, and removes them from the list.</summary>
    public static void ClearHoles(List<DeviceRead> reads, Memory<byte> target)
    {
        foreach (var read in reads)
        {
            if (read.DeviceOffset == DeviceRead.Hole)
                target.Span.Slice(read.TargetOffset, read.Bytes).Clear();
        }

        _ = reads.RemoveAll(static read => read.DeviceOffset == DeviceRead.Hole);
    }

    /// <summary>Reads all parts.</summary>
    /// <param name="reads">At least one part. Only the last may end mid-block with buffer space after it.</param>
    /// <param name="target">The destination buffer. Up to one block after the last part may be zeroed.</param>
    /// <param name="cancellationToken">Checked between I/O requests.</param>
    /// <returns>None or the first error, after all in-flight requests have completed.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<FsError> ReadAsync(
        List<DeviceRead> reads, Memory<byte> target, CancellationToken cancellationToken)
    {
        using var pinned = new PinnedMemory(target);
        int skew = pinned.SkewBytes;
        Queue<Task<FsError>>? inFlight = null;
        var result = FsError.None;
        int bytes = 0;
        foreach (var read in reads)
            bytes += read.Bytes;
        bool isOnlyRead = _latency.Begin();
        bool waits = _latency.MustWait(bytes);
        if (waits)
            await _latency.WaitAsync();
        bool isProbe = isOnlyRead && _latency.TryBeginProbes(bytes);
        long start = _latency.Now;
        for (int i = 0; i < reads.Count && result == FsError.None; i++)
        {
            for (var rest = reads[i]; rest.Bytes > 0 && result == FsError.None;)
            {
                var part = FirstPart(isProbe ? FirstBlock(rest) : rest, skew, target.Length, out bool isDirect);
                rest = new DeviceRead(
                    rest.TargetOffset + part.Bytes, rest.DeviceOffset + part.Bytes, rest.Bytes - part.Bytes);
                bool isLast = rest.Bytes == 0 && i == reads.Count - 1;
                if (isProbe || isLast)
                {
                    // After a wait this is a thread of the pool, which must not block.
                    var device = _latency.IsSlow || waits ? _device : _device.Blocking;
                    result = await ReadPartAsync(device, part, isDirect, target, cancellationToken);
                    if (isProbe)
                    {
                        isProbe = _latency.SampleProbe(start, mayContinue: !isLast && result == FsError.None);
                        start = _latency.Now;
                    }

                    continue;
                }

                inFlight ??= new Queue<Task<FsError>>();
                inFlight.Enqueue(ReadPartAsync(_device, part, isDirect, target, cancellationToken).AsTask());
                if (inFlight.Count == MaxInFlight)
                    result = await inFlight.Dequeue();
            }
        }

        // Do not return the memory to the caller while a request can still write to it.
        while (inFlight is not null && inFlight.TryDequeue(out var read))
        {
            var error = await read;
            result = result == FsError.None ? error : result;
        }

        _latency.End(start, bytes, isOnlyRead);
        return result;
    }

    /// <inheritdoc/>
    public void Dispose() => _buffers.Dispose();

    private static DeviceRead FirstBlock(in DeviceRead read) =>
        read with { Bytes = Math.Min(read.Bytes, BlockBytes - (int)(read.DeviceOffset % BlockBytes)) };

    // Returns the leading part of a read that one I/O request can serve.
    private static DeviceRead FirstPart(in DeviceRead read, int skew, int targetBytes, out bool isDirect)
    {
        int skip = (int)(read.DeviceOffset % BlockBytes);
        bool isAligned = (skew + read.TargetOffset) % BlockBytes == skip;
        if (isAligned && skip == 0)
        {
            int whole = read.Bytes - (read.Bytes % BlockBytes);
            bool hasSpace = whole + BlockBytes <= targetBytes - read.TargetOffset;
            isDirect = whole > 0 || hasSpace;
            if (isDirect)
                return hasSpace ? read : read with { Bytes = whole };
        }

        isDirect = false;
        int maxBytes = (isAligned ? BlockBytes : BlockPool.BlockBytes) - skip;
        return read with { Bytes = Math.Min(read.Bytes, maxBytes) };
    }

    private static int RoundUp(int bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;

    private ValueTask<FsError> ReadPartAsync(
        IBlockDevice device, DeviceRead part, bool isDirect, Memory<byte> target, CancellationToken cancellationToken)
    {
        if (!isDirect)
            return ReadThroughBufferAsync(device, part, target, cancellationToken);
        var blocks = target.Slice(part.TargetOffset, RoundUp(part.Bytes));
        return blocks.Length == part.Bytes
            ? device.ReadAsync(part.DeviceOffset, blocks, cancellationToken)
            : ReadEndAsync(device, part, blocks, cancellationToken);
    }

    // Zeroes the bytes past EOF so that stale device data is not exposed.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<FsError> ReadEndAsync(
        IBlockDevice device, DeviceRead part, Memory<byte> blocks, CancellationToken cancellationToken)
    {
        var error = await device.ReadAsync(part.DeviceOffset, blocks, cancellationToken);
        blocks.Span[part.Bytes..].Clear();
        return error;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FsError> ReadThroughBufferAsync(
        IBlockDevice device, DeviceRead part, Memory<byte> target, CancellationToken cancellationToken)
    {
        var buffer = await RentAsync();
        int skip = (int)(part.DeviceOffset % BlockBytes);
        var error = await device.ReadAsync(
            part.DeviceOffset - skip, buffer.Memory[..RoundUp(skip + part.Bytes)], cancellationToken);
        if (error == FsError.None)
            buffer.Memory.Span.Slice(skip, part.Bytes).CopyTo(target.Span[part.TargetOffset..]);
        Return(buffer);
        return error;
    }

    // Cannot deadlock: other reads return their buffers without waiting for this one.
    private ValueTask<PooledBlock> RentAsync()
    {
        lock (_mutex)
        {
            if (_buffers.TryRent() is { } buffer)
                return new(buffer);
            var waiter = new TaskCompletionSource<PooledBlock>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue(waiter);
            return new(waiter.Task);
        }
    }

    private void Return(PooledBlock buffer)
    {
        lock (_mutex)
        {
            if (_waiting.TryDequeue(out var waiter))
                waiter.SetResult(buffer);
            else
                _buffers.Return(buffer);
        }
    }
}
