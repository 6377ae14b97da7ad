using System;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Archiver.Accounting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Commands;

/// <summary>Reports of usage say when they are incomplete.</summary>
[NonParallelizable]
internal sealed class QuotaCommandsTests
{
    [Test]
    public async Task Report_WithFilesThatNoArchiverHasReached_Warns([Values("quota list", "usage")] string line)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        Assert.That(await site.CommandAsync("quota set 1G --user 0"), Is.Zero);
        Assert.That(await site.CommandAsync("run --once"), Is.Zero);
        Assert.That(await ReportAsync(), Does.Not.Contain("not counted").And.Not.Contain("archiver"));

        site.Write(20);
        Assert.That(await ReportAsync(), Does.Contain("files are not counted yet"));

        // A command begins an hour later.
        async Task<string> ReportAsync()
        {
            var time = new FakeTimeProvider(site.Time.GetUtcNow() + TimeSpan.FromHours(1));
            await new MoverGroup(site.Contents.Store, SimulatedVolume.Fsid, "other", time).BeatAsync(new(), default);
            return (await site.CaptureAsync(line, null, default)).Text;
        }
    }

    [Test]
    public async Task Recount_WhileAFileFails_StaysUnfinished()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        Assert.That(await site.CommandAsync("run --once"), Is.Zero);
        Assert.That(await site.CommandAsync("usage --set-depth 1"), Is.Zero);
        site.Volume.Oversized = 10;
        _ = await site.CommandAsync("run --once");
        Assert.That((await site.CaptureAsync("usage", null, default)).Text, Does.Not.Contain("All changes are"));

        site.Volume.Oversized = null;
        Assert.That(await site.CommandAsync("run --once"), Is.Zero);
        Assert.That((await site.CaptureAsync("usage", null, default)).Text, Does.Contain("All changes are counted"));
    }

    [Test]
    public async Task Backfill_WhileAFileFails_StaysUnfinished()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        Assert.That(await site.CommandAsync("run --once"), Is.Zero);
        await FolderRecount.InvalidateAsync(site.Volume, default);
        site.Volume.Oversized = 10;
        _ = await site.CommandAsync("run --once");
        Assert.That((await site.CaptureAsync("usage", null, default)).Text, Does.Not.Contain("All changes are"));

        site.Volume.Oversized = null;
        Assert.That(await site.CommandAsync("run --once"), Is.Zero);
        Assert.That((await site.CaptureAsync("usage", null, default)).Text, Does.Contain("All changes are counted"));
    }

    [Test]
    [Platform("Linux", Reason = "The simulated mount point is no absolute path on Windows.")]
    public async Task SetDepth_WithADeeperDirectory_ChangesNothing()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var record = new InodeRecord { Ino = 0, Time = 0, Mode = 0x41ed };
        var (ino, _) = await site.Volume.CreateAsync(SimulatedVolume.RootIno, "top", record, default);
        await site.Volume.SetAttributesAsync(ino, record, default);

        var (exitCode, text) = await site.CaptureAsync("usage --set-depth 0 /mnt/top", null, default);
        Assert.That(exitCode, Is.Not.Zero);
        Assert.That(text, Does.Contain("Folders are counted down to level 0"));
        Assert.That((await site.Volume.GetPolicyAsync(isFresh: true, default)).FolderDepth, Is.EqualTo(2));
    }
}
