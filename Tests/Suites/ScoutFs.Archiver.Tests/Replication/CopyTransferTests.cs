using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>Repairs of copies that consist of several pieces or objects.</summary>
internal sealed class CopyTransferTests
{
    [Test]
    public async Task File_WithOtherDamageInEachStore_IsRecalledAndRepaired()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        byte[] data = new byte[ContentsPiece.MaxBytes + 10];
        data.AsSpan().Fill(7);
        site.Volume.Write(13, "large", data);
        _ = await site.RunOnceAsync();
        site.Volume.ReleaseByHand(13);
        var copy = await site.CopyOfAsync(13);
        byte[] map = site.Disks['a'].Objects[copy.MapKey];
        map[20] = (byte)(map[20] == '0' ? '1' : '0');
        site.Disks['a'].Objects[copy.Key][0] ^= 1;
        site.Disks['b'].Objects[copy.Key][^1] ^= 1;
        Assert.That((await site.RecallAsync(13)).AsSpan().SequenceEqual(data));
        site.Volume.ReleaseByHand(13);
        Assert.That(await site.VerifyAsync(), Is.EqualTo((2L, 2L)));
        Assert.That(site.Disks['b'].Objects[copy.Key].AsSpan().SequenceEqual(data));
    }

    [Test]
    public async Task Container_CorruptedOnItsWayToAStore_IsReplicatedAgain()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: true);
        site.Write(13);
        site.Write(14);
        await site.ArchiveAsync();
        var (disk, copy) = (site.Disks['b'], await site.CopyOfAsync(13));
        disk.Opening = key =>
        {
            if (key == copy.Key && disk.Objects.TryGetValue(key, out byte[]? bytes))
                bytes[copy.Offset] = 0;
        };
        Assert.That(await site.ReplicateAsync(), Is.False);
        disk.Opening = _ => { };
        Assert.That(await site.ReplicateAsync(), Is.True);
        Assert.That(await site.ListIntactAsync('b'), Does.Contain(13UL));
    }

    [Test]
    public async Task Verify_WhenTheTagNamesALostTwinOfTheRecordedCopy_UsesTheRecordedOne()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var tag = (await site.Volume.FindTagAsync(10, default))!;
        site.Volume.ReleaseByHand(10);
        site.Volume.SetTag(10, tag with { Copy = tag.Copy! with { Key = tag.Copy.Key + "0" } });
        _ = await site.RunOnceAsync();
        var parts = await CatalogueReader.ListAsync(site.Disks['a'], SimulatedVolume.Fsid, default);
        var last = await CatalogueReader.ReadAsync(
            site.Disks['a'], parts, null, default).LastAsync(one => one.Ino == 10);
        await CatalogueWriter.AppendAsync(
            site.Disks['a'],
            SimulatedVolume.Fsid,
            [last with { Time = last.Time + 1, Copy = tag.Copy }],
            site.Time.GetUtcNow(),
            default);

        _ = await site.VerifyAsync();
        Assert.That(await site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
    }

    [Test]
    public async Task NewStore_AfterADamagedMemberWasCopiedAgain_ReportsNoLoss()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: true);
        await site.DamageAsync('a', 10);
        Assert.That(await site.VerifyAsync(), Is.EqualTo((1L, 1L)));
        _ = await site.RunOnceAsync();
        site.Said.Clear();

        (site.Disks['b'], site.Names) = (new SimulatedStore(), "ab");
        _ = await site.InitAsync();
        Assert.That(await site.RunOnceAsync(), Is.True);
        Assert.That(site.Said, Has.None.Contain("damaged"));
        Assert.That(await site.ListIntactAsync('b'), Does.Contain(10UL));
    }

    [Test]
    public async Task Index_Damaged_IsRepaired([Values('a', 'b')] char name)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: true);
        site.Disks[name].Objects[(await site.CopyOfAsync(10)).Keys[1]][^6] ^= 1;
        Assert.That(await site.VerifyAsync(), Is.EqualTo((1L, 1L)));
        Assert.That(await site.VerifyAsync(), Is.EqualTo((0L, 0L)));
    }

    [Test]
    public async Task Container_DamagedAfterOnlyTheOtherStoreWasRepacked_IsRepaired()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: true);
        _ = await site.ReleaseAsync();
        site.Disks['b'].DeniesDeleting = true;
        site.Volume.Delete(10);
        site.Volume.Delete(11);
        await site.CleanAsync();
        await site.DamageAsync('b', 12);
        Assert.That(await site.VerifyAsync(), Is.EqualTo((1L, 1L)));
        Assert.That(await site.ListIntactAsync('b'), Is.EqualTo([12UL]));
    }
}
