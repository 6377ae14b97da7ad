using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Service.Lifecycle;

namespace ScoutFs.Service.Tests;

internal sealed class ExitDeadlineTests
{
    [Test]
    [CancelAfter(60_000)]
    public async Task Stop_DaemonHangs_ExtendsTheUnitsTimeoutAndExits(
        [Values] bool isForced, CancellationToken cancellationToken)
    {
        using var stop = new CancellationTokenSource();
        using var force = new CancellationTokenSource();
        var notices = new List<string>();
        var exited = new TaskCompletionSource();
        var timeout = TimeSpan.FromSeconds(isForced ? 86_400 : 5);
        using var deadline = new ExitDeadline(
            timeout, notices.Add, exited.SetResult, new FastTimers(), stop.Token, force.Token);

        await stop.CancelAsync();
        if (isForced)
            await force.CancelAsync();

        await exited.Task.WaitAsync(cancellationToken);
        Assert.That(notices, Is.EqualTo(new[] { $"EXTEND_TIMEOUT_USEC={timeout.TotalSeconds + 50}000000" }));
    }

    // Unlike HastyTime, this also shortens the delays of ITimer.Change.
    private sealed class FastTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new FastTimer(base.CreateTimer(callback, state, dueTime, period));
    }

    private sealed class FastTimer(ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(dueTime / 500, period);

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
