using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>Release, recall, verify and scrub with several stores.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class CopyCheckTests(bool hasContainers)
{
    [Test]
    public async Task Release_BeforeReplication_Waits([Values] bool isDataThere)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        site.Write(13);
        site.Disks['b'].Accepts = key => isDataThere && !Tombstones.IsPart(key);
        Assert.That(await site.RunOnceAsync(), Is.False);
        site.Disks['b'].Accepts = _ => true;
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(3));
        Assert.That(site.Said, Has.Some.Contain("has not reached"));
        _ = await site.RunOnceAsync();
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(1));
    }

    [Test]
    public async Task Release_WithADamagedCopy_RepairsItFirst([Values("a", "b", "ab")] string damaged)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        foreach (char name in damaged)
            await site.DamageAsync(name, 11);
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(2));
        _ = await site.RunOnceAsync();
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(1));
        Assert.That(await site.ListIntactAsync('a'), Has.Count.EqualTo(3));
        Assert.That(await site.ListIntactAsync('b'), Has.Count.EqualTo(3));
    }

    [TestCase(3, "", ExpectedResult = 0)]
    [TestCase(2, "", ExpectedResult = 3)]
    [TestCase(1, "b", ExpectedResult = 0)]
    [TestCase(1, "c", ExpectedResult = 3)]
    public async Task<int> Release_WhileOneOfThreeStoresIsAway_FollowsTheSettings(int copies, string stores)
    {
        var site = await SimulatedSite.BeginAsync("abc", hasContainers);
        site.Release = site.Release with { Copies = copies, Stores = [.. stores.Select(name => $"{name}")] };
        site.Disks['b'].CallsLeft = 0;
        return await site.ReleaseAsync();
    }

    [Test]
    public async Task Recall_WhenTheFirstStoreFails_UsesTheNext(
        [Values("away", "empty", "damaged", "cold")] string fault)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        _ = await site.ReleaseAsync();
        await BreakAsync(site, 'a', fault);
        Assert.That(await site.RecallAsync(12), Is.EqualTo(SimulatedSite.DataOf(12)));
        Assert.That(site.Disks['a'].Restores, Is.Empty);
    }

    [Test]
    public async Task Recall_WhenAllStoresFail_IsALossOnlyIfThatIsProven(
        [Values("away", "empty", "damaged", "cold")] string fault)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        _ = await site.ReleaseAsync();
        await BreakAsync(site, 'a', "damaged");
        await BreakAsync(site, 'b', fault);
        var failure = await Assert.CatchAsync(() => site.RecallAsync(12));
        Assert.That(ArchiveReader.IsLoss(failure), Is.EqualTo(fault == "damaged"));
        Assert.That(site.Disks['b'].Restores.Count > 0, Is.EqualTo(fault == "cold"));
    }

    [Test]
    public async Task Verify_WithDamageInEachStore_RepairsOfflineFiles()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        _ = await site.ReleaseAsync();
        await site.DamageAsync('a', 10);
        await site.DamageAsync('b', 12);
        site.Disks['b'].Damage(site.KeysOf('b').First(Tombstones.IsPart));
        Assert.That(await site.VerifyAsync(), Is.EqualTo((3L, 3L)));
        Assert.That(await site.VerifyAsync(), Is.EqualTo((0L, 0L)));
        site.Disks['b'].CallsLeft = 0;
        Assert.That(await site.VerifyAsync(), Is.EqualTo((1L, 0L)));
    }

    [Test]
    public async Task Scrub_Interrupted_ContinuesAndRepairsEarlierVersionsToo()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        await site.DamageAsync('b', 10);
        await site.DamageAsync('a', 11);
        await site.DamageAsync('b', 11);
        await site.DamageAsync('a', 12);
        site.Volume.Write(12, "file12", [1]);
        _ = await site.RunOnceAsync();
        var half = await site.ScrubAsync(inodes: 2);
        Assert.That((half.NextIno, half.Copies, half.Repaired), Is.EqualTo((11UL, 2L, 1L)));
        var whole = await site.ScrubAsync();
        Assert.That((whole.NextIno, whole.Copies, whole.Unrepaired), Is.EqualTo((0UL, 8L, 0L)));
        Assert.That(whole.Repaired, Is.EqualTo(hasContainers ? 3 : 4), "A container is repaired as a whole");
        Assert.That(await site.ScrubAsync(), Is.EqualTo(whole), "The next one is not due");
        _ = await site.RunOnceAsync();
        site.Time.Advance(TimeSpan.FromDays(1));
        var next = await site.ScrubAsync();
        Assert.That((next.Copies, next.Repaired, next.Unrepaired), Is.EqualTo((8L, 0L, 0L)));
    }

    [Test]
    public async Task Scrub_OfAnOnlyStore_CountsWhatItCannotRepair()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        _ = await site.ReleaseAsync();
        await site.DamageAsync('a', 11);
        Assert.That((await site.ScrubAsync()).Unrepaired, Is.EqualTo(1));
        Assert.That(site.Said, Has.One.Contain("(file11)").And.Contain("offline"));
    }

    [Test]
    public async Task Recall_FromTheSecondStore_QueuesTheRepairOfTheFirst()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        _ = await site.ReleaseAsync();
        await site.DamageAsync('a', 11);
        var contents = site.Contents;
        _ = await new ContentsRecall(site.Volume, contents).RecallAsync(11, 0, long.MaxValue, CancellationToken.None);
        Assert.That(contents.Store.Set.Damage.Suspects.Values.Single().Ino, Is.EqualTo(11));
    }

    private static async Task BreakAsync(SimulatedSite site, char name, string fault)
    {
        if (fault == "away")
            site.Disks[name].CallsLeft = 0;
        else if (fault == "empty")
            site.Disks[name] = new SimulatedStore();
        else if (fault == "damaged")
            await site.DamageAsync(name, 12);
        else
            site.Disks[name].Opening = Freeze;

        static void Freeze(string key)
        {
            if (key.Contains("/contents/", StringComparison.Ordinal))
                throw new StoreException("It is cold.") { IsCold = true };
        }
    }
}
