using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Hosting;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Scrub;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

public sealed class ScrubJobTests
{
    private static readonly ScrubRequest Start = new() { Action = ScrubAction.Start, LoadPercent = 100 };

    private DirectoryInfo _folder = null!;
    private VolumeEditor _volume = null!;

    [SetUp]
    public void Create()
    {
        _folder = Directory.CreateTempSubdirectory("scoutfs-");
        _volume = SampleVolume.Busy.Edit();
    }

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [Test]
    public async Task Run_UnmountedHalfway_ContinuesAtTheNextMountAndKeepsItsFindings()
    {
        var blocks = await ReferencedBlocks.OfAsync(_volume.Meta);
        ulong early = _volume.Super.DataAlloc.Root.Ref.Blkno;
        ulong late = _volume.BlocksAt(_volume.Super.FsRoot, 0)[^1];
        _volume.WriteLarge(early, new byte[65536]);
        _volume.WriteLarge(late, new byte[65536]);
        using var unmount = new CancellationTokenSource();
        var first = NewJob(new StoppingDevice(_volume.Meta, blocks.Count / 2, unmount));
        _ = first.Control(Start);
        await first.RunAsync(unmount.Token);

        var reads = new ReferencedBlocks(_volume.Meta);
        var status = await RunToEndAsync(NewJob(reads));

        Assert.That(status.State, Is.EqualTo(ScrubState.Completed));
        Assert.That(status.Findings.Select(static finding => finding.Block), Is.EqualTo([early, late]));
        Assert.That(reads.Blocks.Select(static block => block.Blkno), Does.Not.Contain(early));
        Assert.That(NewJob(reads).Notice, Does.StartWith("The scrub found corrupt metadata on meta."));
    }

    [Test]
    public void Control_ActionThatDoesNotApply_IsRefusedAndAPauseSurvivesARestart()
    {
        var job = NewJob(_volume.Meta);
        _ = Assert.Throws<NodeException>(() => job.Control(new ScrubRequest { Action = ScrubAction.Resume }));
        _ = Assert.Throws<NodeException>(
            () => job.Control(new ScrubRequest { Action = ScrubAction.Start, LoadPercent = 101 }));
        Assert.That(job.Summary, Is.Null);
        _ = job.Control(Start);
        _ = job.Control(new ScrubRequest { Action = ScrubAction.Pause });

        job = NewJob(_volume.Meta);

        _ = Assert.Throws<NodeException>(() => job.Control(Start));
        Assert.That(job.Summary!.State, Is.EqualTo(ScrubState.Paused));
    }

    [Test]
    public async Task Run_WithAScheduleAndAnUnreadableStateFile_StartsOneScrubAndPlansTheNext()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "0000000000000001-test.json"), "{ \"state");
        var job = NewJob(new HangingDevice(_volume.Meta), "scrub_interval_days=7");
        using var unmount = new CancellationTokenSource();
        var run = job.RunAsync(unmount.Token);
        _ = job.Control(new ScrubRequest { Action = ScrubAction.Cancel });
        await unmount.CancelAsync();
        await run;

        var status = NewJob(_volume.Meta, "scrub_interval_days=7").Summary!;

        Assert.That(status.NextAtMs - status.StartedAtMs, Is.EqualTo(7 * TimeSpan.MillisecondsPerDay));
    }

    [TestCase(5, ExpectedResult = false)]
    [TestCase(525_600, ExpectedResult = true)]
    public async Task<bool> Run_AfterAScrubByAClockThatWasAhead_StartsTheNext(int aheadMinutes)
    {
        var time = new FakeTimeProvider();
        var ahead = NewJob(_volume.Meta, "", new FakeTimeProvider(time.GetUtcNow().AddMinutes(aheadMinutes)));
        _ = ahead.Control(Start);
        _ = ahead.Control(new ScrubRequest { Action = ScrubAction.Cancel });
        var job = NewJob(new HangingDevice(_volume.Meta), "scrub_interval_days=7", time);
        using var unmount = new CancellationTokenSource();

        var run = job.RunAsync(unmount.Token);
        await unmount.CancelAsync();
        await run;

        return job.Summary!.StartedAtMs == time.GetUtcNow().ToUnixTimeMilliseconds();
    }

    [Test]
    [CancelAfter(60_000)]
    public async Task Run_AfterAnErrorHasPausedIt_ResumesOncePerIntervalUnlessAnAdministratorPausesIt(
        [Values] bool isPaused, [Values] bool isRemounted)
    {
        var time = new FakeTimeProvider();
        var meta = new ThrowingDevice(_volume.Meta);
        var job = NewJob(meta, "scrub_interval_days=7", time);
        long startedAtMs = job.Control(Start).StartedAtMs;
        Assert.That((await RunToEndAsync(job)).State, Is.EqualTo(ScrubState.Paused));
        if (isPaused)
            _ = job.Control(new ScrubRequest { Action = ScrubAction.Pause });
        job = isRemounted ? NewJob(meta, "scrub_interval_days=7", time) : job;

        foreach (var (days, isDue) in ((int, bool)[])[(6, false), (1, true), (6, false), (1, true)])
        {
            time.Advance(TimeSpan.FromDays(days));
            int reads = meta.ReadCount;
            var status = await RunToEndAsync(job);
            Assert.That(meta.ReadCount > reads, Is.EqualTo(isDue && !isPaused));
            Assert.That(status.StartedAtMs, Is.EqualTo(startedAtMs));
        }
    }

    private static async Task<ScrubStatus> RunToEndAsync(ScrubJob job)
    {
        using var unmount = new CancellationTokenSource();
        var run = job.RunAsync(unmount.Token);
        while (job.Summary!.State == ScrubState.Running)
            await Task.Delay(10);
        await unmount.CancelAsync();
        await run;
        return job.Control(new ScrubRequest());
    }

    private ScrubJob NewJob(IBlockDevice meta, string options = "", TimeProvider? time = null)
    {
        var plan = new MountConfiguration
        {
            Name = "test",
            Meta = "meta",
            Data = "data",
            MountPoint = "/mnt/test",
            Options = NodeOptionTable.Parse([options]),
            SocketPath = "",
        };
        var store = new ScrubStore(() => _folder.FullName, 1, plan.Name, NullLogger.Instance);
        return new ScrubJob(meta, _volume.Data, store, plan, time ?? TimeProvider.System, NullLogger.Instance);
    }

    // Keeps a scrub from completing before the test cancels it.
    private sealed class HangingDevice(IBlockDevice device) : PassingDevice(device)
    {
        public override async ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
            return FsError.Io;
        }
    }

    private sealed class ThrowingDevice(IBlockDevice device) : PassingDevice(device)
    {
        public int ReadCount { get; private set; }

        public override ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            ReadCount++;
            throw new VolumeException(FsError.Io, "The disk has failed.");
        }
    }

    private sealed class StoppingDevice(IBlockDevice device, int reads, CancellationTokenSource stop)
        : PassingDevice(device)
    {
        private int _left = reads;

        public override async ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            if (--_left == 0)
                await stop.CancelAsync();
            return await Inner.ReadAsync(offsetBytes, buffer, cancellationToken);
        }
    }
}
