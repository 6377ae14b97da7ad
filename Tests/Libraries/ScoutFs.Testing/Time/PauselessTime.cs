using System;
using System.Threading;

namespace ScoutFs.Testing.Time;

/// <summary>A clock on which pauses of up to two seconds end immediately, and longer timeouts never.</summary>
/// <param name="calendar">Supplies the date and the timestamps.</param>
public sealed class PauselessTime(TimeProvider calendar) : TimeProvider
{
    /// <inheritdoc/>
    public override long TimestampFrequency => calendar.TimestampFrequency;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => calendar.GetUtcNow();

    /// <inheritdoc/>
    public override long GetTimestamp() => calendar.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(
            callback, state, dueTime.TotalSeconds is >= 0 and <= 2 ? default : Timeout.InfiniteTimeSpan, period);
}
