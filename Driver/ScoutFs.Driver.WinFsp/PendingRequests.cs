using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp;

/// <summary>Requests on files that are not answered yet.</summary>
/// <remarks>Until a request on a file is answered, the system keeps whoever opens the file waiting, and with a rename
/// anywhere everybody who opens anything. So one that takes long is known here, and its file cannot be opened
/// meanwhile. Any thread.</remarks>
internal sealed class PendingRequests(TimeProvider time)
{
    private readonly Lock _latch = new();
    private readonly Dictionary<ulong, (int Count, long Since)> _files = [];
    private TaskCompletionSource? _none;
    private bool _isClosed;

    // Read without the latch: most of the time there is none.
    private volatile int _count;

    /// <summary>One more; false when no more may come.</summary>
    public bool TryBegin(ulong ino)
    {
        lock (_latch)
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

    /// <summary>One was answered.</summary>
    public void End(ulong ino)
    {
        lock (_latch)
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

    /// <summary>Whether a file has had one for longer than that.</summary>
    public bool HasWaited(ulong ino, TimeSpan timeout)
    {
        if (_count == 0)
            return false;
        lock (_latch)
            return _files.TryGetValue(ino, out var waiting) && time.GetElapsedTime(waiting.Since) > timeout;
    }

    /// <summary>Lets no more come, and completes when all are answered.</summary>
    public Task CloseAsync()
    {
        lock (_latch)
        {
            _isClosed = true;
            if (_count == 0)
                return Task.CompletedTask;
            _none ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _none.Task;
        }
    }
}
