using System;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Storage;

/// <summary>The kinds of device requests that can fail independently.</summary>
internal enum RequestKind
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

/// <summary>Tracks whether a node's requests to one device hang or keep failing.</summary>
/// <remarks>A request costs two interlocked operations and reads no clock. <see cref="Begin"/> and <see cref="End"/>
/// are thread-safe; only one thread may call <see cref="Sample"/>.</remarks>
/// <param name="name">Name of the device, for messages.</param>
/// <param name="time">The node's clock.</param>
internal sealed class DeviceHealth(string name, TimeProvider time)
{
    // A failed request that is not retried within this many samples no longer counts. Commits retry every 2 s.
    private const int FailureSamples = 5;

    // Requests in flight, by the generation in which they began. A new generation starts only when the other is empty.
    private readonly int[] _inFlight = new int[2];
    private volatile int _generation;

    // By RequestKind: the remaining samples for which its last failure counts.
    private readonly int[] _failing = new int[3];
    private volatile FsError _error;

    /// <summary>The node's clock.</summary>
    public TimeProvider Time => time;

    /// <summary>Whether the last write or the last flush has failed recently.</summary>
    public bool IsFailing => IsFailingAt(RequestKind.Write) || IsFailingAt(RequestKind.Flush);

    /// <summary>Counts a request as in flight.</summary>
    /// <returns>The value for <see cref="End"/>.</returns>
    public int Begin()
    {
        int generation = _generation;
        _ = Interlocked.Increment(ref _inFlight[generation]);
        return generation;
    }

    /// <summary>Records the result of a request.</summary>
    public void End(int generation, RequestKind kind, FsError error)
    {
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

    /// <summary>Checks the device. Call it at a fixed interval.</summary>
    /// <returns>A clause that states the fault; empty if there is none.</returns>
    public string Sample()
    {
        int other = 1 - _generation;
        if (Volatile.Read(ref _inFlight[other]) > 0)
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
