using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>A store leaves the archive only without a loss, or with a record of it.</summary>
internal sealed class RemovalPlannerTests
{
    [Test]
    public async Task Store_WithTheOnlyRecordOfADeletedFile_StaysUntilItIsReplicated([Values] bool isKnown)
    {
        var site = await BeginBehindAsync();
        (site.Names, site.Earlier) = ("b", isKnown ? site.Earlier : []);
        await AssertRefusedAsync(site, "behind");

        site.Names = "ab";
        Assert.That(await site.ReplicateAsync());
        site.Names = "b";
        _ = await site.InitAsync();
        Assert.That(await site.RunOnceAsync());
        await AssertVerdictAsync(site, 0);
    }

    [Test]
    public async Task Store_WithTheOnlyIntactEarlierVersion_Stays([Values] bool hasContainers, [Values] bool isKnown)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        await site.DamageAsync('a', 10);
        site.Volume.Write(10, "file10", SimulatedSite.DataOf(20));
        _ = await site.RunOnceAsync();
        (site.Names, site.Earlier) = ("a", isKnown ? site.Earlier : []);

        await AssertRefusedAsync(site, "file10");
    }

    [Test]
    public async Task Store_WithTheOnlyRecordsOfAnotherVolume_Stays()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        var other = new SimulatedVolume { CommitsByItself = true, OwnFsid = 0xdef000000 };
        other.Write(10, "other", SimulatedSite.DataOf(10));
        site.Disks['b'].CallsLeft = 0;
        _ = await site.RunOnceOnAsync(other);
        (site.Disks['b'].CallsLeft, site.Names) = (int.MaxValue, "b");

        await AssertRefusedAsync(site, "def000000");
    }

    [Test]
    public async Task Store_ThatIsAbandoned_LeavesAnAcceptedLoss()
    {
        var site = await BeginBehindAsync();
        (site.Names, site.Abandoned) = ("b", ["a"]);
        _ = await site.InitAsync();
        _ = await site.RunOnceAsync();

        await AssertVerdictAsync(site, 0);
        var heir = new SimulatedVolume { CommitsByItself = true, OwnFsid = 0xdef000000 };
        Assert.That(site.Said, Has.Some.Contain("may be missing"));
        Assert.That(await site.CommandAsync("rebuild /mnt --at 2026-01-01T00:30Z", heir), Is.EqualTo(1));
        Assert.That(heir.Inodes.Count(), Is.EqualTo(4));
    }

    [Test]
    public async Task FormerFirstStore_ThatIsAway_IsMissedUntilItIsBackOrGivenUp([Values] bool returns)
    {
        var site = await BeginBehindAsync();
        (site.Names, site.Disks['a'].CallsLeft) = ("ba", 0);
        _ = await site.InitAsync();
        _ = await site.RunOnceAsync();
        site.Names = "b";
        await AssertRefusedAsync(site, "behind");

        (site.Names, site.Disks['a'].CallsLeft) = ("ba", int.MaxValue);
        site.Disks['a'] = returns ? site.Disks['a'] : new SimulatedStore();
        _ = await site.InitAsync("a");
        _ = await site.RunOnceAsync();
        await AssertVerdictAsync(site, returns ? 0 : 1);

        Assert.That(await site.CommandAsync("verify --accept-loss"), Is.Zero);
        await AssertVerdictAsync(site, 0);
    }

    // Only the store "a" has a file that was deleted.
    private static async Task<SimulatedSite> BeginBehindAsync()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        site.Clean = site.Clean with { Keep = TimeSpan.FromDays(30) };
        site.Write(13);
        await site.ArchiveAsync();
        site.Volume.Delete(13);
        site.Time.Advance(TimeSpan.FromHours(1));
        return site;
    }

    private static Task AssertRefusedAsync(SimulatedSite site, string reason) =>
        Assert.ThatAsync(() => site.InitAsync(), Throws.TypeOf<NodeException>().With.Message.Contain(reason));

    private static async Task AssertVerdictAsync(SimulatedSite site, int exitCode)
    {
        Assert.That(await site.CommandAsync("verify"), Is.EqualTo(exitCode));
        Assert.That(await site.CommandAsync("status"), Is.EqualTo(exitCode));
    }
}
