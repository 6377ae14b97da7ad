using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Moving;

/// <summary>Lets a recall that got ENOSPC wake the releaser, and the releaser wake that recall. Thread-safe.</summary>
internal sealed class SpaceRequests
{
    private const int MaxRecalled = 100_000;

    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly Queue<ulong> _recalled = new();
    private TaskCompletionSource _requested = NewSignal();
    private TaskCompletionSource _freed = NewSignal();

    /// <summary>Remembers a recalled file. It returns to the release index only after its quiet time, which is too late
    /// when recalls fill the volume.</summary>
    public void AddRecalled(ulong ino)
    {
        lock (_mutex)
        {
            if (_recalled.Count == MaxRecalled)
                _ = _recalled.Dequeue();
            _recalled.Enqueue(ino);
        }
    }

    /// <summary>Wakes the releaser, and waits until it has freed space or the timeout expires.</summary>
    public Task RequestAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            _ = _requested.TrySetResult();
            return WaitAsync(_freed.Task, timeout, time, cancellationToken);
        }
    }

    /// <summary>Waits until there is a request or the timeout expires.</summary>
    public Task WaitForRequestAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        lock (_mutex)
            return WaitAsync(_requested.Task, timeout, time, cancellationToken);
    }

    /// <summary>Accepts the pending requests.</summary>
    /// <returns>The files that were recalled since the previous request; null if there is no request.</returns>
    public IReadOnlySet<ulong>? TakeRequest()
    {
        lock (_mutex)
        {
            if (!_requested.Task.IsCompleted)
                return null;
            _requested = NewSignal();
            HashSet<ulong> recalled = [.. _recalled];
            _recalled.Clear();
            return recalled;
        }
    }

    /// <summary>Wakes the recalls that wait for space.</summary>
    public void NotifyFreed()
    {
        lock (_mutex)
        {
            _freed.SetResult();
            _freed = NewSignal();
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static async Task WaitAsync(
        Task signal, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        await signal.WaitAsync(timeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }
}
