using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Archiver.Tests.Merging;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class CatalogueMergerTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private SimulatedSite _site = null!;

    private SimulatedStore Disk => _site.Disks['a'];

    [Test]
    public async Task ConversionAndLargeMerge_KilledOrOvertakenAtAnyCall_KeepAllRecordsAndNames([Values] bool isKilled)
    {
        await BeginAsync("a");
        var records = await SampleRecords.ListAsync(Disk, KeyRanges.Inodes);
        var restore = Disk.TakeBackup();
        int calls = 1;
        for (bool isHit = true; isHit; calls += TestSize.Of(29, 1))
        {
            restore();
            isHit = false;
            _site.Interleave(calls, () =>
            {
                (isHit, Disk.CallsLeft) = (true, isKilled ? 0 : int.MaxValue);
                return isKilled ? Task.CompletedTask : MergeAsync();
            });
            try
            {
                await MergeAsync();
            }
            catch (StoreException) when (isKilled)
            {
                // The process has died.
            }

            _site.Interleave(0, null);
            Disk.CallsLeft = int.MaxValue;
            await AssertIntactAsync();
            await MergeAsync();
            await AssertIntactAsync();
            var runs = CatalogueRun.Of(await CatalogueReader.ListAsync(Disk, Fsid, default));
            Assert.That(runs.Where(run => !run.Name.IsIndexed), Is.Empty);
            Assert.That(runs.Count(run => run.Name.Level > 0), Is.EqualTo(1), $"call {calls}");
        }

        Assert.That(calls, Is.GreaterThan(100));

        async Task AssertIntactAsync()
        {
            Assert.That(await SampleRecords.ListAsync(Disk, KeyRanges.Inodes), Is.EqualTo(records), $"call {calls}");
            Assert.That(await SampleRecords.FindAsync(Disk, "file11"), Is.EqualTo([11UL]));
            Assert.That(await SampleRecords.FindAsync(Disk, "file22"), Is.EqualTo([22UL]));
        }
    }

    [Test]
    public async Task LargeMerge_WithADamagedSource_DeletesNothing()
    {
        await BeginAsync("a");
        _ = await MakeMerger().MergeAsync(default);
        var pass = (await SharedPass.ListAsync(Disk, Fsid, "merge", _site.Time, default))[0];
        string[] sources = pass.Plan.Subject.Split('\n')[1..];
        Disk.Damage(sources[0]);

        await MakeMerger().ContinueAsync(default);

        Assert.That(sources, Is.SubsetOf(Disk.Objects.Keys));
        Assert.That(await SharedPass.ListAsync(Disk, Fsid, "merge", _site.Time, default), Is.Empty);
    }

    [Test]
    public async Task Conversion_WithASecondStore_IsReplicated()
    {
        await BeginAsync("ab");
        await MergeAsync();

        Assert.That(await _site.ReplicateAsync());
        Assert.That(_site.KeysOf('b'), Is.EqualTo(_site.KeysOf('a')));
        Assert.That(await SampleRecords.FindAsync(_site.Disks['b'], "file11"), Is.EqualTo([11UL]));
    }

    // Replication deletes a part whose key has a tombstone.
    [Test]
    public async Task Conversion_Repeated_ReusesNoKey()
    {
        await BeginAsync("a");
        var restore = Disk.TakeBackup();
        _ = await MakeMerger().MergeAsync(default);
        var first = await CatalogueReader.ListAsync(Disk, Fsid, default);
        restore();

        _ = await MakeMerger().MergeAsync(default);

        Assert.That(first.Intersect(Disk.Objects.Keys), Is.Empty);
    }

    [Test]
    public async Task IndexPart_Corrupt_IsFoundByTheScrubAndRepaired()
    {
        await BeginAsync("a");
        await MergeAsync();
        var parts = await CatalogueReader.ListAsync(Disk, Fsid, default);
        Disk.Damage(parts.Last(part => PartName.Of(part).Range.LowIno > KeyRanges.LastIno));

        _ = await _site.ScrubAsync();
        _ = await _site.RunOnceAsync();

        Assert.That(_site.Said, Has.Some.Contains("index was repaired"));
    }

    [Test]
    public async Task IndexPart_Lost_IsRebuiltWithoutALoss()
    {
        await BeginAsync("a");
        await MergeAsync();
        ulong key = IndexEntries.KeyOfName(1, "file11");
        var parts = await CatalogueReader.ListAsync(Disk, Fsid, default);
        await Disk.DeleteAsync(parts.Last(part => PartName.Of(part).Range.Contains(key)), default);
        Assert.That(await SampleRecords.FindAsync(Disk, "file11"), Is.EqualTo([11UL]));

        _ = await _site.RunOnceAsync();

        Assert.That(_site.Said, Has.Some.Contains("index was repaired"));
        Assert.That((await SampleRecords.ListAsync(Disk, KeyRanges.Of([0, key]))).Single(), Does.Contain(" 11 "));
    }

    [TestCase(100, 1, 3600, 0)]
    [TestCase(100, 2, 3600, 2)]
    [TestCase(100, 2, 10, 0)]
    [TestCase(100, 50, 10, 2)]
    public void LargeRun_BesideASmallerOne_IsMergedBySizeAndAge(int large, int small, int seconds, int expected)
    {
        var name = new PartName(PartName.MergedLevel, PartName.NewRun(DateTimeOffset.UnixEpoch, true), default, 0, "");
        CatalogueRun[] runs = [new(name, [], large * 1_000_000), new(name, [], small * 1_000_000)];

        Assert.That(MergePolicy.Select(runs, name.Time.AddSeconds(seconds)), Has.Exactly(expected).Items);
    }

    // A cleaned run of several parts and later batches, all of format 3.
    private async Task BeginAsync(string stores)
    {
        _site = await SimulatedSite.BeginAsync(stores, hasContainers: true, format: 3);
        var store = _site.Contents.Store;
        _ = await new CatalogueCleaner(_site.Volume, store, new(default, default), _site.Time) { PartBytes = 0 }
            .CleanAsync(Fsid, isDry: false, null, default);
        for (ulong ino = 20; ino < 20 + MergePolicy.MinBatches; ino++)
        {
            var record = SampleRecords.File(ino, 1) with { Copy = null };
            await CatalogueWriter.AppendAsync(store, Fsid, [record], _site.Time.GetUtcNow(), default);
        }

        Assert.That(await _site.ReplicateAsync());
        Assert.That(await FormatUpgrade.RunAsync(store, _site.Time, default));
    }

    private CatalogueMerger MakeMerger() =>
        new(_site.Contents.Store, Fsid, new(), _site.Time) { PartBytes = 60, MaxDirectBytes = 500 };

    private async Task MergeAsync()
    {
        // The claims of a process that has died expire.
        _site.Time = new(_site.Time.GetUtcNow().AddMinutes(1));
        do
            await MakeMerger().ContinueAsync(default);
        while (await MakeMerger().MergeAsync(default) > 0);
    }
}
