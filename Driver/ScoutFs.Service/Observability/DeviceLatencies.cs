using System;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Observability;

/// <summary>The I/O latencies of one device. Thread-safe.</summary>
/// <param name="role">"meta" or "data".</param>
/// <param name="time">Clock.</param>
internal sealed class DeviceLatencies(string role, TimeProvider time)
{
    private int _pending;

    /// <summary>"meta" or "data".</summary>
    public string Role => role;

    /// <summary>Latencies of reads.</summary>
    public LatencyHistogram Reads { get; } = new(time);

    /// <summary>Latencies of writes.</summary>
    public LatencyHistogram Writes { get; } = new(time);

    /// <summary>Latencies of cache flushes.</summary>
    public LatencyHistogram Flushes { get; } = new(time);

    /// <summary>Requests that have begun and not ended. The histograms do not show a request that hangs.</summary>
    public int PendingCount => Volatile.Read(ref _pending);

    /// <summary>Begins a request that belongs in one of this device's histograms.</summary>
    public LatencyTimer Begin(LatencyHistogram histogram)
    {
        _ = Interlocked.Increment(ref _pending);
        return histogram.Start();
    }

    /// <summary>Ends a request.</summary>
    public void End(LatencyTimer timer)
    {
        _ = timer.Stop();
        _ = Interlocked.Decrement(ref _pending);
    }
}
