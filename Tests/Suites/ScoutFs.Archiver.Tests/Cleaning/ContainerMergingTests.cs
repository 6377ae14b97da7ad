using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Verifying;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Archiver.Tests.Cleaning;

/// <summary>Five containers have lost two of their three members each.</summary>
internal sealed class ContainerMergingTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly ulong[] Kept = [10, 13, 16, 19, 22];

    private SimulatedSite _site = null!;

    [Test]
    public async Task Clean_OverTheLifeOfTheMembers_MergesRepacksAndDeletesInAllStores([Values] bool isIncremental)
    {
        await BeginAsync("ab");
        Assert.That((await CleanAsync(isIncremental)).MergedCount, Is.EqualTo(5));
        _ = await _site.RunOnceAsync();
        (_site.Names, _site.Disks['c']) = ("abc", new SimulatedStore());
        _ = await _site.InitAsync();
        foreach (int count in (int[])[5, 2, 0])
        {
            Delete(Kept[count..]);
            _ = await CleanAsync(isIncremental);
            _ = await CleanAsync(isIncremental);
            Assert.That(await _site.RunOnceAsync(), string.Join('\n', _site.Said));
            foreach (char store in "abc")
            {
                Assert.That(await _site.ListIntactAsync(store), Is.EqualTo(Kept[..count]));
                Assert.That(KeysIn(store, "tar"), Has.Length.EqualTo(store == 'c' ? count : Math.Min(count, 1)));
                Assert.That(KeysIn(store, "forwards"), Has.Length.EqualTo(store == 'c' ? 0 : count));
            }

            Assert.That(await _site.VerifyAsync(), Is.EqualTo((0, 0)));
        }
    }

    [Test]
    public async Task Clean_InFormat4_MergesOnlyAfterTheUpgrade()
    {
        await BeginAsync("a", format: 4);
        Assert.That(await CleanAsync(), Has.Property("RepackedCount").EqualTo(5).And.Property("MergedCount").Zero);
        _ = await FormatUpgrade.RunAsync(_site.Contents.Store, _site.Time, default);
        Assert.That((await CleanAsync()).MergedCount, Is.EqualTo(5));
        Assert.That(await _site.RecallAsync(16), Is.EqualTo(SimulatedSite.DataOf(16)));
    }

    // The first store is from a backup.
    [Test]
    public async Task Upgrade_BesideAStoreOfALaterFormat_GivesThatToAll()
    {
        await BeginAsync("ab", format: 4);
        var mark = await StoreMark.ReadAsync(_site.Disks['b'], default);
        await (mark with { Format = StoreMark.PlacementFormat }).WriteAsync(_site.Disks['b'], default);
        _ = await FormatUpgrade.RunAsync(_site.Contents.Store, _site.Time, default);
        foreach (var disk in _site.Disks.Values)
            Assert.That(await StoreMark.HasPlacementAsync(disk, default), disk.Name);
    }

    [Test]
    public async Task Merge_KilledAtAnyCall_LosesNothingAndLeaksNoData([Values('a', 'b')] char failing)
    {
        await BeginAsync("ab");
        Action[] restores = [_site.Volume.TakeSnapshot(), .. _site.Disks.Values.Select(disk => disk.TakeBackup())];
        for (var (calls, isDone) = (0, false); !isDone; calls += TestSize.Of(7, 1))
        {
            Array.ForEach(restores, restore => restore());
            _site.Disks[failing].CallsLeft = calls;
            await ((Task)CleanAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (isDone, _site.Disks['a'].CallsLeft) = (_site.Disks['a'].CallsLeft >= 0, int.MaxValue);
            _ = await _site.ReplicateAsync();
            isDone &= _site.Disks['b'].CallsLeft >= 0;
            _site.Disks['b'].CallsLeft = int.MaxValue;
            Assert.That(await _site.ListIntactAsync('a'), Is.EqualTo(Kept), $"call {calls}");
            _ = await CleanAsync();
            _ = await _site.ReplicateAsync();
            Assert.That(await _site.ListIntactAsync('a'), Is.EqualTo(Kept), $"call {calls}");
            Assert.That(await _site.ListIntactAsync('b'), Is.EqualTo(Kept), $"call {calls}");
            Delete(Kept);
            await _site.CleanAsync();
            Assert.That(KeysIn('a', "tar"), Is.Empty, $"call {calls}");
        }
    }

    // Format 4 only repacks. The calls are counted from the write of the first index.
    [Test]
    public async Task Clean_AfterAPowerFailureThatUndoesOneFolder_FindsNoDamage(
        [Values(4, StoreMark.CurrentFormat)] int format, [Values("indexes", "tar", "forwards")] string undone)
    {
        await BeginAsync("a", format);
        var disk = _site.Disks['a'];
        Action[] restores = [_site.Volume.TakeSnapshot(), disk.TakeBackup()];
        for (var (calls, isDone) = (0, false); !isDone; calls += calls < 10 ? 1 : TestSize.Of(7, 1))
        {
            Array.ForEach(restores, restore => restore());
            await disk.FlushAsync(default);
            disk.Accepts = key =>
            {
                if (ObjectKind.Index.Has(key))
                    disk.CallsLeft = Math.Min(disk.CallsLeft, calls);
                return true;
            };
            await ((Task)CleanAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (isDone, disk.CallsLeft, disk.Accepts) = (disk.CallsLeft >= 0, int.MaxValue, _ => true);
            disk.LosePower(key => key.Split('/').Contains(undone));
            Assert.That(await _site.ListIntactAsync('a'), Is.EqualTo(Kept), $"call {calls}");
            var cleaner = NewCleaner();
            _ = await cleaner.CleanAsync(Fsid, isDry: false, null, default);
            Assert.That(cleaner.Damage, Is.Empty, $"call {calls}");
            Assert.That(await _site.ListIntactAsync('a'), Is.EqualTo(Kept), $"call {calls}");
        }
    }

    [Test]
    public async Task Merge_AtAnyCallOfAnotherProcess_LosesNothing([Values] bool isReader)
    {
        await BeginAsync("a", format: isReader ? 4 : 5);
        if (isReader)
            _ = await CleanAsync();
        _ = await FormatUpgrade.RunAsync(_site.Contents.Store, _site.Time, default);
        var (restore, copy) = (_site.Disks['a'].TakeBackup(), await _site.CopyOfAsync(13));
        for (var (calls, hasRun) = (1, true); hasRun; calls += isReader ? 1 : TestSize.Of(7, 1))
        {
            restore();
            hasRun = false;
            _site.Interleave(calls, async () => hasRun = await CleanAsync() is not null);
            if (!isReader)
                _ = await CleanAsync();
            Assert.That(await _site.Contents.FindFaultAsync(copy, default), Is.Null, $"call {calls}");
            Assert.That(await _site.ListIntactAsync('a'), Is.EqualTo(Kept), $"call {calls}");
        }
    }

    [Test]
    public async Task Merge_WithADamagedSource_LeavesOnlyThatOne()
    {
        await BeginAsync("a");
        await _site.DamageAsync('a', 16);
        Assert.That((await CleanAsync()).MergedCount, Is.EqualTo(4));
        Assert.That(KeysIn('a', "tar"), Has.Member((await _site.CopyOfAsync(16)).Key));
    }

    [Test]
    public async Task Merge_InAStoreThatDropsForwards_KeepsTheSources()
    {
        await BeginAsync("a");
        _site.Disks['a'].Accepts = key => !key.Contains("/forwards/", StringComparison.Ordinal);
        Assert.That((await CleanAsync()).MergedCount, Is.Zero);
        Assert.That(await _site.ListIntactAsync('a'), Is.EqualTo(Kept));
    }

    [Test]
    public async Task Verify_AfterDamageToAMerge_RepairsItFromTheOtherStore(
        [Values("member", "tar", "indexes", "forwards")] string lost, [Values('a', 'b', 'c')] char damaged)
    {
        // The store c is added later, so its containers are not merged.
        await BeginAsync(damaged == 'c' ? "a" : "ab");
        _ = await CleanAsync();
        if (damaged == 'c')
            (_site.Names, _site.Disks['c'], damaged) = ("ac", new SimulatedStore(), 'a');
        _ = await _site.InitAsync();
        _ = await _site.RunOnceAsync();
        if (lost == "member")
            await _site.DamageAsync(damaged, 16);
        foreach (string key in KeysIn(damaged, lost))
            await _site.Disks[damaged].DeleteAsync(key, default);
        var (faults, repaired) = await _site.VerifyAsync();
        Assert.That(faults, Is.Positive.And.EqualTo(repaired));
        Assert.That(await _site.VerifyAsync(), Is.EqualTo((0, 0)));
        _ = await CleanAsync();
        Assert.That(await _site.ListIntactAsync(damaged), Is.EqualTo(Kept));
    }

    [Test]
    public async Task MergedContainer_ThatOnlyAFurtherStoreHas_IsDeletedWithItsLastMember()
    {
        await BeginAsync("ab");
        var rollBack = _site.Disks['a'].TakeBackup();
        _ = await CleanAsync();
        _ = await _site.ReplicateAsync();
        rollBack();
        foreach (int count in (int[])[5, 0])
        {
            _ = await _site.ReplicateAsync();
            Delete(Kept[count..]);
            await _site.CleanAsync();
            _ = await _site.ReplicateAsync();
            Assert.That(await _site.ListIntactAsync('b'), Is.EqualTo(Kept[..count]));
        }

        Assert.That(KeysIn('b', "tar"), Is.Empty);
    }

    [Test]
    public async Task Verify_WithOneStore_RepairsForwardsThatACleaningDidNotNeed()
    {
        await BeginAsync("a");
        _ = await CleanAsync();
        Array.ForEach(KeysIn('a', "forwards"), _site.Disks['a'].Damage);
        _ = await CleanAsync();
        Assert.That(await _site.VerifyAsync(), Is.EqualTo((5, 5)));
        Assert.That(await _site.ListIntactAsync('a'), Is.EqualTo(Kept));
    }

    [Test]
    public async Task Rebuild_WithLostForwards_FindsAllCopies()
    {
        await BeginAsync("a");
        _ = await CleanAsync();
        Array.ForEach(KeysIn('a', "forwards"), _site.Disks['a'].Damage);
        using var volume = new SimulatedVolume { CommitsByItself = true };
        await new VolumeRebuild(volume, _site.Disks['a'], _ => { }).RunAsync(Fsid, Fsid + 9, long.MaxValue, 1, default);
        Assert.That(await _site.ListIntactAsync('a'), Is.EqualTo(Kept));
    }

    [Test]
    public async Task Replica_WhoseRecordsNameWhatTheFirstStoreHasDropped_KeepsIt([Values(0, 1)] int keptCount)
    {
        await BeginAsync("ab");
        _ = await CleanAsync();
        _ = await _site.ReplicateAsync();
        Delete(Kept[keptCount..]);
        await _site.CleanAsync();
        var deleted = await Tombstones.ListAsync(_site.Disks['a'], Fsid, default);
        _ = await new ReplicaCleaner(_site.Contents.Store.Set.All[1], Fsid, _site.Time)
            .ApplyAsync([.. deleted.Where(StoreKeys.IsOfContents)], [], default);
        Assert.That(await _site.ListIntactAsync('b'), Is.EqualTo(Kept));
    }

    [Test]
    public async Task Member_ThatOnlyAnotherInodeNames_IsKept([Values] bool isIncremental)
    {
        await BeginAsync("a");
        _ = await CleanAsync();
        var copy = await _site.CopyOfAsync(13);
        _site.Volume.Write(70_000, "restored", []);
        var record = SampleRecords.File(70_000, 1) with { Copy = copy };
        await CatalogueWriter.AppendAsync(_site.Disks['a'], Fsid, [record], default, default);
        Delete(Kept);
        _ = await CleanAsync(isIncremental);
        Assert.That((await CleanAsync(isIncremental)).ForgottenCount, Is.EqualTo(4));
        Assert.That(await _site.Contents.FindFaultAsync(copy, default), Is.Null);
    }

    [Test]
    public async Task Restore_OfAllMergedMembers_IsRequestedOnce()
    {
        await BeginAsync("a");
        _ = await CleanAsync();
        var contents = _site.Contents;
        foreach (ulong ino in Kept)
            await contents.RequestRestoreAsync(await _site.CopyOfAsync(ino), default);
        Assert.That(_site.Disks['a'].Restores, Is.EqualTo(KeysIn('a', "tar")).And.Count.EqualTo(1));
    }

    [Test]
    public async Task Salvage_WithoutACatalogue_NamesTheOrigins()
    {
        await BeginAsync("a");
        _ = await CleanAsync();
        using var empty = new SimulatedStore();
        await using var catalogue = await CatalogueSnapshot.TakeAsync(empty, Fsid, default);
        var records = await new CopySalvage(_site.Disks['a'], Fsid, catalogue, Assert.Fail)
            .FindMembersAsync([], default);
        var copies = await Task.WhenAll(Kept.Select(_site.CopyOfAsync));
        Assert.That(records.Select(record => record.Copy?.Key), Is.EquivalentTo(copies.Select(copy => copy.Key)));
    }

    private async Task BeginAsync(string stores, int format = StoreMark.CurrentFormat)
    {
        _site = await SimulatedSite.BeginAsync(stores, hasContainers: true, format);
        foreach (ulong ino in Kept[1..])
        {
            Array.ForEach([ino, ino + 1, ino + 2], _site.Write);
            _ = await _site.RunOnceAsync();
        }

        Assert.That(await _site.ReleaseAsync(), Is.EqualTo(15));
        Delete(Kept.SelectMany(ino => (ulong[])[ino + 1, ino + 2]));
        _ = await CleanAsync();
        _ = await _site.RunOnceAsync();
    }

    private void Delete(IEnumerable<ulong> inos)
    {
        foreach (ulong ino in inos)
            _site.Volume.Delete(ino);
        _site.Volume.TouchRoot();
    }

    private string[] KeysIn(char store, string folder) =>
        [.. _site.Disks[store].Objects.Keys.Where(key => key.Split('/').Contains(folder))];

    private Task<CleanResult> CleanAsync(bool isIncremental = false) =>
        NewCleaner(isIncremental).CleanAsync(Fsid, isDry: false, null, default);

    private CatalogueCleaner NewCleaner(bool isIncremental = false)
    {
        _site.Time.Advance(TimeSpan.FromHours(1));
        var settings = new CleanSettings(default, default) { RewriteBelow = isIncremental ? 0 : 1UL << 20 };
        return new CatalogueCleaner(_site.Volume, _site.Contents.Store, settings, _site.Time);
    }
}
