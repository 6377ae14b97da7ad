using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>A small file that was copied again has a new key, which the catalogue must lead to.</summary>
internal sealed class RepairedMemberTests
{
    [Test]
    public async Task Release_OfARepairedFile_WaitsForItsRecord()
    {
        var site = await BeginDamagedAsync();
        var releaser = new SpaceReleaser(
            site.Volume, SimulatedVolume.Fsid, site.Release, [], site.Contents, site.Report, site.Time);
        var releasing = new FileReleasing(site.Volume, releaser, new([]), site.Time);
        foreach (var expected in new[] { FileOutcome.Failed, FileOutcome.Done })
        {
            FileOutcome? outcome = null;
            await releasing.RunAsync(
                await site.Volume.DescribeAsync([10], default), (_, result) => outcome = result.Outcome, default);
            Assert.That(outcome, Is.EqualTo(expected));
            await site.ArchiveAsync();
        }
    }

    [Test]
    public async Task State_FromBeforeTheRepair_UsesTheNewCopy()
    {
        var site = await BeginDamagedAsync();
        Assert.That(await site.CommandAsync("verify"), Is.EqualTo(1));
        await site.ArchiveAsync();
        var repaired = await site.CopyOfAsync(10);
        var history = await PathHistory.FindAsync(
            new(site.Contents.Store, SimulatedVolume.Fsid), ["file10"], NameRules.Exact, default);
        Assert.That(history.At(site.Time.GetUtcNow().ToUnixTimeSeconds() - 60)!.Copy, Is.EqualTo(repaired));

        var heir = new SimulatedVolume { CommitsByItself = true, OwnFsid = 0xdef000000 };
        Assert.That(await site.CommandAsync("rebuild /mnt --at 2026-01-01T00:30Z", heir), Is.Zero);
        var files = await heir.DescribeAsync([.. heir.Inodes], default);
        Assert.That(files.Select(file => file.Tag?.Copy?.Key), Does.Contain(repaired.Key));
    }

    private static async Task<SimulatedSite> BeginDamagedAsync()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: true);
        site.Clean = site.Clean with { Keep = TimeSpan.FromDays(30) };
        await site.DamageAsync('a', 10);
        site.Time.Advance(TimeSpan.FromHours(1));
        return site;
    }
}
