using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>Turns a vectored read or write into one I/O request per MiB, through a staging buffer.</summary>
/// <remarks>On Windows .NET sends the buffers one after the other unless each is a single page, and then allocates for
/// each page. Copying a MiB takes less time than one more round trip to a disk. Thread-safe.</remarks>
/// <param name="read">Reads one buffer.</param>
/// <param name="write">Writes one buffer.</param>
internal sealed class CoalescedTransfers(
    Func<long, Memory<byte>, ValueTask<FsError>> read, Func<long, ReadOnlyMemory<byte>, ValueTask<FsError>> write)
{
    private const int StagingBytes = 1 << 20;

    // More than a mount has in flight.
    private const int MaxKept = 32;

    // Shared by all devices. Guarded by FreeLock.
    private static readonly Lock FreeLock = new();
    private static readonly Stack<Memory<byte>> Free = [];

    /// <summary>Fills the buffers from consecutive bytes of the device.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<FsError> ReadAsync(long offsetBytes, IReadOnlyList<Memory<byte>> buffers)
    {
        var error = FsError.None;
        for (int first = 0, end; first < buffers.Count && error == FsError.None; first = end)
        {
            int runBytes = buffers[first].Length;
            for (end = first + 1; end < buffers.Count && buffers[end].Length <= StagingBytes - runBytes; end++)
                runBytes += buffers[end].Length;
            if (end == first + 1)
            {
                error = await read(offsetBytes, buffers[first]);
            }
            else
            {
                var staging = Rent();
                error = await read(offsetBytes, staging[..runBytes]);
                for (int i = first, at = 0; i < end && error == FsError.None; at += buffers[i++].Length)
                    staging.Slice(at, buffers[i].Length).CopyTo(buffers[i]);
                Return(staging);
            }

            offsetBytes += runBytes;
        }

        return error;
    }

    /// <summary>Writes the buffers to consecutive bytes of the device.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<FsError> WriteAsync(long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        var error = FsError.None;
        for (int first = 0, end; first < buffers.Count && error == FsError.None; first = end)
        {
            int runBytes = buffers[first].Length;
            for (end = first + 1; end < buffers.Count && buffers[end].Length <= StagingBytes - runBytes; end++)
                runBytes += buffers[end].Length;
            if (end == first + 1)
            {
                error = await write(offsetBytes, buffers[first]);
            }
            else
            {
                var staging = Rent();
                for (int i = first, at = 0; i < end; at += buffers[i++].Length)
                    buffers[i].CopyTo(staging[at..]);
                error = await write(offsetBytes, staging[..runBytes]);
                Return(staging);
            }

            offsetBytes += runBytes;
        }

        return error;
    }

    private static Memory<byte> Rent()
    {
        lock (FreeLock)
        {
            if (Free.TryPop(out var staging))
                return staging;
        }

        return AlignedBuffer.Create(StagingBytes);
    }

    private static void Return(Memory<byte> staging)
    {
        lock (FreeLock)
        {
            if (Free.Count < MaxKept)
                Free.Push(staging);
        }
    }
}
