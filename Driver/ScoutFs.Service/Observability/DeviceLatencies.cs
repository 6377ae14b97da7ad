using System;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Observability;

/// <summary>The I/O latencies of one device. Thread-safe.</summary>
/// <param name="role">"meta" or "data".</param>
/// <param name="time">Clock.</param>
internal sealed class DeviceLatencies(string role, TimeProvider time)
{
    // The pending requests of the current epoch, which is 0 or 1, and of the one before.
    private readonly int[] _pending = new int[2];
    private volatile int _epoch;

    /// <summary>"meta" or "data".</summary>
    public string Role => role;

    /// <summary>Latencies of reads.</summary>
    public LatencyHistogram Reads { get; } = new(time);

    /// <summary>Latencies of writes.</summary>
    public LatencyHistogram Writes { get; } = new(time);

    /// <summary>Latencies of cache flushes.</summary>
    public LatencyHistogram Flushes { get; } = new(time);

    /// <summary>Requests that have begun and not ended. The histograms do not show a request that hangs.</summary>
    public int PendingCount => Volatile.Read(ref _pending[0]) + Volatile.Read(ref _pending[1]);

    /// <summary>Begins a request that belongs in one of this device's histograms.</summary>
    public (LatencyTimer Timer, int Epoch) Begin(LatencyHistogram histogram)
    {
        int epoch = _epoch;
        _ = Interlocked.Increment(ref _pending[epoch]);
        return (histogram.Start(), epoch);
    }

    /// <summary>Ends a request.</summary>
    public void End((LatencyTimer Timer, int Epoch) request)
    {
        _ = request.Timer.Stop();
        _ = Interlocked.Decrement(ref _pending[request.Epoch]);
    }

    /// <summary>Starts a new epoch, for one caller at a time.</summary>
    /// <returns>False, without effect, while a request from before the current epoch is pending.</returns>
    public bool TryAdvanceEpoch()
    {
        if (Volatile.Read(ref _pending[_epoch ^ 1]) > 0)
            return false;
        _epoch ^= 1;
        return true;
    }
}
