using System;
using System.Threading;

namespace ScoutFs.Volume.Data;

/// <summary>Estimates how long the data device takes to answer a read, apart from transferring it.</summary>
/// <remarks>Thread-safe. Concurrent updates may overwrite each other, which only drops a sample.</remarks>
/// <param name="time">Clock.</param>
/// <param name="threshold">The latency from which the device counts as slow.</param>
public sealed class ReadLatency(TimeProvider time, TimeSpan threshold)
{
    // 800 MB/s. A large read from a local disk must not count as latency.
    private const int BytesPerTick = 80;

    // A sample has a weight of 1/8 and is capped, so that a thread that was preempted once or twice changes nothing.
    private const int Smoothing = 8;
    private const long MaxSampleTicks = TimeSpan.TicksPerMillisecond;

    private long _ticks;
    private int _inFlight;

    /// <summary>Whether waiting for the device costs more than a thread switch or an extra copy.</summary>
    public bool IsSlow => Volatile.Read(ref _ticks) >= threshold.Ticks;

    /// <summary>Starts to time a request. Pass the result to <see cref="End"/>.</summary>
    public (long Start, bool IsAlone) Begin() => (time.GetTimestamp(), Interlocked.Increment(ref _inFlight) == 1);

    /// <summary>Records a completed request.</summary>
    public void End((long Start, bool IsAlone) request, int bytes)
    {
        _ = Interlocked.Decrement(ref _inFlight);
        long sample = Math.Clamp(time.GetElapsedTime(request.Start).Ticks - (bytes / BytesPerTick), 0, MaxSampleTicks);
        long ticks = Volatile.Read(ref _ticks);

        // A request that was queued behind others does not show that the device is slow.
        if (request.IsAlone || sample < ticks)
            Volatile.Write(ref _ticks, ticks + ((sample - ticks) / Smoothing));
    }
}
