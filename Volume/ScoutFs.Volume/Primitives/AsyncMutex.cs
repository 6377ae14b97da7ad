using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Primitives;

/// <summary>An asynchronous FIFO mutex.</summary>
/// <remarks>Waiters resume on their own synchronization context. <c>SemaphoreSlim</c> uses a thread pool thread for
/// cancelable waits, which would make simulations nondeterministic. Thread-safe.</remarks>
public sealed class AsyncMutex
{
    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Queue<TaskCompletionSource<FsError>> _waiting = new();
    private bool _isTaken;

    /// <summary>Acquires the mutex if it is free.</summary>
    public bool TryEnter()
    {
        lock (_mutex)
        {
            bool wasFree = !_isTaken;
            _isTaken = true;
            return wasFree;
        }
    }

    /// <summary>Waits for the mutex. The caller releases it with <see cref="Leave"/>.</summary>
    /// <returns>None, or Cancelled if the wait was canceled and the mutex was not acquired.</returns>
    public async ValueTask<FsError> EnterAsync(CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return FsError.Cancelled;
        TaskCompletionSource<FsError> waiter;
        lock (_mutex)
        {
            if (!_isTaken)
            {
                _isTaken = true;
                return FsError.None;
            }

            _waiting.Enqueue(waiter = new(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        await using var registration = cancellationToken.UnsafeRegister(
            static waiter => ((TaskCompletionSource<FsError>)waiter!).TrySetResult(FsError.Cancelled), waiter);
        return await waiter.Task;
    }

    /// <summary>Releases the mutex.</summary>
    public void Leave()
    {
        lock (_mutex)
        {
            Invariant.Require(_isTaken);
            while (_waiting.TryDequeue(out var next))
            {
                if (next.TrySetResult(FsError.None))
                    return;
            }

            _isTaken = false;
        }
    }
}
