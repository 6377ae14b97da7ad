using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Service;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Health;

/// <summary>What one process has learned makes the status and the metrics of every other one unhealthy.</summary>
internal sealed class HealthTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly CancellationToken None = CancellationToken.None;

    private SimulatedSite _site = null!;
    private ArchiverSettings _settings = null!;

    private SimulatedStore Disk => _site.Disks['a'];

    [SetUp]
    public async Task BeginAsync()
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        _settings = new ArchiverSettings
        {
            Volume = "/mnt",
            Name = "one",
            Overdue = TimeSpan.FromHours(1),
            RecallOverdue = TimeSpan.FromMinutes(15),
            Store = new StoreSettings("", null, "", ""),
            Archive = _site.Archive,
            Release = _site.Release with { StartPercent = 100 },
            Recall = new RecallSettings(1, 1, [], []),
            Clean = new CleanSettings(TimeSpan.Zero, TimeSpan.Zero),
        };
        Assert.That(await ListProblemsAsync(), Is.Empty);
    }

    [Test]
    public async Task Problem_Reported_StandsUntilItIsCleared()
    {
        Disk.DeniesDeleting = true;
        await Disk.WriteTextAsync($"volumes/{Fsid:x16}/problems/Thumbs.db", "stray", None);
        await Disk.AsArchive().Set.Damage.RecordAsync(Fsid, "test", None, "It is wrong.");
        Assert.That(await ListProblemsAsync(), Is.EqualTo(["It is wrong."]));
        await Disk.AsArchive().Set.Damage.ClearAsync(Fsid, "test", None);
        Assert.That(await ListProblemsAsync(), Is.Empty);
    }

    [Test]
    public async Task Monitor_WithoutARecentCheck_IsUnhealthy()
    {
        var monitor = new HealthMonitor(_site.Volume, Disk, _settings, _site.Time);
        Assert.That(monitor.Problems, Is.Not.Empty);
        await monitor.CheckAsync(None);
        Assert.That(monitor.Problems, Is.Empty);
        _site.Time.Advance(TimeSpan.FromMinutes(3));
        Assert.That(monitor.Problems.Single().Message, Does.Contain("does not finish"));
    }

    [Test]
    public async Task Monitor_WhenTheStoreFailsAfterTheVolume_KeepsBothUntilACheckSucceeds()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: true);
        var monitor = new HealthMonitor(site.Volume, site.Contents.Store, _settings, site.Time);
        var working = site.Disks['a'].CallsLeft;
        await monitor.RunAsync(new CancellationToken(canceled: true))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        site.Disks['a'].CallsLeft = 0;
        await monitor.CheckAsync(None);
        Assert.That(
            monitor.Problems.Select(problem => problem.Code), Is.EqualTo(["store-unavailable", "volume-unavailable"]));

        site.Disks['a'].CallsLeft = working;
        await monitor.CheckAsync(None);
        Assert.That(monitor.Problems.Select(problem => problem.Code), Has.None.EndsWith("-unavailable"));
    }

    [Test]
    public async Task Monitor_WhileTheFirstStoreIsDown_StillReportsTheOthers()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: true);
        var monitor = new HealthMonitor(site.Volume, site.Contents.Store, _settings, site.Time);
        var working = site.Disks['b'].CallsLeft;

        (site.Disks['a'].CallsLeft, site.Disks['b'].CallsLeft) = (0, 0);
        await monitor.CheckAsync(None);
        Assert.That(monitor.Problems.Select(problem => problem.Subject), Is.EqualTo(["a", "b"]));

        site.Disks['b'].CallsLeft = working;
        await monitor.CheckAsync(None);
        Assert.That(monitor.Problems.Select(problem => problem.Subject), Is.EqualTo(["a"]));
    }

    [Test]
    public async Task Loss_FoundByVerify_StandsUntilACompleteVerifyFindsNone()
    {
        _ = await _site.ReleaseAsync();
        await _site.DamageAsync('a', 10);
        _ = await _site.VerifyAsync();
        Assert.That(await ListProblemsAsync(), Has.Some.Contain("lacks the data of offline files"));

        _site.Volume.Oversized = 10;
        _ = await _site.VerifyAsync();
        Assert.That(await ListProblemsAsync(), Has.Some.Contain("lacks the data of offline files"));

        _site.Volume.Oversized = null;
        byte[] stored = Disk.Objects[(await _site.CopyOfAsync(10)).Key];
        SimulatedSite.DataOf(10).CopyTo(stored, 0);
        _ = await _site.VerifyAsync();
        Assert.That(await ListProblemsAsync(), Is.Empty);
    }

    [Test]
    public async Task Loss_FoundByAScrub_StandsDuringTheNext()
    {
        _ = await _site.ReleaseAsync();
        _ = await _site.RunOnceAsync();
        await _site.DamageAsync('a', 12);
        _ = await _site.ScrubAsync();
        _site.Time.Advance(TimeSpan.FromDays(2));
        Assert.That((await _site.ScrubAsync(inodes: 1)).Unrepaired, Is.Zero);
        Assert.That(await ListProblemsAsync(), Has.One.Contain("were not repaired"));
    }

    [Test]
    public async Task Archivers_WithDifferentExclusions_AreAProblem()
    {
        foreach (string name in (string[])["one", "two"])
            await new MoverGroup(Disk, Fsid, name, _site.Time) { Exclude = name }.BeatAsync(new(), None);
        Assert.That(await ListProblemsAsync(), Has.One.Contain("differ in archive.exclude"));
    }

    [Test]
    public async Task Rollback_ToFilesWhoseCopiesHaveExpired_IsNeverHealthy([Values] bool hasExpired)
    {
        _ = await _site.ReleaseAsync();
        var goBack = _site.Volume.TakeSnapshot();
        _site.Volume.Write(10, "file10", [1]);
        _ = await _site.RunOnceAsync();
        if (hasExpired)
            await _site.CleanAsync();
        goBack();
        Assert.That(await ListProblemsAsync(), Has.One.Contain("rolled back"));
        _ = await _site.RunOnceAsync();
        Assert.That(await ListProblemsAsync(), hasExpired ? Has.One.Contain("lacks the data") : Is.Empty);
        var file = (await _site.Volume.DescribeAsync([10], None))[0];
        Assert.That(
            await new CopySearch(_site.Contents).FindLossAsync(file, None),
            hasExpired ? Does.Contain("cannot be recalled") : Is.Null);
    }

    [Test]
    public async Task File_Marked_IsUnhealthyBeforeAnArchiverReachesIt()
    {
        _site.Volume.SetDamaged(10, true);
        Assert.That(await ListProblemsAsync(), Has.One.Contain("1 files are marked as damaged"));
    }

    [TestCase(7UL, 60, null)]
    [TestCase(7UL, 1000, "A recall on the node 10.0.0.2 (mount 0000000000000007) is overdue")]
    [TestCase(8UL, 60, "no archiver is running there")]
    public async Task Reader_OnAnotherNode_IsUnhealthyIfUnservedOrOverdue(ulong served, int seconds, string? problem)
    {
        var group = new MoverGroup(Disk, Fsid, "other", _site.Time) { MountId = served };
        await group.BeatAsync(new ChangePositions(), None);
        _site.Volume.WaitingMounts.Add(new WaitingMount(7, "10.0.0.2", _site.Time.GetUtcNow().AddSeconds(-seconds)));
        Assert.That(await ListProblemsAsync(), problem is null ? Is.Empty : Has.One.Contain(problem));
    }

    [Test]
    public async Task ScrubAndCleaning_NotDoneForTwoIntervals_AreOverdue()
    {
        var day = TimeSpan.FromDays(1);
        _settings = _settings with { Clean = new(day, day), Scrub = new(day, 0) };
        _site.Time.Advance(2 * day);
        Assert.That(await ListProblemsAsync(), Is.Empty);
        _site.Time.Advance(day);
        _ = await _site.ScrubAsync(inodes: 1);
        await MaintenanceTimes.NoteCleanedAsync(Disk, Fsid, _site.Time, None);
        _site.Time.Advance(3 * day);
        Assert.That(
            await ListProblemsAsync(), Has.Exactly(2).Contain("is overdue"));
        _ = await _site.ScrubAsync();
        Assert.That((await ListProblemsAsync()).Single(), Does.Contain("Cleaning is overdue"));
    }

    [TestCase(5, true, ExpectedResult = "")]
    [TestCase(5, false, ExpectedResult = "")]
    [TestCase(525_600, true, ExpectedResult = "check-needed scrub-overdue")]
    [TestCase(525_600, false, ExpectedResult = "check-needed scrub-overdue")]
    public string Warnings_AfterChecksByAClockThatWasAhead_AreNotSuppressed(int aheadMinutes, bool isVerified)
    {
        var now = _site.Time.GetUtcNow();
        var ahead = now.AddMinutes(aheadMinutes);
        var status = new ArchiveStatus
        {
            Time = now,
            Times = new(now.AddDays(-9), now, ahead, isVerified ? ahead : null),
            Scrub = new() { Finished = isVerified ? 0 : ahead.ToUnixTimeSeconds() },
            Stores = [new("tape", "", null) { Media = new(null, 0, [], [], []) { LostAt = [now] } }],
        };
        var codes = status.ListProblems(_settings with { Scrub = new(TimeSpan.FromDays(1), 0) })
            .Select(problem => problem.Code);
        return string.Join(' ', codes.Intersect(["check-needed", "scrub-overdue"]));
    }

    [Test]
    [CancelAfter(300_000)]
    public async Task Cleaning_DueSinceBeforeARestart_IsNotPostponed(CancellationToken cancellationToken)
    {
        var year = TimeSpan.FromDays(365);
        _site.Time.Advance(year);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var time = new SteppedTime { Calendar = _site.Time };
        using var mover = new Mover(_site.Volume, Disk, _settings with { Clean = new(year, year) }, _site.Report, time);
        var running = mover.RunAsync(ending.Token);
        await time.StepUntilAsync(
            async () => (await MaintenanceTimes.ReadAsync(Disk, Fsid, None)).Cleaned is not null, cancellationToken);
        await ending.CancelAsync();
        await running;
        Assert.That((await MaintenanceTimes.ReadAsync(Disk, Fsid, None)).Cleaned, Is.EqualTo(_site.Time.GetUtcNow()));
    }

    // The metrics must agree.
    private async Task<List<string>> ListProblemsAsync()
    {
        var epoch = await VolumeEpoch.FindAsync(_site.Volume, Disk, None);
        var status = await new StatusReader(_site.Volume, Disk, _site.Time).ReadAsync(epoch, _settings.Release, None);
        var problems = status.ListProblems(_settings).ToList();
        var monitor = new HealthMonitor(_site.Volume, Disk, _settings, _site.Time);
        await monitor.CheckAsync(None);
        Assert.That(monitor.Problems, Is.EqualTo(problems));
        return problems.ConvertAll(problem => problem.Message);
    }
}
