using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Verifying;

namespace ScoutFs.Archiver.Tests.Sharing;

internal sealed class SharedPassTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly ulong[] Ends = [10, 11, KeyRanges.LastIno];

    [Test]
    public async Task Slice_OfAnotherWorker_IsTakenOnlyWhenThatHasStoppedOrIsSilent()
    {
        using var store = new SimulatedStore();
        var (frozen, time) = (new FakeTimeProvider(), new FakeTimeProvider());
        var first = await SharedPass.BeginAsync(store, Fsid, "test", ("", 0, Ends), frozen, default);
        var second = (await SharedPass.ListAsync(store, Fsid, "test", time, default))[0];
        await using (var stopped = await first.TryTakeAsync(default))
            stopped!.State = "half";

        Assert.That(await FinishNextAsync(), Is.EqualTo("0 half"));
        await using var silent = await first.TryTakeAsync(default);
        Assert.That(await FinishNextAsync(), Is.EqualTo("12 "));
        Assert.That(await FinishNextAsync(), Is.Null);
        time.Advance(TimeSpan.FromMinutes(10));
        Assert.That(second.Describe(), Is.EqualTo("66 % done, about 5 min left"));
        Assert.That(await FinishNextAsync(), Is.EqualTo("11 "));
        Assert.That(second.IsDone);

        async Task<string?> FinishNextAsync()
        {
            await using var slice = await second.TryTakeAsync(default);
            await (slice?.CompleteAsync("", default) ?? Task.CompletedTask);
            return slice is null ? null : $"{slice.Low} {slice.State}";
        }
    }

    [Test]
    public async Task Verify_Resumed_SkipsFinishedWorkAndKeepsItsFaults([Values(1, 0)] int faults)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var (store, last) = (site.Contents.Store, await site.CopyOfAsync(12));
        _ = await site.ReleaseAsync();
        if (faults > 0)
            await site.DamageAsync('a', 10);
        _ = await SharedPass.BeginAsync(store, Fsid, "verify", ("losses", 0, Ends), site.Time, default);
        site.Disks['a'].Opening = key => _ = key == last.Key ? throw new OperationCanceledException() : 0;
        await Assert.ThatAsync(ResumeAsync, Throws.InstanceOf<OperationCanceledException>());
        site.Disks['a'].Opening = _ => { };
        if (faults == 0)
            await store.Set.Damage.RecordAsync(Fsid, DamageLedger.LostFiles, default);

        var (all, own) = await ResumeAsync();

        Assert.That((all.Copies, all.Faults, own.Copies, own.Faults), Is.EqualTo((3, faults, 1, 0)));
        Assert.That((await DamageLedger.ListAsync(store, Fsid, default)).ContainsKey(DamageLedger.LostFiles));
        Assert.That((await ResumeAsync()).Own.Copies, Is.EqualTo(3), "a finished pass is not resumed");

        async Task<(CheckTotals All, CheckTotals Own)> ResumeAsync()
        {
            var check = new ArchiveCheck(site.Volume, store, Fsid, site.Archive, _ => { }, site.Time);
            var shared = new SharedCheck(store, Fsid, check, site.Time);
            _ = await shared.TryResumeAsync(default);
            return (await shared.RunAsync(new(), default), check.Totals);
        }
    }

    [Test]
    public async Task Slices_OfAFewLargeFiles_FollowTheirData()
    {
        using var store = new SimulatedStore();
        await store.EnsureMarkAsync();
        var files = Enumerable.Range(101, 48).Select(ino => SampleRecords.File((ulong)ino, 1))
            .Select(file => file with { Copy = file.Copy! with { Bytes = 1 << 30 } });
        await CatalogueWriter.AppendAsync(store, Fsid, [.. files], default, default);
        await using var catalogue = await CatalogueSnapshot.TakeAsync(store, Fsid, KeyRanges.None, default);

        Assert.That(await catalogue.SliceCopiesAsync(0, default), Is.EqualTo([116UL, 132UL, KeyRanges.LastIno]));
    }

    [Test]
    public async Task Verify_OfSomeFiles_ReadsOnlyTheirCopies()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        await site.DamageAsync('a', 10);
        await site.DamageAsync('a', 11);
        var check = new ArchiveCheck(site.Volume, site.Contents.Store, Fsid, site.Archive, _ => { }, site.Time);
        await using var catalogue = await CatalogueSnapshot.TakeAsync(site.Disks['a'], Fsid, KeyRanges.None, default);

        await check.BeginAsync(checksParts: false, default);
        await check.CheckFilesAsync(catalogue, [11, 12], new(), default);

        Assert.That((check.CountCopies, check.FaultCount, check.RepairedCount), Is.EqualTo((2, 1, 1)));
    }

    [Test]
    public async Task Scrub_ContinuedByAFollower_IsSummedUpByTheLeader()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        await site.DamageAsync('a', 12);
        Assert.That((await site.ScrubAsync(inodes: 2)).Copies, Is.EqualTo(1));
        using var replicator = new Replicator(site.Volume, Fsid, site.Contents, site.Archive, _ => { }, site.Time);
        var follower = new Scrubber(
            site.Volume, Fsid, site.Contents, replicator, new(TimeSpan.FromDays(1), 0), site.Report, site.Time);

        _ = await follower.StepAsync(() => true, default, isLeader: () => false);
        var state = await site.ScrubAsync(inodes: 0);

        Assert.That((state.NextIno, state.Copies, state.Repaired), Is.EqualTo((0, 3, 1)));
    }

    [Test]
    public async Task Replication_ByShards_CopiesEachObjectOnce()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        site.Write(20);
        await site.ArchiveAsync();
        var (contents, counts) = (site.Contents, new List<long>());
        foreach (var shards in SimulatedArchive.AllShares.GroupBy(shard => shard % 3))
        {
            using var replicator = new Replicator(site.Volume, Fsid, contents, site.Archive, _ => { }, site.Time);
            Assert.That(
                await replicator.HelpAsync(contents.Store.Set.All[1], shards.ToHashSet(), default), Is.Null);
            counts.Add(replicator.ObjectCount);
        }

        Assert.That(counts, Is.EquivalentTo([0L, 0L, 1L]));
        Assert.That(site.KeysOf('b'), Is.EqualTo(site.KeysOf('a')));
    }
}
