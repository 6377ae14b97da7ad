using System;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Context;

/// <summary>The kinds of device requests that can fail independently.</summary>
public enum RequestKind
{
    /// <summary>A read. Its failure is not tracked, because one bad sector says nothing about the host.</summary>
    Read,

    /// <summary>A write.</summary>
    Write,

    /// <summary>A flush.</summary>
    Flush,

    /// <summary>A discard, which is not tracked.</summary>
    Discard,
}

/// <summary>Measures a node's requests to one device, and detects that they hang or keep failing.</summary>
/// <remarks>Thread-safe, but only one monitor may sample it.</remarks>
/// <param name="role">"meta" or "data".</param>
/// <param name="time">The node's clock.</param>
public sealed class DeviceHealth(string role, TimeProvider time)
{
    // A failed request that is not retried within this many samples no longer counts. Commits retry every 2 s.
    private const int FailureSamples = 5;

    // Requests in flight, by the generation in which they began. A new generation starts only when the other is empty.
    private readonly int[] _inFlight = new int[2];
    private volatile int _generation;

    // By RequestKind: the remaining samples for which its last failure counts.
    private readonly int[] _failing = new int[3];
    private volatile FsError _error;

    /// <summary>"meta" or "data".</summary>
    public string Role => role;

    /// <summary>Latencies of reads.</summary>
    public LatencyHistogram Reads { get; } = new(time);

    /// <summary>Latencies of writes.</summary>
    public LatencyHistogram Writes { get; } = new(time);

    /// <summary>Latencies of cache flushes.</summary>
    public LatencyHistogram Flushes { get; } = new(time);

    /// <summary>Requests that have begun and not ended. The histograms do not show a request that hangs.</summary>
    public int PendingCount => Volatile.Read(ref _inFlight[0]) + Volatile.Read(ref _inFlight[1]);

    /// <summary>For how many consecutive samples the oldest requests have hung; 0 if none did at the last one.
    /// </summary>
    public int HungSamples { get; private set; }

    /// <summary>The node's clock.</summary>
    internal TimeProvider Time => time;

    /// <summary>Whether the last write or the last flush has failed recently.</summary>
    internal bool IsFailing => IsFailingAt(RequestKind.Write) || IsFailingAt(RequestKind.Flush);

    /// <summary>Counts a read, write or flush as in flight.</summary>
    /// <returns>The value for <see cref="End"/>.</returns>
    public (RequestKind Kind, int Generation, LatencyTimer Timer) Begin(RequestKind kind)
    {
        int generation = _generation;
        _ = Interlocked.Increment(ref _inFlight[generation]);
        var latencies = kind == RequestKind.Read ? Reads : kind == RequestKind.Write ? Writes : Flushes;
        return (kind, generation, latencies.Start());
    }

    /// <summary>Records the result of a request.</summary>
    public void End((RequestKind Kind, int Generation, LatencyTimer Timer) request, FsError error)
    {
        var (kind, generation, timer) = request;
        _ = timer.Stop();
        _ = Interlocked.Decrement(ref _inFlight[generation]);
        if (error == FsError.None)
        {
            if (IsFailingAt(kind))
                Volatile.Write(ref _failing[(int)kind], 0);
        }
        else if (kind != RequestKind.Read && IsDeviceError(error))
        {
            _error = error;
            Volatile.Write(ref _failing[(int)kind], FailureSamples);
        }
    }

    /// <summary>Checks the device. Call it at a fixed interval. A request that outlasts one hangs.</summary>
    /// <param name="name">Name of the device, for the result.</param>
    /// <returns>A clause that states the fault; empty if there is none.</returns>
    public string Sample(string name)
    {
        int other = 1 - _generation;
        HungSamples = Volatile.Read(ref _inFlight[other]) > 0 ? HungSamples + 1 : 0;
        if (HungSamples > 0)
            return $"{name} does not respond";
        _generation = other;
        if (!IsFailing)
            return "";
        for (int kind = 0; kind < _failing.Length; kind++)
        {
            if (Volatile.Read(ref _failing[kind]) is > 0 and var left)
                _ = Interlocked.CompareExchange(ref _failing[kind], left - 1, left);
        }

        return $"writes to {name} fail ({FsErrorTable.TextOf(_error)})";
    }

    // The errors that can be the fault of one host's paths. A full thin pool, for example, cannot.
    private static bool IsDeviceError(FsError error) => error
        is FsError.Io or FsError.ReadOnly or FsError.AccessDenied or FsError.NotPermitted or FsError.DeviceNotFound;

    private bool IsFailingAt(RequestKind kind) => Volatile.Read(ref _failing[(int)kind]) > 0;
}
