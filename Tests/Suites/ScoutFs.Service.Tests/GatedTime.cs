using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Service.Tests;

/// <summary>Timers fire when the test opens the gate.</summary>
internal sealed class GatedTime : TimeProvider
{
    public TaskCompletionSource Waiting { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource Open { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        _ = Waiting.TrySetResult();
        var timer = base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        _ = Open.Task.ContinueWith(_ => timer.Change(TimeSpan.Zero, period), TaskScheduler.Default);
        return timer;
    }
}
