using System;
using System.Collections.Generic;
using Microsoft.Extensions.Time.Testing;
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
        var clock = new FakeTimeProvider();
        var messages = new List<string>();
        var marks = new List<string>();
        using var notice = new StallNotice(clock, pending.Dequeue, messages.Add);

        while (pending.Count > 0)
        {
            var (before, left) = (messages.Count, pending.Count);
            clock.Advance(StallNotice.Interval - TimeSpan.FromTicks(1));
            Assert.That(pending, Has.Count.EqualTo(left));
            clock.Advance(TimeSpan.FromTicks(1));
            Assert.That(pending, Has.Count.EqualTo(left - 1));
            marks.Add(messages.Count > before ? "x" : ".");
        }

        Assert.That(string.Join(' ', marks), Is.EqualTo(expected));
        Assert.That(messages, Has.All.Contains("scoutfs status"));
    }
}
