using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>A clock that goes on when a test says so, on the test's thread.</summary>
internal sealed class ManualTime : TimeProvider
{
    private readonly Lock _mutex = new();
    private readonly List<Timer> _timers = [];
    private long _now;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp()
    {
        lock (_mutex)
            return _now;
    }

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddTicks(GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        _ = timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Goes on, and runs what is due by then.</summary>
    public void Advance(TimeSpan time)
    {
        List<Timer> due;
        lock (_mutex)
        {
            _now += time.Ticks;
            due = _timers.FindAll(timer => timer.Due <= _now);
            foreach (var timer in due)
                timer.Due = timer.Period > 0 ? _now + timer.Period : long.MaxValue;
        }

        foreach (var timer in due)
            timer.Run();
    }

    private static long TicksOf(TimeSpan time) => time == Timeout.InfiniteTimeSpan ? -1 : time.Ticks;

    private sealed class Timer(ManualTime owner, TimerCallback callback, object? state) : ITimer
    {
        public long Due { get; set; }

        public long Period { get; private set; }

        public void Run() => callback(state);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (owner._mutex)
            {
                _ = owner._timers.Remove(this);
                long due = TicksOf(dueTime);
                Due = due < 0 ? long.MaxValue : owner._now + due;
                Period = TicksOf(period);
                owner._timers.Add(this);
            }

            return true;
        }

        public void Dispose()
        {
            lock (owner._mutex)
                _ = owner._timers.Remove(this);
        }

        public System.Threading.Tasks.ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
