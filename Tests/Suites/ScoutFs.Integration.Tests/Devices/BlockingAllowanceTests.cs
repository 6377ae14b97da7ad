using System;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Platform.Processes;
using ScoutFs.Testing.Time;

namespace ScoutFs.Integration.Tests.Devices;

/// <summary>When a thread that serves a queue of requests may wait for a disk.</summary>
internal sealed class BlockingAllowanceTests
{
    [TestCase(true, 100, 100)]
    [TestCase(true, 2000, 2)]
    [TestCase(false, 2000, 100)]
    public void Requests_BlockAnEventLoop_OnlyWhileTheyAreQuick(bool isEventLoop, int microseconds, int expected)
    {
        var time = new SteppedTime();
        var allowance = new BlockingAllowance(time);
        int blocked = 0;
        EventLoopThread.IsCurrent = isEventLoop;
        try
        {
            for (; blocked < 100 && allowance.TryBegin(out long start); blocked++)
            {
                time.Advance(TimeSpan.FromMicroseconds(microseconds));
                allowance.End(start, 4096);
            }

            Assert.That(blocked, Is.EqualTo(expected));
            time.Advance(TimeSpan.FromSeconds(2));
            Assert.That(allowance.TryBegin(out _), Is.True, "the disk may have become quick");
        }
        finally
        {
            EventLoopThread.IsCurrent = false;
        }
    }
}
