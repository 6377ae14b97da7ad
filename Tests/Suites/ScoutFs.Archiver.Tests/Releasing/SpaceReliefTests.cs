using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Service;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Client;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Releasing;

/// <summary>A full volume, on which the writer of one file waits. No quiet time ever passes.</summary>
[CancelAfter(300_000)]
internal sealed class SpaceReliefTests
{
    private const ulong Closed = 10;
    private const ulong Written = 11;

    private SimulatedArchive _archive = null!;

    private SimulatedDemands Demands => _archive.Volume.Demands;

    [SetUp]
    public void Fill()
    {
        _archive = new SimulatedArchive
        {
            Volume = { CommitsByItself = true, TotalBlocks = 100 },
            Archive = new(TimeSpan.FromDays(1), [], 1, true),
            Release = new(90, 80, TimeSpan.FromDays(1), 0, false) { EmergencyPercent = 97 },
        };
        _archive.Volume.Write(Closed, "closed", new byte[50 * 4096], _archive.Time.GetUtcNow().ToUnixTimeSeconds());
        _archive.Volume.Write(Written, "written", new byte[50 * 4096]);
        Demands.Set(Written);
    }

    [Test]
    public async Task Demand_Always_GetsOtherFilesCopiedAndReleased(CancellationToken end)
    {
        await RunUntilAsync(() => _archive.Volume.Read(Closed) is null, end);
        Assert.That(_archive.KeysIn("contents"), Has.Length.EqualTo(1));
        Assert.That(
            (_archive.Volume.Read(Written)?.Length, Demands.Outlook), Is.EqualTo((50 * 4096, SpaceOutlook.Releasing)));
    }

    [Test]
    public async Task Demand_ThatThePolicyCannotServe_IsRefused(
        [Values("age", "size", "exclude")] string cause, CancellationToken end)
    {
        _archive.Release = _archive.Release with
        {
            EmergencyPercent = cause == "age" ? 0 : 97,
            MinSize = cause == "size" ? 1UL << 20 : 0,
        };
        _archive.Archive = _archive.Archive with { Exclude = cause == "exclude" ? ["closed"] : [] };
        await RunUntilAsync(() => Demands.Outlook == SpaceOutlook.NothingReleasable, end);
        Assert.That(_archive.Volume.Read(Closed), Is.Not.Null);
    }

    [Test]
    public async Task File_WhoseWriterHasGivenUp_IsStillArchived(CancellationToken end) => await RunUntilAsync(
        () =>
        {
            if (_archive.Volume.Read(Closed) is null)
                Demands.Current = [];
            return _archive.KeysIn("contents").Length == 2;
        },
        end);

    [Test]
    public async Task Demand_WhileTheStoreRefusesData_WaitsForAMinute(CancellationToken end)
    {
        _archive.Store.Accepts = key => !key.Contains("/contents/", StringComparison.Ordinal);
        var start = _archive.Time.GetUtcNow();
        await RunUntilAsync(
            () =>
            {
                Assert.That(Demands.Outlook, Is.Not.EqualTo(SpaceOutlook.NothingReleasable));
                if (Demands.Outlook == SpaceOutlook.AwaitsStore)
                    _archive.Time.Advance(TimeSpan.FromMilliseconds(200));
                return Demands.Outlook == SpaceOutlook.StoreUnavailable;
            },
            end);
        Assert.That(_archive.Time.GetUtcNow() - start, Is.AtLeast(SpaceRelief.MaxOutage));
    }

    [Test]
    public async Task Demand_WhileTheStoreHangs_IsRefusedUntilItAnswers(CancellationToken end)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(end);
        var relief = new SpaceRelief(_archive.Volume, new SpaceRequests(), _archive.Report, _archive.Time);
        var watching = relief.WatchAsync(stop.Token);
        while (!relief.IsWritten(Written))
            await Task.Delay(1, end);
        _archive.Time.Advance(SpaceRelief.MaxOutage / 2);
        await ExpectAsync(SpaceOutlook.AwaitsStore);
        _archive.Time.Advance(SpaceRelief.MaxOutage / 2);
        await ExpectAsync(SpaceOutlook.StoreUnavailable);
        Demands.Current = [new SpaceDemand { Id = 99, Ino = Closed, Bytes = 1 }];
        await ExpectAsync(SpaceOutlook.AwaitsStore);
        relief.OnStoreAnswered();
        await ExpectAsync(SpaceOutlook.Releasing);
        await stop.CancelAsync();
        Assert.That(async () => await watching, Throws.InstanceOf<OperationCanceledException>());

        async Task ExpectAsync(SpaceOutlook outlook)
        {
            while (Demands.Outlook != outlook)
                await Task.Delay(1, end);
        }
    }

    private async Task RunUntilAsync(Func<bool> isReached, CancellationToken end)
    {
        var time = new SteppedTime { Calendar = _archive.Time };
        var settings = new ArchiverSettings
        {
            Volume = "/mnt",
            Name = "one",
            Store = new StoreSettings("", null, "", ""),
            Archive = _archive.Archive,
            Release = _archive.Release,
            Recall = new RecallSettings(1, 1, [], []),
            Clean = new CleanSettings(TimeSpan.Zero, TimeSpan.Zero),
        };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(end);
        using var mover = new Mover(_archive.Volume, _archive.Store, settings, _archive.Report, time);
        var running = mover.RunAsync(stop.Token);
        try
        {
            await time.StepUntilAsync(isReached, end);
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }
}
