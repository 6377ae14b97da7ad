using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Service.Lifecycle;

/// <summary>Tracks in-flight admin calls on a mounted volume. They are drained before the unmount, after which nothing
/// may write to the volume. Thread-safe.</summary>
internal sealed class InFlightAdminCalls : IDisposable
{
    private readonly Lock _mutex = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _inFlightCount;
    private bool _isClosed;

    /// <summary>Creates a tracker with no calls in flight.</summary>
    public InFlightAdminCalls() => Ending = _ending.Token;

    /// <summary>Canceled when in-flight calls must stop.</summary>
    public CancellationToken Ending { get; }

    /// <summary>Registers a call; returns false if the volume is being unmounted.</summary>
    public bool TryBegin()
    {
        lock (_mutex)
        {
            if (!_isClosed)
                _inFlightCount++;
            return !_isClosed;
        }
    }

    /// <summary>Unregisters a call.</summary>
    public void End()
    {
        lock (_mutex)
        {
            if (--_inFlightCount == 0 && _isClosed)
                _ended.SetResult();
        }
    }

    /// <summary>Rejects new calls, cancels those in flight and waits for them.</summary>
    public async Task CloseAsync()
    {
        lock (_mutex)
        {
            if (!_isClosed && _inFlightCount == 0)
                _ended.SetResult();
            _isClosed = true;
        }

        await _ending.CancelAsync();
        await _ended.Task;
    }

    /// <inheritdoc/>
    public void Dispose() => _ending.Dispose();
}
