using NUnit.Framework;
using ScoutFs.Service.Logging;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Tests;

public sealed class SpaceMonitorTests
{
    [Test]
    public void Look_DeviceThatFillsUp_WarnsOnceUntilItHasRoomAgain()
    {
        var log = new ListLog();
        var watch = new SpaceMonitor("/dev/meta", "/dev/data", log);
        foreach (ulong percent in new ulong[] { 50, 6, 4, 3, 6, 4, 8, 4 })
            watch.Sample(new VolumeSpace(1_000_000, percent * 10_000, 1_000_000, 900_000, 1));
        Assert.That(log.Lines, Has.Count.EqualTo(2));
        Assert.That(log.Lines, Has.All.Contains("/dev/data is nearly full: 156.25 MB of 3.81 GB are free"));
        watch.Sample(new VolumeSpace(1_000_000, 900_000, 1_000_000, 0, 1));
        Assert.That(log.Lines, Has.Some.Contains("/dev/meta is nearly full"));
    }
}
