using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Primitives;

/// <summary>Lets one caller at a time go on, in the order in which they came.</summary>
/// <remarks>Who waits goes on in his own context. A semaphore would take a thread of the pool where the wait can be
/// cancelled, and a simulated world would not happen the same way twice. Any thread.</remarks>
public sealed class AsyncMutex
{
    // Guarded by _latch.
    private readonly Lock _latch = new();
    private readonly Queue<TaskCompletionSource<FsError>> _waiting = new();
    private bool _isTaken;

    /// <summary>Takes a turn if nobody has one.</summary>
    public bool TryEnter()
    {
        lock (_latch)
        {
            bool wasFree = !_isTaken;
            _isTaken = true;
            return wasFree;
        }
    }

    /// <summary>Waits for a turn, which whoever gets it ends with <see cref="Leave"/>.</summary>
    /// <returns>None; Cancelled when the wait was given up, and there is no turn to end.</returns>
    public async ValueTask<FsError> EnterAsync(CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return FsError.Cancelled;
        TaskCompletionSource<FsError> turn;
        lock (_latch)
        {
            if (!_isTaken)
            {
                _isTaken = true;
                return FsError.None;
            }

            _waiting.Enqueue(turn = new(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        await using var registration = cancellationToken.UnsafeRegister(
            static turn => ((TaskCompletionSource<FsError>)turn!).TrySetResult(FsError.Cancelled), turn);
        return await turn.Task;
    }

    /// <summary>Ends a turn.</summary>
    public void Leave()
    {
        lock (_latch)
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
