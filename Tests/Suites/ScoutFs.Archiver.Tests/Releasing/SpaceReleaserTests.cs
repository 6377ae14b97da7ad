using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Releasing;

/// <summary>Which files are released, and when.</summary>
internal sealed class SpaceReleaserTests
{
    [Test]
    public async Task Files_ReadSinceTheirCopy_GoInTheOrderOfTheirLastAccess()
    {
        var archive = await MakeAsync();
        var now = archive.Time.GetUtcNow();
        archive.Volume.Access(10, now.AddDays(-2));
        archive.Volume.Access(11, now.AddDays(-3));
        var releaser = new SpaceReleaser(
            archive.Volume, SimulatedVolume.Fsid, archive.Release, [], archive.Contents, archive.Report, archive.Time);
        var order = await releaser.ListCandidatesAsync(CancellationToken.None).Select(file => file.Ino).ToListAsync();
        Assert.That(order, Is.EqualTo([12UL, 11UL, 10UL]));
        Assert.That(await archive.ReleaseAsync(), Is.EqualTo(3));
    }

    [Test]
    public async Task File_ReadJustNow_StaysUntilItIsOldEnough()
    {
        var archive = await MakeAsync();
        archive.Volume.Access(10, archive.Time.GetUtcNow());
        archive.Volume.Access(11, archive.Time.GetUtcNow().AddYears(50));
        Assert.That(await archive.ReleaseAsync(), Is.EqualTo(2));
        Assert.That(archive.Volume.Read(10), Is.Not.Null);
        archive.Time.Advance(TimeSpan.FromDays(2));
        Assert.That(await archive.ReleaseAsync(), Is.EqualTo(1));
    }

    [TestCase(4, 97, ExpectedResult = 0)]
    [TestCase(3, 97, ExpectedResult = 3)]
    [TestCase(3, 0, ExpectedResult = 0)]
    public async Task<int> Files_JustRecalled_AreReleasedOnlyAtTheEmergencyWatermark(int totalBlocks, int percent)
    {
        var archive = await MakeAsync();
        Assert.That(await archive.ReleaseAsync(), Is.EqualTo(3));
        foreach (ulong ino in archive.Volume.Inodes)
            _ = await archive.RecallAsync(ino);
        await archive.ArchiveAsync();
        archive.Volume.TotalBlocks = (ulong)totalBlocks;
        archive.Release = archive.Release with { EmergencyPercent = percent };
        return await archive.ReleaseAsync();
    }

    [TestCase(525_600, 97, 0, 24, ExpectedResult = "10 11 12")]
    [TestCase(525_600, 97, 0, 0, ExpectedResult = "10 11 12")]
    [TestCase(525_600, 0, 3, 24, ExpectedResult = "10 11 12")]
    [TestCase(525_600, 0, 0, 24, ExpectedResult = "")]
    [TestCase(5, 0, 3, 24, ExpectedResult = "")]
    public async Task<string> Files_RecalledWhileTheClockWasAhead_AreReleasedLastWhenSpaceIsUrgent(
        int aheadMinutes, int percent, int wantedBlocks, int minAgeHours)
    {
        var archive = await MakeAsync();
        var (volume, time) = (archive.Volume, new FakeTimeProvider(archive.Time.GetUtcNow()));
        Assert.That(await archive.ReleaseAsync(), Is.EqualTo(3));
        archive.Time.Advance(TimeSpan.FromMinutes(aheadMinutes));
        foreach (ulong ino in volume.Inodes)
            _ = await archive.RecallAsync(ino);
        volume.Write(13, "old", [1], mtime: 1);
        await archive.ArchiveAsync();
        volume.TotalBlocks = 3;
        var settings = archive.Release with { EmergencyPercent = percent, MinAge = TimeSpan.FromHours(minAgeHours) };
        var releaser = new SpaceReleaser(
            volume, SimulatedVolume.Fsid, settings, [], archive.Contents, archive.Report, time)
        {
            WantedBlocks = () => (ulong)wantedBlocks,
        };

        Assert.That(await releaser.ReleaseAsync(SimulatedArchive.AllShares, CancellationToken.None), Is.EqualTo(1));
        Assert.That(volume.Read(13), Is.Null);
        _ = await releaser.ReleaseAsync(SimulatedArchive.AllShares, CancellationToken.None);

        return string.Join(' ', volume.Inodes.Where(ino => ino != 13 && volume.Read(ino) is null).Order());
    }

    [Test]
    public async Task TimedRule_AfterAClockWasAhead_CountsFromTheCorrectionOrALaterRecall()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        Assert.That(await site.CommandAsync("policy set timed --release 1d"), Is.Zero);
        var corrected = site.Time.GetUtcNow().AddDays(1);
        site.Time.Advance(TimeSpan.FromDays(365));
        site.Volume.Write(20, "new", [1], mtime: site.Time.GetUtcNow().ToUnixTimeSeconds());
        Assert.That(await IsReleasedAtAsync(site, site.Time.GetUtcNow()), Is.False);

