using System;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>A request that a front end has completed.</summary>
/// <param name="CallerId">The caller's thread ID on Linux, its PID on Windows; 0 if the OS does not report it.</param>
/// <param name="Operation">The kind of request.</param>
/// <param name="Bytes">Bytes of file data read or written.</param>
/// <param name="DurationNs">How long it took, in nanoseconds.</param>
public readonly record struct CompletedRequest(int CallerId, FileOperation Operation, long Bytes, long DurationNs);

/// <summary>The latencies of a front end's requests. Thread-safe; recording does not allocate.</summary>
/// <param name="time">Clock.</param>
/// <param name="findProcess">See <see cref="FindProcess"/>.</param>
public sealed class RequestStatistics(TimeProvider time, Func<int, (int Process, string Program)?> findProcess)
{
    private readonly LatencyHistogram[] _latencies =
        Array.ConvertAll(Enum.GetValues<FileOperation>(), _ => new LatencyHistogram(time));

    /// <summary>Raised on the completing thread before the reply is sent, so the caller usually still exists. A
    /// subscriber must not throw.</summary>
    public event Action<CompletedRequest>? Completed;

    /// <summary>Whether a front end has to call <see cref="Report"/>.</summary>
    public bool IsWatched => Completed is not null;

    /// <summary>The latencies of one kind of request.</summary>
    public LatencyHistogram this[FileOperation operation] => _latencies[(int)operation];

    /// <summary>Raises <see cref="Completed"/>.</summary>
    public void Report(in CompletedRequest request) => Completed?.Invoke(request);

    /// <summary>Returns the PID and process name of a caller, or null if it has exited or is not visible.</summary>
    public (int Process, string Program)? FindProcess(int callerId) => callerId == 0 ? null : findProcess(callerId);
}
