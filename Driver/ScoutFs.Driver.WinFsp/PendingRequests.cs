using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp;

/// <summary>Tracks the blocked requests of each file.</summary>
/// <remarks>While a request on a file is pending, WinFsp blocks opens of that file. If a rename then arrives anywhere,
/// it blocks all opens. So slow requests are tracked here, and opens of their files fail instead.
/// Thread-safe.</remarks>
internal sealed class PendingRequests(TimeProvider time)
{
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, (int Count, long Since)> _files = [];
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
                : (1, time.GetTimestamp());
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
                _files[ino] = waiting with { Count = waiting.Count - 1 };
            if (--_count == 0)
                _ = _none?.TrySetResult();
        }
    }

    /// <summary>Whether a file has had pending requests for longer than the timeout.</summary>
    public bool HasWaited(ulong ino, TimeSpan timeout)
    {
        if (_count == 0)
            return false;
        lock (_mutex)
            return _files.TryGetValue(ino, out var waiting) && time.GetElapsedTime(waiting.Since) > timeout;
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
}
