using System;
using BenchmarkDotNet.Attributes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Benchmarks;

/// <summary>What a latency histogram adds to a request, and how much of that is the clock.</summary>
[MemoryDiagnoser]
public class LatencyHistogramBenchmarks
{
    private readonly LatencyHistogram _histogram = new(TimeProvider.System);

    [Benchmark(Baseline = true)]
    public long ClockOnly() => _histogram.Start().ElapsedNs;

    [Benchmark]
    public long Measure() => _histogram.Start().Stop();
}
