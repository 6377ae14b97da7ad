using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>An administrator can give up lost history, and nothing else.</summary>
internal sealed class AbandonedCopiesTests
{
    [Test]
    public async Task LostHistory_ThatIsGivenUp_IsNoFault([Values] bool hasContainers, [Values] bool isDeleted)
    {
        var site = await BeginDamagedAsync("a", hasContainers);
        if (isDeleted)
            site.Volume.Delete(10);
        else
            site.Volume.Write(10, "file10", SimulatedSite.DataOf(20));
        _ = await site.RunOnceAsync();
        _ = await site.ReleaseAsync();
        Assert.That(await site.CommandAsync("verify"), Is.EqualTo(1));

        Assert.That(await site.CommandAsync("verify --accept-loss"), Is.Zero);
        Assert.That((await site.ScrubAsync()).Unrepaired, Is.Zero);
        Assert.That(await site.CommandAsync("status"), Is.Zero);

        site.Disks['b'] = new SimulatedStore();
        foreach (string names in new[] { "ab", "b" })
        {
            (site.Names, site.Disks['a'].CallsLeft) = (names, names == "b" ? 0 : int.MaxValue);
            _ = await site.InitAsync();
            Assert.That(await site.RunOnceAsync());
            Assert.That(await site.CommandAsync("verify"), Is.Zero);
        }
    }

    [Test]
    public async Task Version_ThatCameBack_IsAFaultWhenItIsLostAgain()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        string key = (await site.CopyOfAsync(10)).Key;
        site.Volume.Delete(10);

        // Each step flips the same bit.
        foreach (var (line, exitCode) in new[] { ("verify --accept-loss", 0), ("verify", 0), ("verify", 1) })
        {
            site.Disks['a'].Damage(key);
            Assert.That(await site.CommandAsync(line), Is.EqualTo(exitCode));
        }
    }

    [Test]
    public async Task LostData_OfAnOfflineFile_CannotBeGivenUp()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        _ = await site.ReleaseAsync();
        await site.DamageAsync('a', 10);

        Assert.That(await site.CommandAsync("verify --accept-loss"), Is.EqualTo(1));
        Assert.That(await site.CommandAsync("status"), Is.EqualTo(1));
    }

    [Test]
    public async Task History_ThatAnUnavailableStoreMayHave_IsNotGivenUp()
    {
        var site = await BeginDamagedAsync("ab", hasContainers: false);
        site.Volume.Delete(10);
        site.Disks['b'].CallsLeft = 0;

        Assert.That(await site.CommandAsync("verify --accept-loss"), Is.EqualTo(1));
        Assert.That(site.Disks['a'].Objects.Keys, Has.None.Contain("abandoned"));
    }

    private static async Task<SimulatedSite> BeginDamagedAsync(string names, bool hasContainers)
    {
        var site = await SimulatedSite.BeginAsync(names, hasContainers);
        site.Clean = site.Clean with { Keep = TimeSpan.FromDays(30) };
        await site.DamageAsync('a', 10);
        return site;
    }
}
