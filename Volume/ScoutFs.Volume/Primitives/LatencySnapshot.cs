using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Volume.Primitives;

/// <summary>The values of a <see cref="LatencyHistogram"/> at one time, or their change over an interval.</summary>
/// <remarks>Immutable.</remarks>
public sealed class LatencySnapshot
{
    private readonly long[] _counts;
    private readonly double[] _sums;

    /// <summary>Takes ownership of the count and the sum in seconds of each bucket.</summary>
    internal LatencySnapshot(long[] counts, double[] sums)
    {
        _counts = counts;
        _sums = sums;
    }

    /// <summary>The number of durations.</summary>
    public long Count => _counts.Sum();

    /// <summary>The sum of the durations in seconds.</summary>
    public double TotalSeconds => Buckets.Sum(static bucket => bucket.MeanSeconds * bucket.Count);

    /// <summary>The buckets that are not empty, in ascending order. Each mean lies within its bucket.</summary>
    public IEnumerable<(double MeanSeconds, long Count)> Buckets
    {
        get
        {
            for (int i = 0; i < _counts.Length; i++)
            {
                if (_counts[i] == 0)
                    continue;
                double min = i == 0 ? 0 : Math.BitIncrement(BoundSeconds(i - 1));
                yield return (Math.Clamp(_sums[i] / _counts[i], min, BoundSeconds(i)), _counts[i]);
            }
        }
    }

    /// <summary>The inclusive upper bound of a bucket in seconds.</summary>
    public static double BoundSeconds(int bucket) => LatencyHistogram.BoundsNs[bucket] / 1e9;

    /// <summary>Returns what was recorded after an earlier snapshot of the same histogram; null is an empty
    /// one.</summary>
    public LatencySnapshot Since(LatencySnapshot? earlier) => earlier is null ? this : new(
        [.. _counts.Zip(earlier._counts, static (now, then) => now - then)],
        [.. _sums.Zip(earlier._sums, static (now, then) => now - then)]);

    /// <summary>Estimates a quantile (0..1) in seconds, as the mean of its bucket; 0 if nothing was recorded.</summary>
    public double QuantileSeconds(double quantile)
    {
        double rank = quantile * Count;
        long seen = 0;
        foreach (var (meanSeconds, count) in Buckets)
        {
            seen += count;
            if (seen >= rank)
                return meanSeconds;
        }

        return 0;
    }
}
