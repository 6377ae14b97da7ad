using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Sharing;

/// <summary>A slice of a <see cref="SharedPass"/> that this process works on. Its assignment is renewed until it is
/// disposed.</summary>
internal sealed class PassSlice : IAsyncDisposable
{
    private static readonly TimeSpan RenewInterval = TimeSpan.FromSeconds(10);

    private readonly SharedPass _pass;
    private readonly int _number;
    private readonly CancellationTokenSource _end = new();
    private readonly Task _renewing;
    private volatile string _state;
    private bool _isDone;

    /// <summary>Made by <see cref="SharedPass.TryTakeAsync"/>.</summary>
    public PassSlice(SharedPass pass, int number, string state, TimeProvider time)
    {
        (_pass, _number, _state) = (pass, number, state);
        _renewing = RenewAsync(time);
    }

    /// <summary>Its first key.</summary>
    public ulong Low => _pass.Plan.LowOf(_number);

    /// <summary>Its last key.</summary>
    public ulong High => _pass.Plan.Ends[_number];

    /// <summary>The checkpoint from which the next worker would continue; empty: from the start.</summary>
    public string State
    {
        get => _state;
        set => _state = value;
    }

    /// <summary>Records the result. The work must be durable.</summary>
    public async Task CompleteAsync(string result, CancellationToken cancellationToken)
    {
        await _pass.WriteAsync(_number, result, isHeld: false, isDone: true, cancellationToken);
        _isDone = true;
    }

    /// <summary>Leaves an unfinished slice to the next worker.</summary>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
        using var timeout = new CancellationTokenSource(RenewInterval);
        if (!_isDone)
            await TrySaveAsync(isHeld: false, timeout.Token);
    }

    private async Task RenewAsync(TimeProvider time)
    {
        while (true)
        {
            await Task.Delay(RenewInterval, time, _end.Token).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            await TrySaveAsync(isHeld: true, _end.Token);
        }
    }

    // After a failure the assignment expires, and another worker repeats the work since the last checkpoint.
    private Task<Exception?> TrySaveAsync(bool isHeld, CancellationToken cancellationToken) => Attempt.CatchAsync(
        () => _pass.WriteAsync(_number, _state, isHeld, isDone: false, cancellationToken),
        exception => exception is StoreException or OperationCanceledException);
}
