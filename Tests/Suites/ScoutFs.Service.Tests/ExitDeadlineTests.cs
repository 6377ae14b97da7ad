using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Service.Lifecycle;

namespace ScoutFs.Service.Tests;

internal sealed class ExitDeadlineTests
{
    [Test]
    public async Task Stop_DaemonHangs_ExtendsTheUnitsTimeoutAndExits([Values] bool isForced)
    {
        using var stop = new CancellationTokenSource();
        using var force = new CancellationTokenSource();
        var notices = new List<string>();
        var time = new FakeTimeProvider();
        int exits = 0;
        var timeout = TimeSpan.FromSeconds(isForced ? 86_400 : 5);
        using var deadline = new ExitDeadline(timeout, notices.Add, () => exits++, time, stop.Token, force.Token);

        await stop.CancelAsync();
        if (isForced)
            await force.CancelAsync();

        time.Advance((isForced ? TimeSpan.Zero : timeout) + ExitDeadline.Grace - TimeSpan.FromTicks(1));
        Assert.That(exits, Is.Zero);
        time.Advance(TimeSpan.FromTicks(1));
        Assert.That(exits, Is.EqualTo(1));
        Assert.That(notices, Is.EqualTo(new[] { $"EXTEND_TIMEOUT_USEC={timeout.TotalSeconds + 50}000000" }));
    }
}
