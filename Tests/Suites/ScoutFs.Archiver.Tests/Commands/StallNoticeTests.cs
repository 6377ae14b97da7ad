using System;
using System.Collections.Generic;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Archiver.Commands;

namespace ScoutFs.Archiver.Tests.Commands;

internal sealed class StallNoticeTests
{
    [TestCase("a a a a", "x . .")]
    [TestCase("a b c d", ". . .")]
    [TestCase("a b b b c c", ". x . . x")]
    public void Check_SamplesOfProgress_ReportsEachStallOnce(string samples, string expected)
    {
        var pending = new Queue<string>(samples.Split(' '));
        var clock = new SteppedTime();
        var messages = new List<string>();
        var marks = new List<string>();
        using var notice = new StallNotice(clock, pending.Dequeue, messages.Add);

        while (pending.Count > 0)
        {
            int before = messages.Count;
            clock.Step();
            marks.Add(messages.Count > before ? "x" : ".");
        }

        Assert.That(string.Join(' ', marks), Is.EqualTo(expected));
        Assert.That(messages, Has.All.Contains("scoutfs status"));
    }

    // Its one timer fires only when the test says so.
    private sealed class SteppedTime : TimeProvider
    {
        public Action Step { get; private set; } = static () => { };

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Assert.That((dueTime, period), Is.EqualTo((StallNotice.Interval, StallNotice.Interval)));
            Step = () => callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}
