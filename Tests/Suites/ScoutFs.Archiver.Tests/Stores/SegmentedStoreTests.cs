using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>Files above the object size limit of a store.</summary>
internal sealed class SegmentedStoreTests
{
    private const ulong Ino = 13;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly byte[] Data = [.. Enumerable.Range(0, 400_001).Select(i => (byte)(i % 251))];

    [Test]
    public async Task File_AboveTheLimit_IsArchivedReplicatedRecalledAndCleaned([Values("a", "b", "ab")] string limited)
    {
        var site = await BeginAsync(limited);
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(4));
        Assert.That(await site.VerifyAsync(), Is.EqualTo((0L, 0L)));
        site.Disks[limited[0] == 'a' ? 'b' : 'a'].CallsLeft = 0;
        Assert.That((await site.RecallAsync(Ino)).AsSpan().SequenceEqual(Data));

        site.Disks['a'].CallsLeft = site.Disks['b'].CallsLeft = int.MaxValue;
        site.Volume.Delete(Ino);
        await site.CleanAsync();
        Assert.That(await site.RunOnceAsync());
        Assert.That(site.Disks.Values.SelectMany(KeysOf), Is.Empty);
    }

    [Test]
    public async Task Object_OfAnOfflineFile_IsRepairedByTheScrub(
        [Values("/segments/", "/manifests/")] string folder, [Values] bool isMissing)
    {
        var site = await BeginAsync("ab");
        _ = await site.ReleaseAsync();
        string key = KeysOf(site.Disks['a']).First(key => key.Contains(folder, StringComparison.Ordinal));
        if (isMissing)
            await site.Disks['a'].DeleteAsync(key, None);
        else
            site.Disks['a'].Damage(key);
        var scrub = await site.ScrubAsync();
        Assert.That((scrub.Repaired, scrub.Unrepaired), Is.EqualTo((1L, 0L)));
        site.Disks['b'].CallsLeft = 0;
        Assert.That((await site.RecallAsync(Ino)).AsSpan().SequenceEqual(Data));
    }

    [Test]
    public async Task Manifest_ThatCannotBeParsed_IsRepairedByTheScrub([Values("", "garbage")] string text)
    {
        var site = await BeginAsync("ab");
        _ = await site.ReleaseAsync();
        await site.Disks['a'].WriteTextAsync(SegmentManifest.KeyOf((await site.CopyOfAsync(Ino)).Key), text, None);
        var scrub = await site.ScrubAsync();
        Assert.That((scrub.Repaired, scrub.Unrepaired), Is.EqualTo((1L, 0L)));
    }

    [Test]
    public async Task Replacement_InterruptedAtEachCall_KeepsTheCopyAndLeavesNothingAfterCleaning()
    {
        var site = await BeginAsync("a");
        var (disk, copy) = (site.Disks['a'], await site.CopyOfAsync(Ino));
        var inode = (await site.Volume.FindInodeAsync(Ino, None))!;
        var store = new StoreSet(null, [new StoreSettings("/a", null, "", "")], _ => disk, site.Time).First;
        var contents = site.Contents.ForStore(store);
        _ = await contents.CopyAsync(SimulatedVolume.Fsid, inode, null, None);
        int count = KeysOf(disk).Length;
        for (int calls = 0; calls < 40; calls++)
        {
            disk.CallsLeft = calls;
            Task copying = contents.CopyAsync(SimulatedVolume.Fsid, inode, null, None);
            await copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            disk.CallsLeft = int.MaxValue;
            await store.DropUnfinishedAsync(DateTime.MaxValue, None);
            Assert.That(await contents.FindFaultAsync(copy, None), Is.Null);
            Assert.That(KeysOf(disk), Has.Length.EqualTo(count));
        }
    }

    [Test]
    public async Task Cleaning_LeftoverNoteAndDamagedManifest_KeepsTheSegments()
    {
        var site = await BeginAsync("a");
        var (disk, copy) = (site.Disks['a'], await site.CopyOfAsync(Ino));
        string key = SegmentManifest.KeyOf(copy.Key);
        var manifest = SegmentManifest.TryParse((await disk.ReadTextAsync(key, None))!)!;
        await disk.WriteTextAsync($"unfinished/{manifest.Id:n}", $"{copy.Key} 0\n", None);
        await disk.WriteTextAsync(key, "damaged", None);

        var store = new StoreSet(null, [new StoreSettings("/a", null, "", "")], _ => disk, site.Time).First;
        await store.DropUnfinishedAsync(DateTime.MaxValue, None);

        await disk.WriteTextAsync(key, manifest.ToText(), None);
        Assert.That(await site.Contents.ForStore(store).FindFaultAsync(copy, None), Is.Null);
    }

    [Test]
    public async Task File_AboveTheLimitInFormat1_IsNotSplit()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var disk = site.Disks['a'];
        var mark = await StoreMark.ReadAsync(disk, None);
        await (mark with { Format = 1 }).WriteAsync(disk, None);
        disk.MaxObjectBytes = 90_000;
        site.Volume.Write(Ino, "large", Data);
        _ = await site.RunOnceAsync();
        Assert.That(KeysOf(disk), Is.Empty);
        Assert.That(site.Said, Has.Some.Contain("EntityTooLarge"));
    }

    private static string[] KeysOf(SimulatedStore disk) =>
    [
        .. disk.Objects.Keys.Where(key => key.Split('/').Intersect(["segments", "manifests", "unfinished"]).Any()),
    ];

    private static async Task<SimulatedSite> BeginAsync(string limited)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        foreach (char name in limited)
            site.Disks[name].MaxObjectBytes = 90_000;
        site.Volume.Write(Ino, "large", Data);
        Assert.That(await site.RunOnceAsync());
        return site;
    }
}
