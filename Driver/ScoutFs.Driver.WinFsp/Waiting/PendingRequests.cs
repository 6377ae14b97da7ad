using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>Tracks the blocked requests of each file.</summary>
/// <remarks>While a request on a file is pending, WinFsp blocks opens of that file. If a rename then arrives anywhere,
/// it blocks all opens. So slow requests are tracked here, and <see cref="OpenGate"/> holds back opens of their
/// files. Thread-safe.</remarks>
internal sealed class PendingRequests(TimeProvider time)
{
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, Waiting> _files = [];
    private TaskCompletionSource? _none;
    private bool _isClosed;

    // Read without the lock, because it is usually zero.
    private volatile int _count;

    /// <summary>Registers a request; false after <c>CloseAsync</c>.</summary>
    public bool TryBegin(ulong ino)
    {
        lock (_mutex)
        {
            if (_isClosed)
                return false;
            _files[ino] = _files.TryGetValue(ino, out var waiting)
                ? waiting with { Count = waiting.Count + 1 }
                : new Waiting(1, time.GetTimestamp(), null);
            _count++;
            return true;
        }
    }

    /// <summary>Unregisters a completed request.</summary>
    public void End(ulong ino)
    {
        lock (_mutex)
        {
            var waiting = _files[ino];
            if (waiting.Count == 1)
                _ = _files.Remove(ino);
            else
                _files[ino] = new Waiting(waiting.Count - 1, time.GetTimestamp(), null);
            waiting.NextEnd?.SetResult();
            if (--_count == 0)
                _ = _none?.TrySetResult();
        }
    }

    /// <summary>Whether a file has pending requests, and none has completed for longer than the timeout.</summary>
    public bool IsStalled(ulong ino, TimeSpan timeout)
    {
        if (_count == 0)
            return false;
        lock (_mutex)
            return _files.TryGetValue(ino, out var waiting) && time.GetElapsedTime(waiting.LastProgress) > timeout;
    }

    /// <summary>Waits until a request of the file completes. Returns normally on timeout and on cancellation.</summary>
    public async Task WaitForProgressAsync(ulong ino, TimeSpan timeout, CancellationToken cancellationToken)
    {
        TaskCompletionSource end;
        lock (_mutex)
        {
            bool isPending = _files.TryGetValue(ino, out var waiting);
            end = waiting.NextEnd ?? new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (isPending)
                _files[ino] = waiting with { NextEnd = end };
        }

        await end.Task.WaitAsync(timeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Rejects new requests, and completes when the pending ones have completed.</summary>
    public Task CloseAsync()
    {
        lock (_mutex)
        {
            _isClosed = true;
            if (_count == 0)
                return Task.CompletedTask;
            _none ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _none.Task;
        }
    }

    private readonly record struct Waiting(int Count, long LastProgress, TaskCompletionSource? NextEnd);
}
