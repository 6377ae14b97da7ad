using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Testing.Simulation;

/// <summary>The clock and the timers of a simulated world: <see cref="SimScheduler"/> moves them.</summary>
/// <remarks>Time stands still between timers: what happens in between has the same time stamp.</remarks>
/// <param name="scheduler">Whose time it is.</param>
/// <param name="perMille">How fast it goes beside the world's own, for all but the date: 1000 is as fast.</param>
public sealed class SimTime(SimScheduler scheduler, int perMille = 1000) : TimeProvider
{
    /// <summary>When every simulation begins; far enough from 0 that a mistake in units shows.</summary>
    public static readonly DateTimeOffset Start = new(2031, 5, 6, 7, 8, 9, TimeSpan.Zero);

    /// <summary>No timer fires before this time of the world: the program stands still.</summary>
    public long PausedUntilTicks { get; set; }

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => Start.AddTicks(scheduler.NowTicks);

    /// <inheritdoc/>
    public override long GetTimestamp() => scheduler.NowTicks * perMille / 1000;

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        _ = timer.Change(dueTime, period);
        return timer;
    }

    private SimAlarm Schedule(TimeSpan delay, Action action) =>
        scheduler.Schedule(((delay.Ticks * 1000) + perMille - 1) / perMille, action);

    private SimAlarm? Defer(Action action) =>
        PausedUntilTicks - scheduler.NowTicks is > 0 and var left ? scheduler.Schedule(left, action) : null;

    private sealed class Timer(SimTime time, TimerCallback callback, object? state) : ITimer
    {
        private SimAlarm? _alarm;
        private TimeSpan _period;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (_isDisposed)
                return false;
            _alarm?.SwitchOff();
            _period = period;
            _alarm = dueTime == Timeout.InfiniteTimeSpan ? null : time.Schedule(dueTime, Fire);
            return true;
        }

        public void Dispose()
        {
            _isDisposed = true;
            _alarm?.SwitchOff();
            _alarm = null;
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Fire()
        {
            if ((_alarm = time.Defer(Fire)) is not null)
                return;
            bool isPeriodic = _period != Timeout.InfiniteTimeSpan && _period > TimeSpan.Zero;
            _alarm = isPeriodic ? time.Schedule(_period, Fire) : null;
            callback(state);
        }
    }
}
