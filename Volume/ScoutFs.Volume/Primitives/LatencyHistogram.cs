using System;
using System.Threading;

namespace ScoutFs.Volume.Primitives;

/// <summary>Counts durations in fixed buckets, from 5 µs to 5000 s in steps of 1, 2.5 and 5.</summary>
/// <remarks>Thread-safe and lock-free; recording does not allocate. Values only increase.</remarks>
public sealed class LatencyHistogram
{
    private const long NsPerSecond = 1_000_000_000;

    private readonly TimeProvider _time;
    private readonly double _nsPerTick;

    // A count and a sum for each bucket, side by side, so that one record touches one cache line.
    private readonly long[] _cells = new long[2 * BucketCount];

    /// <summary>Creates an empty histogram that measures with the given clock.</summary>
    public LatencyHistogram(TimeProvider time)
    {
        _time = time;
        _nsPerTick = (double)NsPerSecond / time.TimestampFrequency;
    }

    /// <summary>The inclusive upper bound of each bucket in nanoseconds. The last bucket takes all the rest.</summary>
    public static ReadOnlySpan<long> BoundsNs =>
    [
        5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000,
        1_000_000, 2_500_000, 5_000_000, 10_000_000, 25_000_000, 50_000_000, 100_000_000, 250_000_000, 500_000_000,
        NsPerSecond, 2_500_000_000, 5 * NsPerSecond, 10 * NsPerSecond, 25 * NsPerSecond, 50 * NsPerSecond,
        100 * NsPerSecond, 250 * NsPerSecond, 500 * NsPerSecond, 1000 * NsPerSecond, 2500 * NsPerSecond,
        5000 * NsPerSecond, long.MaxValue,
    ];

    /// <summary>The number of buckets.</summary>
    public static int BucketCount => BoundsNs.Length;

    /// <summary>Starts a measurement, which is recorded when it is stopped or disposed.</summary>
    public LatencyTimer Start() => new(this, _time.GetTimestamp());

    /// <summary>Records a duration in nanoseconds. A negative one counts as 0.</summary>
    public void Record(long durationNs)
    {
        // Most durations are in the first buckets, so a linear search beats a binary one.
        var bounds = BoundsNs;
        int bucket = 0;
        while (durationNs > bounds[bucket])
            bucket++;

        // In units of 16 ns, a sum overflows after 4600 years of waiting, which many waiters accumulate together.
        _ = Interlocked.Add(ref _cells[(2 * bucket) + 1], (Math.Max(durationNs, 0) + 8) >> 4);
        _ = Interlocked.Increment(ref _cells[2 * bucket]);
    }

    /// <summary>Copies the current values. A concurrent record may be in a bucket's sum but not yet in its count, or
    /// the reverse.</summary>
    public LatencySnapshot Read()
    {
        long[] counts = new long[BucketCount];
        double[] sums = new double[BucketCount];
        for (int i = 0; i < counts.Length; i++)
        {
            counts[i] = Volatile.Read(ref _cells[2 * i]);
            sums[i] = Volatile.Read(ref _cells[(2 * i) + 1]) * 16.0 / NsPerSecond;
        }

        return new LatencySnapshot(counts, sums);
    }

    /// <summary>The nanoseconds since a timestamp of this histogram's clock.</summary>
    internal long ElapsedNs(long start) => (long)((_time.GetTimestamp() - start) * _nsPerTick);
}

/// <summary>A running measurement of a <see cref="LatencyHistogram"/>. The default value measures nothing.</summary>
public readonly struct LatencyTimer : IDisposable
{
    private readonly LatencyHistogram? _histogram;
    private readonly long _start;

    /// <summary>Creates a measurement that began at a timestamp of the histogram's clock.</summary>
    internal LatencyTimer(LatencyHistogram histogram, long start)
    {
        _histogram = histogram;
        _start = start;
    }

    /// <summary>False for the default value.</summary>
    public bool IsStarted => _histogram is not null;

    /// <summary>The nanoseconds since the start; 0 for the default value.</summary>
    public long ElapsedNs => _histogram?.ElapsedNs(_start) ?? 0;

    /// <summary>Records the time since the start, and returns it in nanoseconds. Call it once.</summary>
    public long Stop()
    {
        long elapsedNs = ElapsedNs;
        _histogram?.Record(elapsedNs);
        return elapsedNs;
    }

    /// <summary>Calls <see cref="Stop"/>.</summary>
    public void Dispose() => Stop();
}
