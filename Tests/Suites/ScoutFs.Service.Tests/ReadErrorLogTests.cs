using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Service.Logging;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

internal sealed class ReadErrorLogTests
{
    [Test]
    public async Task Report_ManyFailedReads_LogsDeviceAndOffsetOncePerInterval()
    {
        string path = Path.Combine(Path.GetTempPath(), "scoutfs-" + Path.GetRandomFileName());
        BlockDevices.CreateImage(path, 1 << 20);
        var (log, time) = (new ListLog(), new FakeTimeProvider());
        await using (var device = BlockDevices.Open(path, DeviceOpenOptions.ForReading).Device!)
        {
            device.ReadFailed = new ReadErrorLog(time, log).Report;
            using (var file = File.Open(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
                file.SetLength(4096);
            for (int block = 2; block < 6; block++)
            {
                time.Advance(block == 5 ? ReadErrorLog.Interval : TimeSpan.Zero);
                var error = await device.ReadAsync(block * 4096, AlignedBuffer.Create(4096), CancellationToken.None);
                Assert.That(error, Is.EqualTo(FsError.Io));
            }
        }

        File.Delete(path);
        Assert.That(log.Lines, Has.Count.EqualTo(2));
        Assert.That(log.Lines, Has.One.Contains($"Cannot read {path} at byte 8192"));
        Assert.That(log.Lines, Has.One.Contains("at byte 20480").And.Contains("since the mount: 4"));
    }
}
