using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests;

/// <summary>Gives reads the latency and the shared bandwidth of a disk array, in simulated time.</summary>
/// <remarks>A read takes its data from the device when it ends. Not thread-safe while <see cref="Time"/> is
/// set.</remarks>
internal sealed class ArrayDevice(IBlockDevice device) : PassingDevice(device)
{
    public const double BytesPerSecond = 1.4e9;

    private long _busyUntil;

    /// <summary>The simulated clock; null passes reads on without delaying or counting them.</summary>
    public TimeProvider? Time { get; set; }

    public TimeSpan Latency { get; set; } = TimeSpan.FromMilliseconds(2);

    public int ReadCount { get; private set; }

    public long ReadBytes { get; private set; }

    public int InFlight { get; private set; }

    public int MaxInFlight { get; private set; }

    /// <summary>Reads of this byte fail.</summary>
    public long BadOffset { get; set; } = -1;

    /// <summary>Reads into one buffer that start now do not end before this task.</summary>
    public Task Stall { get; set; } = Task.CompletedTask;

    /// <summary>Vectored reads that start now, which are those of readahead, do not end before this task.</summary>
    public Task VectoredStall { get; set; } = Task.CompletedTask;

    public override async ValueTask<FsError> ReadAsync(
        long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
        await WaitAsync(offsetBytes, buffer.Length, Stall)
            ? await base.ReadAsync(offsetBytes, buffer, default)
            : FsError.Io;

    public override async ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
        await WaitAsync(offsetBytes, buffers.Sum(static buffer => buffer.Length), VectoredStall)
            ? await base.ReadAsync(offsetBytes, buffers, default)
            : FsError.Io;

    private async ValueTask<bool> WaitAsync(long offsetBytes, int bytes, Task stall)
    {
        if (Time is not { } time)
            return true;
        ReadCount++;
        ReadBytes += bytes;
        MaxInFlight = Math.Max(MaxInFlight, ++InFlight);
        long now = time.GetTimestamp();
        _busyUntil = Math.Max(_busyUntil, now + Latency.Ticks) + TimeSpan.FromSeconds(bytes / BytesPerSecond).Ticks;

        // Task.Delay would round to milliseconds.
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var timer = time.CreateTimer(
            _ => done.SetResult(), null, TimeSpan.FromTicks(_busyUntil - now), Timeout.InfiniteTimeSpan);
        await done.Task;
        await stall;
        InFlight--;
        return BadOffset < offsetBytes || BadOffset >= offsetBytes + bytes;
    }
}
