using System;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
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
}
