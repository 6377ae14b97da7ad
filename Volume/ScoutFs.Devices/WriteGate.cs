using System;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>Holds back a mount's writes to one disk while a new path is registered, and retries the writes that the
/// disk refused because they took a path that was not registered yet.</summary>
/// <remarks>SCSI cannot register a path on the condition that the key is still registered on another. A fenced host
/// that registers a path can therefore write until it notices. With no write in flight during that time, none lands.
/// Thread-safe. A write allocates nothing unless it has to wait.</remarks>
public sealed class WriteGate
{
    // Each attempt may wait several seconds for other writes, which take up to two minutes to fail on a dead path.
    private const int MaxAttempts = 30;

    // Guarded by _monitor, on which TryPause and blocking writers wait.
    private readonly object _monitor = new();
    private TaskCompletionSource? _pause;
    private Task _repairing = Task.CompletedTask;
    private int _inFlight;
    private bool _isSealed;

    private volatile Action? _repair;

    /// <summary>Registers the paths that need it, after a reservation conflict. Null: conflicts are final.</summary>
    internal Action? Repair
    {
        get => _repair;
        set => _repair = value;
    }

    /// <summary>Runs a write, flush or discard.</summary>
    /// <param name="state">Passed to <paramref name="write"/>.</param>
    /// <param name="write">Returns <see cref="FsError.Isolated"/> for a reservation conflict; may run repeatedly.
    /// </param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<FsError> RunAsync<TState>(TState state, Func<TState, ValueTask<FsError>> write)
    {
        for (int attempt = 1; ; attempt++)
        {
            while (!TryEnter(out var pause))
            {
                if (pause is null)
                    return FsError.Isolated;
                await pause.Task;
            }

            FsError error;
            try
            {
                error = await write(state);
            }
            finally
            {
                Exit();
            }

            if (error != FsError.Isolated || attempt == MaxAttempts || _repair is not { } repair)
                return error;
            await RepairOnceAsync(repair);
        }
    }

    /// <summary>The same on the calling thread.</summary>
    public FsError Run<TState>(TState state, Func<TState, FsError> write)
    {
        for (int attempt = 1; ; attempt++)
        {
            lock (_monitor)
            {
                while (!TryEnter(out var pause))
                {
                    if (pause is null)
                        return FsError.Isolated;
                    _ = Monitor.Wait(_monitor);
                }
            }

            FsError error;
            try
            {
                error = write(state);
            }
            finally
            {
                Exit();
            }

            if (error != FsError.Isolated || attempt == MaxAttempts || _repair is not { } repair)
                return error;
            repair();
        }
    }

    /// <summary>Holds back new writes until <see cref="Resume"/>, and waits for those in flight. One caller at a time.
    /// </summary>
    /// <returns>False when some are still in flight after the timeout; nothing is held back then.</returns>
    internal bool TryPause(TimeSpan timeout)
    {
        lock (_monitor)
        {
            _pause = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (_inFlight > 0)
                _ = Monitor.Wait(_monitor, timeout);
            if (_inFlight == 0)
                return true;
            Resume();
            return false;
        }
    }

    /// <summary>Lets writes continue.</summary>
    internal void Resume()
    {
        lock (_monitor)
        {
            _pause?.SetResult();
            _pause = null;
            Monitor.PulseAll(_monitor);
        }
    }

    /// <summary>Fails all writes from now on, including those that are held back.</summary>
    internal void Seal()
    {
        lock (_monitor)
            _isSealed = true;
    }

    private bool TryEnter(out TaskCompletionSource? pause)
    {
        lock (_monitor)
        {
            pause = _isSealed ? null : _pause;
            if (_isSealed || pause is not null)
                return false;
            _inFlight++;
            return true;
        }
    }

    private void Exit()
    {
        lock (_monitor)
        {
            if (--_inFlight == 0 && _pause is not null)
                Monitor.PulseAll(_monitor);
        }
    }

    // Writes fail in bursts. One repair serves them all and blocks only one pool thread.
    private Task RepairOnceAsync(Action repair)
    {
        lock (_monitor)
            return _repairing.IsCompleted ? _repairing = Task.Run(repair) : _repairing;
    }
}
