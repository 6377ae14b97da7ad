using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver;
using ScoutFs.Service.Observability;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

[Platform("Linux", Reason = "Sockets have names in the tree of files.")]
[CancelAfter(60_000)]
public sealed class NodeMetricsTests
{
    private const string Operation = "scoutfs_operation_duration_seconds";
    private const string Stale = "scoutfs_metrics_stale_seconds";

    [Test]
    public async Task ToText_RecordedDurations_AreInTheirBuckets(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        using var metrics = new NodeMetrics(service.Node, TimeProvider.System);
        foreach (long ns in new[] { 0, 5_000, 5_001, 1_000_000_000, 70_000_000_000 })
            service.FrontEnd.Statistics[FileOperation.Read].Record(ns);
        var values = await ScrapeAsync(metrics, cancellationToken);
        using (Assert.EnterMultipleScope())
        {
            string[] bounds = ["5E-06", "1E-05", "0.5", "1", "50", "+Inf"];
            Assert.That(
                bounds.Select(bound => values[$"{Operation}_bucket{{operation=\"read\",le=\"{bound}\"}}"]),
                Is.EqualTo(new double[] { 2, 3, 3, 4, 4, 5 }));
            Assert.That(values[$"{Operation}_sum{{operation=\"read\"}}"], Is.EqualTo(71.00001).Within(1e-7));
            Assert.That(values[$"{Operation}_count{{operation=\"write\"}}"], Is.Zero);
        }
    }

    [Test]
    public async Task ToText_AfterARecall_CountsEachKindOfWait(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        using var metrics = new NodeMetrics(service.Node, TimeProvider.System);
        var (archive, fs) = (service.Client.Archive, service.FrontEnd.Fs);
        ulong ino = await ArchiveServiceTests.MakeFileAsync(service, "file", new byte[8192], cancellationToken);
        ulong version = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        await archive.ReleaseAsync(ino, version, 0, 8192, cancellationToken);
        var reading = fs.ReadAsync(ino, 0, new byte[8192], cancellationToken).AsTask();
        _ = await archive.ListWaitingAsync(follows: true, cancellationToken).FirstAsync(cancellationToken);
        _ = await archive.StageAsync(ino, version, 0, new MemoryStream(new byte[4096]), cancellationToken);
        _ = await archive.StageAsync(ino, version, 4096, new MemoryStream(new byte[4096]), cancellationToken);
        _ = await reading;
        _ = await service.Node.Mount!.Transaction.CommitAsync(cancellationToken);

        var values = await ScrapeAsync(metrics, cancellationToken);
        const string Device = "scoutfs_device_io_duration_seconds_count";
        using (Assert.EnterMultipleScope())
        {
            Assert.That(values["scoutfs_recall_duration_seconds_count"], Is.EqualTo(1));
            Assert.That(values["scoutfs_commit_duration_seconds_count"], Is.Positive);
            Assert.That(values["scoutfs_lock_wait_duration_seconds_count"], Is.Positive);
            Assert.That(values[Device + "{device=\"meta\",operation=\"read\"}"], Is.Positive);
            Assert.That(values[Device + "{device=\"meta\",operation=\"flush\"}"], Is.Positive);
            Assert.That(values[Device + "{device=\"data\",operation=\"write\"}"], Is.Positive);
            Assert.That(values["scoutfs_healthy"], Is.EqualTo(1));
        }
    }

    [Test]
    public async Task ToText_MountLockIsHeld_ServesTheLastValues(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        using var metrics = new NodeMetrics(service.Node, TimeProvider.System);
        var before = await ScrapeAsync(metrics, cancellationToken);
        using var release = new ManualResetEventSlim();
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var holder = Task.Run(
            () =>
            {
                lock (service.Node.Mount!.Gate)
                {
                    held.SetResult();
                    release.Wait(cancellationToken);
                }
            },
            cancellationToken);
        await held.Task;
        service.FrontEnd.Statistics[FileOperation.Read].Record(1);
        var during = Parse(await metrics.ToTextAsync(cancellationToken));
        release.Set();
        await holder;
        using (Assert.EnterMultipleScope())
        {
            Assert.That(during[Stale], Is.GreaterThan(0.9));
            Assert.That(during["scoutfs_data_free_bytes"], Is.EqualTo(before["scoutfs_data_free_bytes"]).And.Positive);
            Assert.That(during[$"{Operation}_count{{operation=\"read\"}}"], Is.EqualTo(1));
        }

        _ = await ScrapeAsync(metrics, cancellationToken);
    }

