using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>An asynchronous FIFO reader-writer lock.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class PageLock
{
    // Sharers only pass through it, so an exclusive waiter keeps new ones out.
    private readonly AsyncMutex _entrance = new();

    private readonly Lock _mutex = new();
    private int _sharerCount;
    private TaskCompletionSource? _drained;

    /// <summary>Waits for the lock in exclusive mode. The caller releases it with <see cref="Leave"/>.</summary>
    /// <returns>None, or Cancelled if the lock was not acquired.</returns>
    public async ValueTask<FsError> EnterAsync(CancellationToken cancellationToken)
    {
        if (await _entrance.EnterAsync(cancellationToken) != FsError.None)
            return FsError.Cancelled;
        Task drained;
        lock (_mutex)
        {
            if (_sharerCount == 0)
                return FsError.None;
            drained = (_drained ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        var error = await drained.OrCancelledAsync(cancellationToken);
        if (error != FsError.None)
            _entrance.Leave();
        return error;
    }

    /// <summary>Releases the exclusive lock.</summary>
    public void Leave() => _entrance.Leave();

    /// <summary>Waits for the lock in shared mode. The caller releases it with <see cref="LeaveShared"/>.</summary>
    /// <returns>None, or Cancelled if the lock was not acquired.</returns>
    public async ValueTask<FsError> EnterSharedAsync(CancellationToken cancellationToken)
    {
        if (await _entrance.EnterAsync(cancellationToken) != FsError.None)
            return FsError.Cancelled;
        lock (_mutex)
            _sharerCount++;
        _entrance.Leave();
        return FsError.None;
    }

    /// <summary>Releases a shared lock.</summary>
    public void LeaveShared()
    {
        lock (_mutex)
        {
            if (--_sharerCount > 0)
                return;
            _drained?.SetResult();
            _drained = null;
        }
    }
}
