using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.StoreSets;

/// <summary>What any command has found is repaired, or shows in the status.</summary>
public sealed class DamageLedgerTests
{
    [Test]
    public async Task Part_ThatIsUnreadable_IsReadElsewhereAndReportedUntilRepaired([Values] bool isReadOnly)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: true);
        var disk = site.Disks['a'];
        string part = site.KeysOf('a').Where(Tombstones.IsPart).MaxBy(key => disk.Objects[key].Length)!;
        byte[] bad = disk.Objects[part];
        disk.Opening = key => _ = key == part && disk.Objects[key] == bad
            ? throw new StoreException("Input/output error.") { IsUnreadable = true }
            : 0;
        disk.Accepts = _ => isReadOnly ? throw new StoreException("Read-only.") : true;
        Assert.That(await site.CommandAsync("status"), Is.Zero);
        Assert.That(await site.CommandAsync("clean --dry-run"), Is.Zero);
        Assert.That(await site.CommandAsync("status"), Is.EqualTo(1));
        disk.Accepts = _ => true;
        Assert.That(await site.CommandAsync("verify"), Is.EqualTo(1));
        Assert.That(disk.Objects[part], Is.Not.SameAs(bad));
        Assert.That(await site.CommandAsync("status"), Is.Zero);
    }

    [Test]
    public async Task Damage_OfAnEarlierVersion_IsNotClearedByVerify()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        await site.DamageAsync('a', 10);
        site.Write(10);
        _ = await site.RunOnceAsync();
        _ = await site.ScrubAsync();
        Assert.That((await site.CommandAsync("verify"), await site.CommandAsync("status")), Is.EqualTo((1, 1)));
    }

    [Test]
    public async Task Copy_ThatTheFirstStoreDenies_DoesNotEndTheCheck()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        string denied = (await site.CopyOfAsync(10)).Key;
        await site.DamageAsync('b', 12);
        site.Disks['a'].Opening = key => _ = key == denied ? throw new StoreException("Access denied.") : 0;
        Assert.That((await site.VerifyAsync(), await site.CommandAsync("status")), Is.EqualTo(((2, 1), 1)));
    }

    [Test]
    public async Task Status_WhileTheNodeHasAProblem_IsUnhealthy()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        site.Volume.Node = site.Volume.Node with { Problems = [new("metadata-corrupt", "A block is corrupt.")] };
        Assert.That(await site.CommandAsync("status"), Is.EqualTo(1));
    }
}