    [Test]
    public async Task ToText_SpaceIsNotKnownYet_OmitsItsGauges(CancellationToken cancellationToken)
    {
        string[] gauges =
        [
            "scoutfs_meta_total_bytes", "scoutfs_meta_free_bytes", "scoutfs_data_total_bytes",
            "scoutfs_data_free_bytes", "scoutfs_inodes",
        ];
        await using var service = await TestService.ListenAsync();
        using var metrics = new NodeMetrics(service.Node, TimeProvider.System);
        Assert.That((await ScrapeAsync(metrics, cancellationToken)).Keys.Intersect(gauges), Is.Empty);
        await service.MountAsync(service.Data);
        Assert.That((await ScrapeAsync(metrics, cancellationToken)).Keys, Is.SupersetOf(gauges));
    }

    [Test]
    public async Task ToText_DiskHangs_ShowsTheCommitAndTheDevice(CancellationToken cancellationToken)
    {
        await using var service = await TestService.ListenAsync();
        var data = new StalledDevice(service.Data);
        await service.MountAsync(data);
        using var metrics = new NodeMetrics(service.Node, TimeProvider.System);
        data.Stall();
        _ = await ArchiveServiceTests.MakeFileAsync(service, "file", new byte[8192], cancellationToken);
        var commit = service.FrontEnd.Fs.SyncAsync(cancellationToken).AsTask();
        await data.Flushing.WaitAsync(cancellationToken);
        Dictionary<string, double> values;
        do
        {
            await Task.Delay(250, cancellationToken);
            values = Parse(await metrics.ToTextAsync(cancellationToken));
        }
        while (values.GetValueOrDefault("scoutfs_commit_running_seconds") < 1);
        data.Resume();
        Assert.That(values["scoutfs_device_io_pending{device=\"data\"}"], Is.Positive);
        Assert.That(await commit, Is.EqualTo(FsError.None));
    }

    [Test]
    public void Record_AnyDuration_AllocatesNothing()
    {
        var histogram = new LatencyHistogram(TimeProvider.System);
        _ = histogram.Start().Stop();
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (long ns = 1; ns > 0; ns *= 2)
        {
            histogram.Record(ns);
            _ = histogram.Start().Stop();
        }

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.Zero);
        Assert.That(histogram.Read().Count, Is.EqualTo(127));
    }

    // On a busy host a scrape may time out, so it is repeated until its values are current.
    private static async Task<Dictionary<string, double>> ScrapeAsync(
        NodeMetrics metrics, CancellationToken cancellationToken)
    {
        while (true)
        {
            var values = Parse(await metrics.ToTextAsync(cancellationToken));
            if (values[Stale] == 0)
                return values;
            await Task.Delay(50, cancellationToken);
        }
    }

    private static Dictionary<string, double> Parse(string text) => text
        .Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Where(line => line[0] != '#')
        .ToDictionary(
            line => line[..line.LastIndexOf(' ')],
            line => double.Parse(line.AsSpan(line.LastIndexOf(' ') + 1), CultureInfo.InvariantCulture),
            StringComparer.OrdinalIgnoreCase);

    private sealed class StalledDevice(IBlockDevice device) : Testing.PassingDevice(device)
    {
        private readonly TaskCompletionSource _flushing = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile TaskCompletionSource? _stall;

        /// <summary>Completes when a flush has stalled.</summary>
        public Task Flushing => _flushing.Task;

        public void Stall() => _stall = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Resume() => _stall!.SetResult();

        public override async ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
        {
            if (_stall is { } stall)
            {
                _ = _flushing.TrySetResult();
                await stall.Task;
            }

            return await base.FlushAsync(cancellationToken);
        }
    }
}
