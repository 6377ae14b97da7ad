using System;
using System.Threading;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>The real clock with timers that never fire, for tests that must not depend on polling.</summary>
internal sealed class NoTimers : TimeProvider
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
}
