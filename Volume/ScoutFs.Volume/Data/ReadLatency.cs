using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Data;

/// <summary>Estimates how long the data device takes to answer a read, apart from transferring it.</summary>
/// <remarks>The time of a large read does not show the latency, because the bandwidth is unknown and other reads share
/// it. So a large read sometimes begins with probes: it reads single blocks while other large reads wait. Thread-safe.
/// Concurrent updates may overwrite each other, which only drops a sample.</remarks>
/// <param name="time">Clock.</param>
/// <param name="threshold">The latency from which the device counts as slow.</param>
public sealed class ReadLatency(TimeProvider time, TimeSpan threshold)
{
    private const int MaxSmallBytes = 128 << 10;
    private const int SmallFileFactor = 25;

    // 800 MB/s. The transfer time of a small read must not count as latency.
    private const int BytesPerTick = 80;

    // A sample has a weight of 1/8 and is capped, so that a thread that was preempted once or twice changes nothing.
    private const int Smoothing = 8;
    private const long MaxSampleTicks = TimeSpan.TicksPerMillisecond;

    // A busy CPU delays probes, but nothing speeds one up. So one fast probe decides, and slow ones only in a series.
    private const long SlowSeriesTicks = 3 * MaxSampleTicks;
    private const int MaxProbes = 12;

    // Until the next probes, which cost more on a slow device.
    private const int FastIntervalSeconds = 1;
    private const int SlowIntervalSeconds = 10;

    // A probe on a failed path must not stall the reads that take other paths.
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(50);

    private long _ticks;
    private int _inFlight;

    // Only a read that started alone uses these two, and only one such read can be in progress.
    private long _probeAt = long.MinValue;
    private (int Count, long Ticks) _series;
    private volatile TaskCompletionSource? _probing;

    /// <summary>Whether waiting for the device costs more than a thread switch or an extra copy.</summary>
    public bool IsSlow => IsSlowFor(ulong.MaxValue);

    /// <summary>The timestamp for a request that starts now.</summary>
    public long Now => time.GetTimestamp();

    /// <summary>Whether to read a file of this size ahead. Small files share a request, and are cheap to copy.
    /// </summary>
    public bool IsSlowFor(ulong fileBytes) =>
        Volatile.Read(ref _ticks) >= threshold.Ticks / (fileBytes <= FileCache.PieceBytes ? SmallFileFactor : 1);

    /// <summary>Starts a read. Call <see cref="End"/> after it.</summary>
    /// <returns>True if no other read is in progress.</returns>
    public bool Begin() => Interlocked.Increment(ref _inFlight) == 1;

    /// <summary>Whether a read would delay the probes of another, and must call <see cref="WaitAsync"/>.</summary>
    public bool MustWait(int bytes) => bytes > MaxSmallBytes && _probing is not null;

    /// <summary>Waits for a limited time until the probes have ended.</summary>
    public async Task WaitAsync()
    {
        using var timeout = new CancellationTokenSource(ProbeTimeout, time);
        _ = await (_probing?.Task ?? Task.CompletedTask).OrCancelledAsync(timeout.Token);
        EndWaits();
    }

    /// <summary>Whether a read that is alone must begin with probes. If so, call <see cref="SampleProbe"/> after each,
    /// until it returns false.</summary>
    public bool TryBeginProbes(int bytes)
    {
        if (bytes <= MaxSmallBytes || Now < _probeAt)
            return false;
        _series = default;
        _probing = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return true;
    }

    /// <summary>Records that a probe has completed.</summary>
    /// <param name="start">When it started.</param>
    /// <param name="mayContinue">False if it has failed, or the read has no further block.</param>
    /// <returns>True if another probe is needed.</returns>
    public bool SampleProbe(long start, bool mayContinue)
    {
        long sample = SampleOf(start, bytes: 0);
        bool isSlow = sample >= threshold.Ticks;
        _series = (_series.Count + 1, _series.Ticks + sample);
        if (mayContinue)
        {
            if (isSlow && _series is { Count: < MaxProbes, Ticks: < SlowSeriesTicks })
                return true;
            Volatile.Write(ref _ticks, sample);
            _probeAt = start + ((isSlow ? SlowIntervalSeconds : FastIntervalSeconds) * time.TimestampFrequency);
        }

        EndWaits();
        return false;
    }

    /// <summary>Ends a read.</summary>
    /// <param name="start">When it started.</param>
    /// <param name="bytes">Its length.</param>
    /// <param name="isOnlyRead">The result of <see cref="Begin"/>.</param>
    public void End(long start, int bytes, bool isOnlyRead)
    {
        long sample = SampleOf(start, bytes);
        long ticks = Volatile.Read(ref _ticks);

        // A request that was queued behind others does not show that the device is slow.
        if (bytes <= MaxSmallBytes && (isOnlyRead || sample < ticks))
            Volatile.Write(ref _ticks, ticks + ((sample - ticks) / Smoothing));
        _ = Interlocked.Decrement(ref _inFlight);
    }

    private long SampleOf(long start, int bytes) =>
        Math.Clamp(time.GetElapsedTime(start).Ticks - (bytes / BytesPerTick), 0, MaxSampleTicks);

    // The caller's read is in progress, so no new series can have begun.
    private void EndWaits() => Interlocked.Exchange(ref _probing, null)?.SetResult();
}
