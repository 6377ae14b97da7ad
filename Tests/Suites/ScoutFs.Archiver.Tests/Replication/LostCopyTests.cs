using System;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>Missing copies and records are noticed, and needed ones are kept.</summary>
internal sealed class LostCopyTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Loss_OfTheEarlierTwinThatTheTagNames_IsReported([Values] bool isScrub)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var disk = site.Disks['a'];
        _ = await site.ReleaseAsync();
        var last = (await ReadAsync(disk, 10))[^1];
        var twin = await site.Contents.DuplicateAsync(Fsid, 99, last.Copy!, None);
        await CatalogueWriter.AppendAsync(
            disk,
            Fsid,
            [last with { Time = last.Time + 1, Copy = twin }],
            site.Time.GetUtcNow(),
            None);
        await disk.DeleteAsync(last.Copy!.Key, None);
        if (isScrub)
        {
            Assert.That((await site.ScrubAsync()).Unrepaired, Is.EqualTo(1));
        }
        else
        {
            await AddStoreAsync(site);
            _ = await site.ReplicateAsync();
        }

        Assert.That(site.Said, Has.One.Contain("(file10)"));
    }

    [Test]
    public async Task NewStore_WithLossesInManyParts_ScansTheCatalogueOnce()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        string first = site.KeysOf('a').First(Tombstones.IsPart);
        for (ulong ino = 20; ino < 30; ino++)
        {
            site.Write(ino);
            _ = await site.RunOnceAsync();
            site.Volume.ReleaseByHand(ino);
            await site.DamageAsync('a', ino);
        }

        await AddStoreAsync(site);
        int reads = 0;
        site.Disks['a'].Opening = key => reads += key == first ? 1 : 0;
        _ = await site.ReplicateAsync();
        Assert.That(reads, Is.LessThan(10));
    }

    [Test]
    public async Task Release_WhileManyPartsOrAMergedOneArePending_WaitsForTheRecords([Values] bool isMerged)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        site.Disks['b'].Accepts = key => !Tombstones.IsPart(key);
        for (ulong ino = 20; ino < 26; ino++)
        {
            site.Write(ino);
            _ = await site.RunOnceAsync();
        }

        if (isMerged)
            await site.CleanAsync();
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(3), "Only the files that were there before");
    }

    [Test]
    public async Task Clean_OfAnUnlinkedInode_RecordsTheDeletionAndKeepsItsCopy([Values] bool hasContainers)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        _ = await site.ReleaseAsync();
        site.Volume.Delete(11);
        site.Volume.Delete(12);
        _ = site.Volume.Unlinked.Add(10);
        await site.CleanAsync();
        await site.CleanAsync();
        Assert.That((await ReadAsync(site.Disks['a'], 10))[^1].IsGone, Is.True);
        site.Volume.Unlinked.Clear();
        Assert.That(await site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
    }

    [Test]
    public async Task Clean_OfAnUnlinkedInodeWithTwins_KeepsTheCopyThatItsTagNames()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        _ = await site.ReleaseAsync();
        var last = (await ReadAsync(site.Disks['a'], 10))[^1];
        var twin = await site.Contents.DuplicateAsync(Fsid, 99, last.Copy!, None);
        await CatalogueWriter.AppendAsync(
            site.Disks['a'],
            Fsid,
            [last with { Time = last.Time + 1, Copy = twin }],
            site.Time.GetUtcNow(),
            None);
        _ = site.Volume.Unlinked.Add(10);
        await site.CleanAsync();
        site.Volume.Unlinked.Clear();
        Assert.That(await site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
    }

    [Test]
    public async Task Status_AfterARollbackToAnEarlierVersionOfAnOfflineFile_HasAProblem()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var rollBack = site.Disks['a'].TakeBackup();
        site.Volume.Write(10, "file10", [1, 2, 3]);
        _ = await site.RunOnceAsync();
        _ = await site.ReleaseAsync();
        rollBack();
        _ = await site.RunOnceAsync();
        Assert.That((await DamageLedger.ListAsync(site.Disks['a'], Fsid, None)).ContainsKey(DamageLedger.LostFiles));
    }

    [Test]
    public async Task Status_AfterARollbackWithoutLosses_KeepsAnEarlierProblem()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        await site.Disks['a'].WriteTextAsync(StoreKeys.OfVolume(Fsid) + "lost-files", "yes\n", None);
        var rollBack = site.Disks['a'].TakeBackup();
        site.Write(13);
        _ = await site.RunOnceAsync();
        rollBack();
        _ = await site.RunOnceAsync();
        Assert.That(site.Said, Has.Some.Contain("rolled back"));
        Assert.That((await DamageLedger.ListAsync(site.Disks['a'], Fsid, None)).ContainsKey(DamageLedger.LostFiles));
    }

    [Test]
    public async Task Status_AfterATakeOver_HasAProblemIfAnOfflineFileIsUnknown([Values] bool isOffline)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        _ = await site.ReleaseAsync();
        site.Write(13);
        if (isOffline)
            site.Volume.ReleaseByHand(13);
        site.Volume.OtherMark = ("other", (await site.Volume.GetSpaceAsync(None)).CommittedSeq + 1);
        await ArchiveAccess.TakeOverAsync(site.Volume, site.Contents.Store, None);
        Assert.That(
            (await DamageLedger.ListAsync(site.Disks['a'], Fsid, None)).ContainsKey(DamageLedger.LostFiles),
            Is.EqualTo(isOffline));
    }

    [Test]
    public async Task Status_AfterTheOnlyFilledStoreWasRemoved_HasAProblem()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        _ = await site.ReleaseAsync();
        await AddStoreAsync(site);
        (site.Names, site.Abandoned) = ("b", ["a"]);
        _ = await site.InitAsync();
        _ = await site.RunOnceAsync();
        _ = await site.ScrubAsync();
        Assert.That(
            (await DamageLedger.ListAsync(site.Disks['b'], Fsid, None)).Values,
            Has.One.Contain("lacks the data of offline files"));
    }

    [Test]
    public async Task Recall_WithADamagedOffsetInTheMap_Fails()
    {
        var archive = new SimulatedArchive();
        byte[] data = new byte[3 * 4096];
        data[4096] = 1;
        archive.Volume.Write(10, "sparse", data);
        var inode = (await archive.Volume.FindInodeAsync(10, None))! with { OnlineBlocks = 1 };
        var copy = (await archive.Contents.CopyAsync(Fsid, inode, null, None))!;
        archive.Volume.SetTag(10, new FileTag { Copy = copy });
        archive.Volume.ReleaseByHand(10);
        Assert.That(Encoding.ASCII.GetString(archive.Store.Objects[copy.MapKey]), Does.StartWith("4096 "));
        "8192"u8.CopyTo(archive.Store.Objects[copy.MapKey]);
        _ = await Assert.ThrowsAsync<DamagedCopyException>(() => archive.RecallAsync(10));
    }

    [Test]
    public async Task Replication_BesideAnArchiverThatSortsFirst_IsLedByOneThatCanDoIt([Values] bool isOld)
    {
        var store = new SimulatedStore();
        string flag = isOld ? "" : ""","replicates":true""";
        await store.WriteTextAsync(
            StoreKeys.Movers(Fsid) + "a.json", $$"""{"beat":1,"positions":[]{{flag}}}""", None);
        var group = new MoverGroup(store, Fsid, "b", TimeProvider.System);
        await group.BeatAsync(new ChangePositions(), None);
        Assert.That((group.Alive.Count, group.LeadsReplication), Is.EqualTo((2, isOld)));
    }

    private static async Task AddStoreAsync(SimulatedSite site)
    {
        (site.Disks['b'], site.Names) = (new SimulatedStore(), "ab");
        _ = await site.InitAsync();
    }

    private static async Task<InodeRecord[]> ReadAsync(SimulatedStore disk, ulong ino) =>
        await CatalogueReader.ReadAsync(disk, await CatalogueReader.ListAsync(disk, Fsid, None), null, None)
            .Where(record => record.Ino == ino)
            .ToArrayAsync();
}
