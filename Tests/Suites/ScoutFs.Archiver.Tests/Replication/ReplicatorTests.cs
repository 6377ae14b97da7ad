using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>Stores become equal, whichever is behind, with files in containers and in objects of their own.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class ReplicatorTests(bool hasContainers)
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly ulong[] Three = [10, 11, 12];
    private static readonly ulong[] Four = [10, 11, 12, 13];

    [Test]
    public async Task MergedPart_ThatIsLostBeforeItsReplication_IsRepairedFromItsSources([Values] bool isDamaged)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        site.Clean = site.Clean with { Keep = TimeSpan.FromDays(30) };
        await site.CleanAsync();
        site.Volume.Delete(10);
        foreach (string part in site.KeysOf('a').Where(ObjectKind.Part.Has))
        {
            if (isDamaged)
                site.Disks['a'].Damage(part);
            else
                await site.Disks['a'].DeleteAsync(part, default);
        }

        _ = await site.ReplicateAsync();
        Assert.That(await site.CommandAsync("verify"), Is.EqualTo(1));
        Assert.That(await site.CommandAsync("verify"), Is.Zero);
        foreach (char name in site.Names)
            Assert.That(await site.ListIntactAsync(name), Does.Contain(10));
    }

    [Test]
    public async Task MergedPart_ThatIsLostInAFormatWithoutReceipts_IsReplacedByItsSources(
        [Values(1, 2)] int merges, [Values("ab", "abc")] string names)
    {
        var site = await SimulatedSite.BeginAsync(names, hasContainers, format: hasContainers ? 2 : 1);
        site.Clean = site.Clean with { Keep = TimeSpan.FromDays(30) };
        for (int merge = 0; merge < merges; merge++)
            await site.CleanAsync();
        site.Volume.Delete(10);
        var merged = site.KeysOf('a').Where(ObjectKind.Part.Has).Except(site.KeysOf('b')).ToList();
        Assert.That(merged, Is.Not.Empty);
        foreach (string part in merged)
            await site.Disks['a'].DeleteAsync(part, default);

        Assert.That(await site.ReplicateAsync());
        foreach (char name in site.Names)
            Assert.That(await site.ListIntactAsync(name), Does.Contain(10));
    }

    [Test]
    public async Task RunOnce_WithThreeStores_MakesEachACompleteArchive()
    {
        var site = await SimulatedSite.BeginAsync("abc", hasContainers);
        await AssertEqualAsync(site, Three);
        Assert.That(await VolumeRecord.ListAsync(site.Disks['c'], None), Has.Count.EqualTo(1));
        foreach (string key in site.KeysOf('a'))
            Assert.That(site.Disks['c'].Objects[key].AsSpan().SequenceEqual(site.Disks['a'].Objects[key]), key);
        Assert.That(site.Said, Is.Empty);
    }

    [Test]
    public async Task Replica_ThatFailsAtEachCall_NeverHasARecordWithoutItsData()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        site.Write(13);
        await site.ArchiveAsync();
        var restore = site.Disks['b'].TakeBackup();
        for (int calls = 0; ; calls++)
        {
            restore();
            site.Disks['b'].CallsLeft = calls;
            bool isDone = await site.ReplicateAsync();
            site.Disks['b'].CallsLeft = int.MaxValue;
            bool hasParts = !site.KeysOf('a').Where(Tombstones.IsPart).Except(site.KeysOf('b')).Any();
            if (hasParts || isDone)
                Assert.That(await site.ListIntactAsync('b'), Is.EqualTo(Four));
            if (isDone)
                break;
        }
    }

    [Test]
    public async Task Copy_DamagedBeforeReplication_IsMadeAgainFromTheVolume()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        site.Write(13);
        site.Write(14);
        await site.ArchiveAsync();
        await site.DamageAsync('a', 13);
        Assert.That(await site.RunOnceAsync());
        Assert.That(await site.RunOnceAsync());
        await AssertEqualAsync(site, [.. Four, 14]);
        Assert.That(site.Said, Has.One.Contain("(file13)").And.Contain("copied again"));
    }

    [Test]
    public async Task NewStore_WhenEachOtherHasDamage_GetsIntactCopiesOfOfflineFiles()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(3));
        await site.DamageAsync('a', 10);
        await site.DamageAsync('b', 12);
        (site.Disks['c'], site.Names) = (new SimulatedStore(), "abc");
        Assert.That(await site.InitAsync(), Is.Empty);
        Assert.That(await site.RunOnceAsync());
        Assert.That(await site.ListIntactAsync('c'), Is.EqualTo(Three));
    }

    [Test]
    public async Task Copy_LostInEveryStore_IsReportedAndCostsOnlyItsFile()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        _ = await site.ReleaseAsync();
        await site.DamageAsync('a', 11);
        (site.Disks['b'], site.Names) = (new SimulatedStore(), "ab");
        _ = await site.InitAsync();
        Assert.That(await site.RunOnceAsync(), Is.False);
        Assert.That(await site.ListIntactAsync('b'), Is.EqualTo([10UL, 12UL]));
        Assert.That(site.Said, Has.Some.Contain("(file11)").And.Contain("every store"));
    }

    [Test]
    public async Task Store_ReplacedOrRolledBack_IsFilledWithOfflineFiles(
        [Values('a', 'b')] char name, [Values] bool isReplaced)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        var restore = site.Disks[name].TakeBackup();
        site.Write(13);
        _ = await site.RunOnceAsync();
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(4));
        restore();
        if (isReplaced)
        {
            site.Disks[name] = new SimulatedStore();
            Assert.That(await site.InitAsync(), Has.One.Contain($"--replace {name}"), "Its disk may not be mounted");
            Assert.That(site.Disks[name].Objects, Is.Empty);
            Assert.That(await site.InitAsync($"{name}"), Is.Empty);
        }

        Assert.That(await site.RunOnceAsync());
        await AssertEqualAsync(site, Four);
        Assert.That(await site.VerifyAsync(), Is.EqualTo((0L, 0L)));
    }

    [Test]
    public async Task Replica_PromotedWhileBehind_GetsWhatItLacksFromTheVolume()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        site.Write(13);
        await site.ArchiveAsync();
        site.Disks['b'].Accepts = key => !key.Contains("/contents/", StringComparison.Ordinal);
        Assert.That(await site.RunOnceAsync(), Is.False);
        site.Disks['b'].Accepts = _ => true;
        site.Names = "b";
        Assert.That(site.RunOnceAsync, Throws.TypeOf<StoreException>().With.Message.Contain("init"));
        site.Abandoned = ["a"];
        _ = await site.InitAsync();
        Assert.That(await site.RunOnceAsync());
        Assert.That(await site.ListIntactAsync('b'), Is.EqualTo(Four));
    }

    [Test]
    public async Task Clean_WhileAStoreIsAway_ReachesItLater()
    {
        var site = await SimulatedSite.BeginAsync("abc", hasContainers);
        _ = await site.ReleaseAsync();
        string[] before = site.KeysOf('c');
        site.Volume.Delete(11);
        site.Volume.Delete(12);
        await site.CleanAsync();
        site.Disks['c'].CallsLeft = 0;
        Assert.That(await site.RunOnceAsync(), Is.False);
        Assert.That(site.KeysOf('b'), Is.EqualTo(site.KeysOf('a')));
        site.Disks['c'].CallsLeft = int.MaxValue;
        Assert.That(await site.RunOnceAsync());
        await AssertEqualAsync(site, [10]);
        Assert.That(site.KeysOf('c').Intersect(before).Count(), Is.EqualTo(hasContainers ? 0 : 1));
        Assert.That(site.Disks['a'].Objects.Keys, Has.None.Contain("/deleted/"));
    }

    [Test]
    public async Task Clean_BeforeAnHeirAppears_ReachesAStoreWhenTheHeirHasExpired()
    {
        const ulong Heir = 0xdef;
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        string[] data = [.. site.KeysOf('b').Where(StoreKeys.IsOfContents)];
        site.Volume.Delete(11);
        site.Volume.Delete(12);
        await site.CleanAsync();
        await VolumeRecord.AddHeirAsync(site.Contents.Store, SimulatedVolume.Fsid, Heir, None);
        Assert.That(await site.ReplicateAsync());
        Assert.That(site.KeysOf('b'), Is.SupersetOf(data));

        await new Retirement(SimulatedVolume.Fsid, 0, 0, HasExpired: true).WriteAsync(site.Contents.Store, Heir, None);
        Assert.That(await site.ReplicateAsync());
        await AssertEqualAsync(site, [10]);
        Assert.That(site.KeysOf('b').Intersect(data).Count(), Is.EqualTo(hasContainers ? 0 : 1));
        Assert.That(site.Disks['a'].Objects.Keys, Has.None.Contain("/deleted/"));
    }

    [Test]
    public async Task Replica_WhenTheResultOfACleaningIsLost_KeepsItsCopies(
        [Values("contents", "catalogue")] string lost)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        _ = await site.ReleaseAsync();
        site.Volume.Delete(11);
        site.Volume.Delete(12);
        await site.CleanAsync();
        foreach (string key in site.KeysOf('a').Where(key => key.Split('/')[2] == lost))
        {
            if (lost == "contents")
                await site.Disks['a'].DeleteAsync(key, None);
            else
                site.Disks['a'].Damage(key);
        }

        _ = await site.RunOnceAsync();
        Assert.That(await site.ListIntactAsync('b'), Does.Contain(10UL));
        Assert.That(await site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
    }

    [Test]
    public async Task Replica_ThatDeniesDeleting_DoesNotBringOldPartsBack()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        site.Disks['b'].DeniesDeleting = true;
        string[] old = [.. site.KeysOf('b').Where(Tombstones.IsPart)];
        site.Volume.Delete(11);
        await site.CleanAsync();
        Assert.That(await site.RunOnceAsync());
        Assert.That(await site.RunOnceAsync());
        Assert.That(site.KeysOf('a').Intersect(old), Is.Empty);
        Assert.That(site.KeysOf('b'), Is.SupersetOf(old));
    }

    [Test]
    public async Task Union_OfAStoreThatIsBehindAndOneWithADamagedPart_HasAllRecords()
    {
        var site = await SimulatedSite.BeginAsync("abc", hasContainers);
        var restore = site.Disks['b'].TakeBackup();
        site.Write(13);
        _ = await site.RunOnceAsync();
        restore();
        foreach (string part in site.KeysOf('b').Where(Tombstones.IsPart))
            site.Disks['b'].Damage(part);
        site.Disks['a'].CallsLeft = 0;
        var union = await UnionStore.OfAvailableAsync(site.Contents.Store.Set, site.Said.Add, None);
        await using var catalogue = await CatalogueSnapshot.TakeAsync(union, SimulatedVolume.Fsid, None);
        var inos = await catalogue.ReadAsync(gap => Assert.Fail(gap.Message), None)
            .Select(record => record.Ino).ToListAsync();
        Assert.That(inos, Is.SupersetOf(Four));
        Assert.That(site.Said.Single(), Does.Contain("\"a\" is left out"));
    }

    [Test]
    [CancelAfter(300_000)]
    public async Task Archiver_WhileRunning_ReplicatesInTheBackground(CancellationToken cancellationToken)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers);
        site.Write(13);
        await site.ArchiveAsync();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var time = new SteppedTime { Calendar = site.Time };
        using var mover = site.MakeMover(time);
        var running = mover.RunAsync(ending.Token);
        await time.StepUntilAsync(
            async () => running.IsCompleted || (await site.ListIntactAsync('b')).Count >= 4, cancellationToken);
        await ending.CancelAsync();
        await running;
        Assert.That(await site.ListIntactAsync('b'), Is.EqualTo(Four));
    }

    private static async Task AssertEqualAsync(SimulatedSite site, ulong[] intact)
    {
        foreach (char name in site.Names)
        {
            Assert.That(await site.ListIntactAsync(name), Is.EqualTo(intact), $"Store {name}");
            Assert.That(
                site.KeysOf(name).Where(Tombstones.IsPart), Is.EqualTo(site.KeysOf('a').Where(Tombstones.IsPart)));
        }
    }
}
