using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Testing.Time;

/// <summary>The real clock with shorter or longer timers, for components that run on real threads and connections.
/// </summary>
/// <remarks>Periods and timestamps are not scaled. To test a timeout itself, use a fake clock.</remarks>
/// <param name="scale">Returns the real delay for a finite delay.</param>
public sealed class ScaledTime(Func<TimeSpan, TimeSpan> scale) : TimeProvider
{
    /// <summary>Multiplies every delay by a factor.</summary>
    public ScaledTime(double factor = 1)
        : this(delay => delay * factor)
    {
    }

    /// <summary>The clock that supplies the date.</summary>
    public TimeProvider Calendar { get; init; } = System;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => Calendar.GetUtcNow();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new ScaledTimer(base.CreateTimer(callback, state, Scale(dueTime), period), this);

    private TimeSpan Scale(TimeSpan delay) => delay == Timeout.InfiniteTimeSpan ? delay : scale(delay);

    private sealed class ScaledTimer(ITimer timer, ScaledTime time) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(time.Scale(dueTime), period);

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
