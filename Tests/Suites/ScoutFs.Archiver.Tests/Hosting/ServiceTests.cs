using System;
using System.Collections.Generic;
using System.IO;
using System.Net;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Archiver.Hosting;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Hosting;

/// <summary>What makes <c>run</c> a service.</summary>
internal sealed class ServiceTests
{
    [TestCase(false, @"^\d{4}-\d\d-\d\d [\d:.]+ INFO  Started {0}\.$", @" WARN  a\\x1b\\x0ab$")]
    [TestCase(true, @"^<6>Started {0}\.$", @"^<4>a\\x1b\\x0ab$")]
    public void Log_Lines_HaveTheTimeUnlessTheyAreCaptured(bool isCaptured, string information, string warning)
    {
        var lines = new List<string>();
        using var log = new ArchiverLog(lines.Add, isCaptured);
        var report = new MoverReport(new FakeTimeProvider(), log.Warn, log.Inform);
        report.Inform("Started {0}.");
        report.Warn("a\e\nb");
        Assert.That(lines, Has.Count.EqualTo(2));
        Assert.That(lines[0], Does.Match(information.Replace("{0}", @"\{0\}", StringComparison.Ordinal)));
        Assert.That(lines[1], Does.Match(warning));
    }

    [Test]
    public async Task Start_BeforeVolumeAndStore_WaitsAndSaysWhyOnce()
    {
        var archive = new SimulatedArchive();
        var time = new SteppedTime();
        int attempts = 0;
        var starting = StartupWait.RetryAsync(
            () => ++attempts switch
            {
                1 => throw new VolumeCallException(VolumeFault.Lost, "Not mounted."),
                2 or 3 => throw new StoreException("No store."),
                _ => Task.FromResult(true),
            },
            archive.Report,
            time,
            CancellationToken.None);
        _ = await time.RunAsync(starting);
        Assert.That(archive.Said, Is.EqualTo(["Waiting to start: Not mounted.", "Waiting to start: No store."]));
    }

    [Test]
    public void Name_OfARunningArchiver_IsRefusedUntilItEnds()
    {
        var folder = Directory.CreateTempSubdirectory("scoutfs-lock-");
        try
        {
            using (NameLock.Take(folder.FullName, "one", 1, "store"))
            {
                Assert.That(
                    () => NameLock.Take(folder.FullName, "one", 1, "store"),
                    Throws.TypeOf<IOException>().With.Message.Contain("Another archiver named one"));
                using var other = NameLock.Take(folder.FullName, "two", 1, "store");
                Assert.That(other, Is.Not.Null);
            }

            using var next = NameLock.Take(folder.FullName, "one", 1, "store");
            Assert.That(next, Is.Not.Null);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Test]
    public async Task Metrics_OverHttp_ArePrometheusText()
    {
        var report = new SimulatedArchive().Report;
        report.Release(4096);
        await using var server = await MetricsListener.StartAsync(
            new IPEndPoint(IPAddress.Loopback, 0),
            new ListenerSettings(),
            new ArchiverPages(() => report.Metrics, () => "Overdue."),
            TimeProvider.System,
            new ReportLogger(report),
            CancellationToken.None);
        string url = server.Address.GetLeftPart(UriPartial.Authority);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Assert.That(
            await client.GetStringAsync(new Uri($"{url}/metrics")),
            Does.Contain("released_bytes_total counter\nscoutfs_archiver_released_bytes_total 4096\n"));
        using var health = await client.GetAsync(new Uri($"{url}/healthz"));
        Assert.That(health.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        using var request = new HttpRequestMessage(HttpMethod.Head, $"{url}/healthz");
        using var head = await client.SendAsync(request);
        Assert.That(head.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
    }
}
