using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Service.Archive;

/// <summary>Calls of administrators at work on a mounted volume. They end before the volume is left: nobody could write
/// to it afterwards. Any thread.</summary>
internal sealed class InFlightAdminCalls : IDisposable
{
    private readonly Lock _latch = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _countAtWork;
    private bool _isClosed;

    /// <summary>No call is at work.</summary>
    public InFlightAdminCalls() => Ending = _ending.Token;

    /// <summary>Cancelled when calls have to end.</summary>
    public CancellationToken Ending { get; }

    /// <summary>Begins a call; false when the volume is being left.</summary>
    public bool TryBegin()
    {
        lock (_latch)
        {
            if (!_isClosed)
                _countAtWork++;
            return !_isClosed;
        }
    }

    /// <summary>Ends a call that has begun.</summary>
    public void End()
    {
        lock (_latch)
        {
            if (--_countAtWork == 0 && _isClosed)
                _ended.SetResult();
        }
    }

    /// <summary>Lets no call begin any more, and ends those at work.</summary>
    public async Task CloseAsync()
    {
        lock (_latch)
        {
            if (!_isClosed && _countAtWork == 0)
                _ended.SetResult();
            _isClosed = true;
        }

        await _ending.CancelAsync();
        await _ended.Task;
    }

    /// <inheritdoc/>
    public void Dispose() => _ending.Dispose();
}
