using System;
using System.Threading;

namespace ScoutFs.Service.Tests;

/// <summary>A clock whose timers ring a hundred times too early.</summary>
internal sealed class HastyTime : TimeProvider
{
    /// <summary>Timers of this length keep real time.</summary>
    public TimeSpan Spared { get; init; }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, Hasten(dueTime), period);

    // A hundredth of the infinite timeout would be zero.
    private TimeSpan Hasten(TimeSpan time) => time == Timeout.InfiniteTimeSpan || time == Spared ? time : time / 100;
}
