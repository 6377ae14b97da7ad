using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.StoreSets;

/// <summary>The journal has each event once, in some store, until it expires.</summary>
internal sealed class JournalTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly List<string> _omitted = [];
    private SimulatedSite _site = null!;
    private StoreSet _stores = null!;

    [SetUp]
    public async Task BeginAsync()
    {
        _omitted.Clear();
        _site = await SimulatedSite.BeginAsync("ab", hasContainers: true);
        _site.Bucket = new(null, "region", "bucket", "");
        _stores = _site.Contents.Store.Set;
        _stores.Journal.Keep = TimeSpan.FromDays(2);
    }

    [TearDown]
    public void End() => _stores.Dispose();

    [Test]
    public async Task Recalls_OfMembers_EqualTheCounterAndNameTheirFiles()
    {
        _ = await _site.ReleaseAsync();
        var counter = _stores.Journal.Recalled = _site.Report.BytesRecalled;
        var recall = new ContentsRecall(_site.Volume, new ContentsArchive(_site.Volume, _stores.First, readsBack: true))
        {
            ActorOf = ino => ino == 10 ? new Actor("ann", "cat") : null,
        };
        _ = await recall.RecallAsync(10, 0, long.MaxValue, None);
        var others = await _site.Volume.DescribeAsync([11, 12], None);
        await new BulkRecall(recall).RecallManyAsync(others, 1, _ => { }, None);
        Assert.That(await _stores.Journal.FlushAsync(_site.Volume, None), Is.Null);
        var entries = await ReadAsync();
        Assert.That(
            entries.Select(entry => $"{entry.User} {entry.Path}"),
            Is.EquivalentTo(["ann /file10", " /file11", " /file12"]));
        Assert.That(entries.Sum(entry => entry.Bytes), Is.EqualTo(counter.Value).And.EqualTo(15_000));
    }

    [Test]
    public async Task Recall_OfAFileThatIsDeletedBeforeTheBatch_NamesIt([Values] bool isBulk)
    {
        _ = await _site.ReleaseAsync();
        var contents = new ContentsArchive(_site.Volume, _stores.First, readsBack: true);
        var recall = new ContentsRecall(_site.Volume, contents);
        var files = await _site.Volume.DescribeAsync([10, 11], None);
        await (isBulk
            ? new BulkRecall(recall).RecallManyAsync(files, 1, _ => { }, None)
            : recall.RecallAsync(10, 0, long.MaxValue, None));

        _site.Volume.Delete(10);

        Assert.That(await _stores.Journal.FlushAsync(_site.Volume, None), Is.Null);
        Assert.That(
            (await ReadAsync()).Where(entry => entry.Event == "recall").Select(entry => entry.Path),
            Has.One.EqualTo("/file10"));
    }

    [Test]
    public async Task Readahead_OfAMemberThatItsReaderHasRecalled_DoesNotCountItAgain()
    {
        _ = await _site.ReleaseAsync();
        var counter = _stores.Journal.Recalled = _site.Report.BytesRecalled;
        var contents = new ContentsArchive(_site.Volume, _stores.First, readsBack: true);
        var recall = new ContentsRecall(_site.Volume, contents);
        var planned = await _site.Volume.DescribeAsync([10, 11, 12], None);

        _ = await recall.RecallAsync(10, 0, long.MaxValue, None);
        await new BulkRecall(recall.ForReadahead()).RecallManyAsync(planned, 1, _ => { }, None);

        Assert.That(counter.Value, Is.EqualTo(15_000));
    }

    [Test]
    public async Task Entries_OfOverlappingBatches_AreListedInTheOrderOfTime()
    {
        var other = new Journal(_stores) { Keep = _stores.Journal.Keep };
        _stores.Journal.Note(JournalEvent.Recall, 10, 1);
        _site.Time.Advance(TimeSpan.FromSeconds(5));
        other.Note(JournalEvent.Release, 10, 2);
        _ = await other.FlushAsync(_site.Volume, None);
        _site.Time.Advance(TimeSpan.FromSeconds(10));
        _ = await _stores.Journal.FlushAsync(_site.Volume, None);

        Assert.That((await ReadAsync()).Select(entry => entry.Bytes), Is.EqualTo([1, 2]));
    }

    [Test]
    public async Task Batch_WhileStoresFail_IsKeptAndCountsOnce([Range(0, 5)] int callsOfFirst)
    {
        var working = _site.Disks['a'].CallsLeft;
        _stores.Journal.Note(JournalEvent.Release, 10, 7);
        (_site.Disks['a'].CallsLeft, _site.Disks['b'].CallsLeft) = (callsOfFirst, 0);
        _ = await _stores.Journal.FlushAsync(_site.Volume, None);
        _site.Disks['b'].CallsLeft = working;
        _stores.Journal.Note(JournalEvent.Release, 11, 1);
        Assert.That(await _stores.Journal.FlushAsync(_site.Volume, None), Is.Null);
        _ = await ReadAsync();
        Assert.That(_omitted, Has.One.Contain("store \"a\" cannot be read"));
        _site.Disks['a'].CallsLeft = working;
        Assert.That((await ReadAsync()).Select(entry => entry.Bytes), Is.EquivalentTo([7, 1]));
    }

    [Test]
    public async Task Batch_Truncated_IsReported([Values(0, 12, 60)] int length)
    {
        _stores.Journal.NoteCommand("x");
        _ = await _stores.Journal.FlushAsync(_site.Volume, None);
        var (key, bytes) = _site.Disks['a'].Objects.Single(one => ObjectKind.Journal.Has(one.Key));
        _ = await _site.Disks['a'].WriteAsync(key, length, [bytes[..length]], mayReplace: true, None);
        Assert.That(await ReadAsync(), Is.Empty);
        Assert.That(_omitted, Has.One.Contain(key));
    }

    [Test]
    public async Task Expiry_Always_DeletesOnlyWholeDaysBeyondThePeriod()
    {
        for (uint day = 1; day <= 4; day++)
        {
            _site.Time.Advance(TimeSpan.FromDays(1));
            _stores.Journal.Note(JournalEvent.Recall, 10, day);
            _ = await _stores.Journal.FlushAsync(_site.Volume, None);
        }

        await JournalObjects.ExpireAsync(_stores, SimulatedVolume.Fsid, None);
        Assert.That((await ReadAsync()).Select(entry => entry.Bytes), Is.EqualTo([2, 3, 4]));
    }

    private ValueTask<List<JournalEntry>> ReadAsync() =>
        JournalObjects.ReadAsync(_stores, SimulatedVolume.Fsid, DateTimeOffset.UnixEpoch, _omitted.Add, None)
            .ToListAsync(None);
}
