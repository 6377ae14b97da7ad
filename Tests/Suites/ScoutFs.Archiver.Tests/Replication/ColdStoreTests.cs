using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>Buckets whose file data goes cold.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class ColdStoreTests(bool hasContainers)
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Release_OfVerifiedColdCopies_NeedsNoRestore([Values("a", "ab")] string names)
    {
        var site = await BeginAsync(names);
        foreach (var disk in site.Disks.Values)
            disk.Freeze();
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(3));
        Assert.That(site.Disks.Values.SelectMany(disk => disk.Restores), Is.Empty);
    }

    [Test]
    public async Task Release_OfATruncatedColdCopy_CopiesTheFileAgain()
    {
        var site = await BeginAsync("a");
        await site.Disks['a'].WriteTextAsync((await site.CopyOfAsync(10)).Key, "cut", None);
        site.Disks['a'].Freeze();
        _ = await site.ReleaseAsync();
        Assert.That(site.Volume.Read(10), Is.Not.Null);
        Assert.That(site.Said, Has.Some.Contain("copied again"));
    }

    [Test]
    public async Task Release_OfAColdCopyThatLacksOnlyItsEnd_DoesNotCountIt([Values(1, 512)] int cut)
    {
        var site = await BeginAsync("a");
        var (disk, key) = (site.Disks['a'], (await site.CopyOfAsync(10)).Key);
        _ = await disk.WriteAsync(key, 0, [disk.Objects[key][..^cut]], mayReplace: true, None);
        disk.Freeze();

        _ = await site.ReleaseAsync();

        Assert.That(site.Volume.Read(10), Is.Not.Null);
    }

    [Test]
    public async Task Release_OfCopiesThatWereNotReadBack_WaitsForTheirRestore(
        [Values("a", "ab")] string names, [Values] bool isColdImmediately)
    {
        var site = await BeginAsync(names);
        _ = await site.ReleaseAsync();
        var disk = site.Disks[names[^1]];
        if (isColdImmediately)
            disk.Freeze();
        site.Archive = site.Archive with { ReadsBack = isColdImmediately };
        site.Write(13);
        site.Write(14);
        Assert.That(await site.RunOnceAsync());
        disk.Freeze();
        Assert.That(await site.ReleaseAsync(), Is.Zero);
        Assert.That(disk.Restores, Has.Count.EqualTo(hasContainers ? 1 : 2));

        disk.IsTiered = false;
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(2));
        site.Volume.Delete(13);
        site.Volume.Delete(14);
        await site.CleanAsync();
        _ = await site.RunOnceAsync();
        Assert.That(disk.Objects.Keys, Has.None.Contain("/unverified/"));
    }

    [Test]
    public async Task Release_OfACopyThatWasBadBeforeItWentCold_DoesNotCountIt()
    {
        var site = await BeginAsync("a");
        await site.DamageAsync('a', 10);
        var check = await CopyCheck.BeginAsync(site.Contents, null, None);
        _ = await check.InspectAsync(await site.CopyOfAsync(10), null, isQuick: false, None);
        site.Disks['a'].Freeze();
        _ = await site.ReleaseAsync();
        Assert.That(site.Volume.Read(10), Is.Not.Null);
    }

    // The notes of many files are found by one listing, which must not be older than their batch.
    [Test]
    public async Task Release_RightAfterAnotherProcessHasFoundDamage_DoesNotCountTheCopy()
    {
        var site = await BeginAsync("a");
        ulong[] inos = [.. Enumerable.Sequence(20UL, 59UL, 1UL)];
        Array.ForEach(inos, site.Write);
        await site.ArchiveAsync();
        var releaser = new SpaceReleaser(
            site.Volume, SimulatedVolume.Fsid, site.Release, [], site.Contents, site.Report, site.Time);
        await releaser.ReleaseNowAsync(await site.Volume.DescribeAsync(inos[..20], None), None);
        Assert.That(site.Volume.Read(inos[0]), Is.Null);

        await site.DamageAsync('a', inos[^1]);
        await UnverifiedCopies.AddBadAsync(site.Disks['a'], (await site.CopyOfAsync(inos[^1])).Key, None);
        site.Disks['a'].Freeze();
        await releaser.ReleaseNowAsync(await site.Volume.DescribeAsync(inos[20..], None), None);
        Assert.That(site.Volume.Read(inos[^1]), Is.Not.Null);
    }

    [Test]
    public async Task Release_OfACopyThatWasRepairedBeforeItWentCold_CountsIt()
    {
        var site = await BeginAsync("a");
        await site.DamageAsync('a', 10);
        Assert.That((await site.VerifyAsync()).Repaired, Is.Positive);
        await site.ArchiveAsync();
        site.Disks['a'].Freeze();

        _ = await site.ReleaseAsync();

        Assert.That(site.Volume.Read(10), Is.Null);
    }

    [Test]
    public async Task Verify_OfALostFileWhoseCopyHasGoneCold_KeepsTheLossOnRecord()
    {
        var site = await BeginAsync("a");
        _ = await site.ReleaseAsync();
        await site.DamageAsync('a', 10);
        Assert.That((await site.VerifyAsync()).Faults, Is.Positive);
        site.Disks['a'].Freeze();
        Assert.That((await site.VerifyAsync()).Faults, Is.Positive);
        Assert.That(
            (await DamageLedger.ListAsync(
                site.Disks['a'], SimulatedVolume.Fsid, None)).ContainsKey(DamageLedger.LostFiles));
    }

    [Test]
    public async Task Copies_InATierThatReadsWouldWarm_AreReadOnlyByVerify()
    {
        var site = await BeginAsync("a");
        var read = new List<string>();
        (site.Disks['a'].IsTiered, site.Disks['a'].Opening) = (true, read.Add);
        Assert.That((await site.ScrubAsync()).Unrepaired, Is.Zero);
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(3));
        site.Volume.Delete(10);
        site.Volume.Delete(11);
        await site.CleanAsync();
        Assert.That(read.Where(StoreKeys.IsOfContents), Is.Empty);
        _ = await site.VerifyAsync();
        Assert.That(read.Where(StoreKeys.IsOfContents), Is.Not.Empty);
    }

    [Test]
    public async Task Replication_OfColdCopiesWithoutAnIndex_RequestsTheirRestore()
    {
        var site = await BeginAsync("a");
        _ = await site.ReleaseAsync();
        foreach (string key in site.KeysOf('a').Where(ObjectKind.Index.Has))
            await site.Disks['a'].DeleteAsync(key, None);
        site.Disks['a'].Freeze();
        (site.Names, site.Disks['b']) = ("ab", new SimulatedStore());
        _ = await site.InitAsync();

        Assert.That(await site.ReplicateAsync(), Is.False);

        Assert.That(site.Disks['a'].Restores, Is.Not.Empty);
    }

    [Test]
    public void Restores_BeyondTheLimit_WaitForEarlierOnes()
    {
        var time = new FakeTimeProvider();
        var restores = new PendingRestores(time, TimeSpan.FromDays(2));
        Assert.That(
            Enumerable.Range(0, PendingRestores.MaxCount + 5).Count(i => restores.TryAdd($"{i}")),
            Is.EqualTo(PendingRestores.MaxCount));
        restores.Remove("0");
        Assert.That((restores.TryAdd("1"), restores.TryAdd("next")), Is.EqualTo((false, true)));
        time.Advance(TimeSpan.FromDays(3));
        Assert.That(restores.TryAdd("1"));
    }

    private Task<SimulatedSite> BeginAsync(string names) =>
        SimulatedSite.BeginAsync(names, hasContainers, isBucket: true);
}
