using System;
using System.Threading;

namespace ScoutFs.Volume.Data;

/// <summary>Estimates how long the data device takes to answer a read, apart from transferring it.</summary>
/// <remarks>The time of a large read often does not show the latency, because the bandwidth is unknown. The next one
/// then begins with a probe: it reads its first block alone. Thread-safe. Concurrent updates may overwrite each other,
/// which only drops a sample.</remarks>
/// <param name="time">Clock.</param>
/// <param name="threshold">The latency from which the device counts as slow.</param>
public sealed class ReadLatency(TimeProvider time, TimeSpan threshold)
{
    private const int MaxSmallBytes = 128 << 10;

    // 800 MB/s. A large read from a local disk must not count as latency.
    private const int BytesPerTick = 80;

    // A sample has a weight of 1/8 and is capped, so that a thread that was preempted once or twice changes nothing.
    private const int Smoothing = 8;
    private const long MaxSampleTicks = TimeSpan.TicksPerMillisecond;

    private long _ticks;
    private long _probeAt = long.MinValue;
    private volatile bool _wasInconclusive;
    private int _inFlight;

    /// <summary>Whether waiting for the device costs more than a thread switch or an extra copy.</summary>
    public bool IsSlow => Volatile.Read(ref _ticks) >= threshold.Ticks;

    /// <summary>Starts a read. Call <see cref="End"/> after it.</summary>
    public (long Start, bool IsAlone) Begin() => (time.GetTimestamp(), Interlocked.Increment(ref _inFlight) == 1);

    /// <summary>Whether a read should begin with a probe: at most once a second, unless the last sample has
    /// contradicted the estimate.</summary>
    public bool WantsProbe((long Start, bool IsAlone) read, int bytes) =>
        _wasInconclusive && bytes > MaxSmallBytes && read.IsAlone && read.Start >= Volatile.Read(ref _probeAt);

    /// <summary>Records that a read or its probe has completed.</summary>
    public void Sample((long Start, bool IsAlone) read, int bytes)
    {
        var elapsed = time.GetElapsedTime(read.Start);
        long sample = Math.Clamp(elapsed.Ticks - (bytes / BytesPerTick), 0, MaxSampleTicks);
        long ticks = Volatile.Read(ref _ticks);
        bool isSlow = sample >= threshold.Ticks;
        if (bytes > MaxSmallBytes && (_wasInconclusive = !isSlow && elapsed >= threshold))
            return;

        // A request that was queued behind others does not show that the device is slow.
        if (!read.IsAlone && sample >= ticks)
            return;
        Volatile.Write(ref _ticks, ticks + ((sample - ticks) / Smoothing));
        Volatile.Write(ref _probeAt, read.Start + (isSlow == IsSlow ? time.TimestampFrequency : 0));
    }

    /// <summary>Ends a read.</summary>
    public void End() => Interlocked.Decrement(ref _inFlight);
}
