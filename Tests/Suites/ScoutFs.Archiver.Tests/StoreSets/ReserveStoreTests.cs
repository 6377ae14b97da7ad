using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.StoreSets;

public sealed class ReserveStoreTests
{
    [Test]
    public async Task Store_ThatIsFull_TakesNoCopiesUntilItIsCleaned(
        [Values] bool hasContainers, [Values(0u, 9999u)] uint below)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        (site.Reserve, site.Clean) = ((30_000, 30_000), site.Clean with { RewriteBelow = below });
        for (ulong ino = 20; ino < 40; ino++)
            site.Write(ino);
        Assert.That(await site.CommandAsync("run --once"), Is.Zero);
        site.Disks['a'].Capacity = site.Disks['a'].UsedBytes - 1;
        for (ulong ino = 22; ino < 40; ino++)
            site.Volume.Delete(ino);
        site.Write(50);
        Assert.That((await site.CommandAsync("run --once"), await site.CommandAsync("status")), Is.EqualTo((1, 1)));
        foreach (string line in (string[])["clean", "clean", "run --once", "verify", "status"])
            Assert.That(await site.CommandAsync(line), Is.Zero, line);
    }

    [Test]
    public async Task Cleaning_WithoutSpaceToRepack_SaysSo()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: true);
        site.Volume.Delete(10);
        site.Volume.Delete(11);
        site.Disks['a'].Accepts = key => StoreKeys.IsOfContents(key)
            ? throw new StoreException("No space left.") { IsFull = true }
            : true;
        await site.CleanAsync();

        var result = await new CatalogueCleaner(site.Volume, site.Contents.Store, site.Clean, site.Time)
            .CleanAsync(SimulatedVolume.Fsid, isDry: false, null, default);

        Assert.That(result.Notices, Has.One.Contain("no space to repack"));
    }

    [Test]
    public async Task FurtherStore_TooFullToCatchUp_IsReportedAndCleaned([Values] bool hasContainers)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        site.Disks['b'].Capacity = site.Disks['b'].UsedBytes + 4000;
        site.Write(20);
        Assert.That((await site.CommandAsync("run --once"), await site.CommandAsync("status")), Is.EqualTo((1, 1)));
        for (ulong ino = 10; ino < 13; ino++)
            site.Volume.Delete(ino);
        _ = await site.CommandAsync("clean");
        Assert.That((await site.CommandAsync("clean"), await site.CommandAsync("status")), Is.EqualTo((0, 0)));
        Assert.That(await site.ListIntactAsync('b'), Is.EqualTo([20]));
    }
}
