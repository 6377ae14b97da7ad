using System;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;

namespace ScoutFs.Testing.Time;

/// <summary>A fake clock that lets a test wait until the code under test has created a timer, and then advance.
/// </summary>
/// <remarks>Each timer that is created with a finite delay is reported once, in order, even if it has been disposed
/// since. <see cref="ITimer.Change"/> is not reported. Only one caller may wait at a time.</remarks>
public sealed class SteppedTime : FakeTimeProvider
{
    private readonly Channel<TimeSpan> _delays = Channel.CreateUnbounded<TimeSpan>();

    /// <summary>The clock that supplies the date and the timestamps; null: this one. While it stands still, advancing
    /// ends delays, but no heartbeat or claim grows old.</summary>
    public TimeProvider? Calendar { get; init; }

    /// <inheritdoc/>
    public override long TimestampFrequency => Calendar?.TimestampFrequency ?? base.TimestampFrequency;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => Calendar?.GetUtcNow() ?? base.GetUtcNow();

    /// <inheritdoc/>
    public override long GetTimestamp() => Calendar?.GetTimestamp() ?? base.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (dueTime != Timeout.InfiniteTimeSpan)
            _ = _delays.Writer.TryWrite(dueTime);
        return timer;
    }

    /// <summary>Waits for the next timer, and returns its delay.</summary>
    public Task<TimeSpan> WaitForTimerAsync(CancellationToken cancellationToken) =>
        _delays.Reader.ReadAsync(cancellationToken).AsTask();

    /// <summary>Waits for the next timer with this delay, and advances by the delay.</summary>
    public async Task ExpireAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        while (await WaitForTimerAsync(cancellationToken) != delay)
        {
            // Other timers are skipped.
        }

        Advance(delay);
    }

    /// <summary>Stops reporting the timers that were created so far. They still fire.</summary>
    public void SkipTimers()
    {
        while (_delays.Reader.TryRead(out _))
        {
            // The delay is discarded.
        }
    }

    /// <summary>Polls for a state that loops reach which never end, and advances ten seconds after each miss.</summary>
    /// <remarks>Set <see cref="Calendar"/>, so that the result does not depend on the number of polls.</remarks>
    public async Task StepUntilAsync(Func<Task<bool>> isReached, CancellationToken cancellationToken)
    {
        while (!await isReached())
        {
            Advance(TimeSpan.FromSeconds(10));
            await Task.Delay(10, cancellationToken);
        }
    }

    /// <inheritdoc cref="StepUntilAsync(Func{Task{bool}}, CancellationToken)"/>
    public Task StepUntilAsync(Func<bool> isReached, CancellationToken cancellationToken) =>
        StepUntilAsync(() => Task.FromResult(isReached()), cancellationToken);

    /// <summary>Advances by the delay of each timer until a task ends. Timeouts expire too.</summary>
    /// <param name="work">The task.</param>
    /// <param name="meanwhile">Runs before each advance, and receives the delay.</param>
    public async Task RunAsync(Task work, Func<TimeSpan, Task>? meanwhile = null)
    {
        while (await Task.WhenAny(work, _delays.Reader.WaitToReadAsync().AsTask()) != work)
        {
            var delay = await WaitForTimerAsync(CancellationToken.None);
            if (meanwhile is not null)
                await meanwhile(delay);
            Advance(delay);
        }

        await work;
    }

    /// <inheritdoc cref="RunAsync(Task, Func{TimeSpan, Task})"/>
    public async Task<T> RunAsync<T>(Task<T> work, Func<TimeSpan, Task>? meanwhile = null)
    {
        await RunAsync((Task)work, meanwhile);
        return await work;
    }
}
