using System;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Service.Logging;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

internal sealed class StallMonitorTests
{
    [Test]
    public void Notice_OneRequestHangsWhileOthersComplete_NamesTheDeviceUntilItEnds()
    {
        var time = new FakeTimeProvider();
        var device = new DeviceHealth("data", time);
        using var monitor = new StallMonitor([("/dev/sdc", device)], time, NullLogger.Instance);
        Assert.That(NoticeAfter(seconds: 60), Is.Empty, "a device that is always busy");

        var hung = device.Begin(RequestKind.Write);
        Assert.That(NoticeAfter(seconds: 15), Is.Empty);
        Assert.That(NoticeAfter(seconds: 1), Does.StartWith("A request to /dev/sdc has not completed for 15 seconds"));
        device.End(hung, FsError.None);
        Assert.That(NoticeAfter(seconds: 1), Is.Empty);

        string NoticeAfter(int seconds)
        {
            for (int i = 0; i < seconds; i++)
            {
                var other = device.Begin(RequestKind.Read);
                time.Advance(TimeSpan.FromSeconds(1));
                device.End(other, FsError.None);
            }

            return monitor.Notice;
        }
    }
}