        foreach (var start in new[] { corrected, corrected.AddDays(5) })
        {
            Assert.That(await IsReleasedAtAsync(site, start), Is.False);
            Assert.That(await IsReleasedAtAsync(site, start.AddHours(20)), Is.False);
            Assert.That(await IsReleasedAtAsync(site, start.AddHours(30)), Is.True);
            _ = await site.RecallAsync(20);
        }
    }

    [Test]
    public async Task TimedRule_AfterAClockWasBehind_CountsFromTheLastUse()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        Assert.That(await site.CommandAsync("policy set timed --release 1d"), Is.Zero);
        var used = site.Time.GetUtcNow();
        site.Volume.Write(20, "new", [1], mtime: used.ToUnixTimeSeconds());
        Assert.That(await IsReleasedAtAsync(site, used), Is.False);

        Assert.That(await IsReleasedAtAsync(site, used.AddYears(-1)), Is.False);
        Assert.That(await IsReleasedAtAsync(site, used.AddHours(20)), Is.False);
        Assert.That(await IsReleasedAtAsync(site, used.AddHours(30)), Is.True);
    }

    [TestCase(50, 10, 1)]
    [TestCase(50, 10, 3)]
    [TestCase(700, 1, 1)]
    public async Task Releasing_AtStopPercent_Stops(int count, int blocks, int movers)
    {
        var archive = new SimulatedArchive { Volume = { TotalBlocks = (ulong)(count * blocks) } };
        archive.Release = archive.Release with { StartPercent = 41, StopPercent = 40 };
        for (int file = 0; file < count; file++)
            archive.Volume.Write(10 + (ulong)file, $"file{file}", new byte[blocks * 4096], mtime: file);
        await archive.ArchiveAsync();
        var (volume, released) = (archive.Volume, 0);
        for (int mover = 0; mover < movers; mover++)
        {
            var releaser = new SpaceReleaser(
                volume, SimulatedVolume.Fsid, archive.Release, [], archive.Contents, archive.Report, archive.Time);
            var shards = SimulatedArchive.AllShares.Where(shard => shard % movers == mover).ToHashSet();
            released += await releaser.ReleaseAsync(shards, CancellationToken.None);
        }

        Assert.That(released, Is.EqualTo(count * 6 / 10));
        Assert.That(archive.Volume.Read(10), Is.Null);
    }

    [Test]
    public async Task Files_ThatCannotBeReleased_AreExaminedAgainOnlyAfterADelay([Values] bool isPinned)
    {
        var archive = new SimulatedArchive { Volume = { TotalBlocks = 2000, Folder = isPinned ? "" : "/kept/" } };
        var (volume, none) = (archive.Volume, CancellationToken.None);
        for (ulong ino = 10; ino < 1010; ino++)
            volume.Write(ino, $"file{ino}", [1]);
        _ = await volume.SetPinsAsync(volume.Inodes, isPinned, none);
        await archive.ArchiveAsync();
        var settings = archive.Release with { Policies = [new("/kept/") { IsReleased = false }] };
        var releaser = new SpaceReleaser(
            volume, SimulatedVolume.Fsid, settings, [], archive.Contents, archive.Report, archive.Time);
        Assert.That(await releaser.ReleaseAsync(SimulatedArchive.AllShares, none), Is.Zero);
        int found = volume.CountFound;
        Assert.That(await releaser.ReleaseAsync(SimulatedArchive.AllShares, none), Is.Zero);
        Assert.That(volume.CountFound, Is.EqualTo(found));

        volume.Folder = "";
        _ = await volume.SetPinsAsync(volume.Inodes, false, none);
        volume.Write(2000, "new", [1], mtime: 1);
        await archive.ArchiveAsync();
        Assert.That(await releaser.ReleaseAsync(SimulatedArchive.AllShares, none), Is.EqualTo(1));
        archive.Time.Advance(TimeSpan.FromSeconds(10));
        Assert.That(await releaser.ReleaseAsync(SimulatedArchive.AllShares, none), Is.EqualTo(1000));
    }

    [Test]
    public async Task File_PinnedAfterTheLastCheck_IsRecalledOrNamed(
        [Values(10UL, SimulatedVolume.RootIno)] ulong pinned, [Values] bool isStoreDown)
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "file", [1]);
        await archive.ArchiveAsync();
        archive.Volume.Releasing = () =>
        {
            _ = archive.Volume.SetPinsAsync([pinned], true, CancellationToken.None);
            archive.Store.CallsLeft = isStoreDown ? 0 : int.MaxValue;
        };
        Assert.That(await archive.ReleaseAsync(), Is.EqualTo(isStoreDown ? 1 : 0));
        Assert.That(archive.Volume.Read(10), Is.EqualTo(isStoreDown ? null : new byte[] { 1 }));
        Assert.That(archive.Said, Has.Exactly(isStoreDown ? 1 : 0).Contain("must stay online"));
    }

    // Sets the clock, and runs an archiver in each of the next two hours.
    private static async Task<bool> IsReleasedAtAsync(SimulatedSite site, DateTimeOffset time)
    {
        site.Time = new FakeTimeProvider(time);
        for (int run = 0; run < 2; run++)
            Assert.That(await site.CommandAsync("run --once"), Is.Zero);
        return site.Volume.Read(20) is null;
    }

    private static async Task<SimulatedArchive> MakeAsync()
    {
        var archive = new SimulatedArchive();
        archive.Release = archive.Release with { MinAge = TimeSpan.FromDays(1) };
        for (ulong ino = 10; ino < 13; ino++)
            archive.Volume.Write(ino, $"file{ino}", [1], mtime: (long)ino);
        await archive.ArchiveAsync();
        return archive;
    }
}
