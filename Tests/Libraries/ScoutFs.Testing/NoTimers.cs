using System;
using System.Threading;

namespace ScoutFs.Testing;

/// <summary>The real clock with timers that never fire, so that a test depends on no poll or timeout.</summary>
public sealed class NoTimers : TimeProvider
{
    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
}
