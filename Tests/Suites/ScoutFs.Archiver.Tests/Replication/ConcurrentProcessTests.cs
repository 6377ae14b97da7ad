using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>A command gives the same result if another process cleans or replicates before any of its calls to a
/// store, or in the middle of any listing.</summary>
/// <remarks>Commands with many calls are interrupted at each one only at full size.</remarks>
internal sealed class ConcurrentProcessTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);
    private static readonly int LongStep = TestSize.Of(7, 1);

    private SimulatedSite _site = null!;

    [Test]
    public async Task Replication_WhileAnotherProcessReplicates_Succeeds([Values] bool hasContainers)
    {
        await BeginAsync("ab", hasContainers);
        await _site.CleanAsync();
        await AtEachCallAsync(_site.ReplicateAsync, ReplicateAsync, LongStep);
    }

    [Test]
    public async Task Receipt_OfASlowWriter_IsNoGapOnceNoReceiptListsItsPart()
    {
        for (int call = 1; ; call++)
        {
            _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
            var store = _site.Contents.Store;
            string part = (await CatalogueReader.ListOnceAsync(store, Fsid, None))[0];
            bool hasRun = false;
            _site.Interleave(call, () =>
            {
                hasRun = true;
                return CatalogueProof.AddReceiptAsync(store, part, [], None);
            });
            _ = await CleanAsync(Month);
            if (!hasRun)
                break;
            string merged = (await CatalogueReader.ListOnceAsync(store, Fsid, None)).Single();
            await CatalogueProof.WriteReceiptAsync(store, merged, [], None);
            Assert.That(await CatalogueProof.FindGapsAsync(store, Fsid, None), Is.Empty, $"call {call}");
        }
    }

    [Test]
    public async Task Replication_WhileAnotherProcessCleans_Succeeds()
    {
        await BeginAsync("ab");
        _site.Write(13);
        await _site.ArchiveAsync();
        await AtEachCallAsync(CleanAndReplicateAsync, ReplicateAsync, LongStep);
    }

    [Test]
    public async Task Replication_AfterOverlappingCleanings_ReportsOnlyCopiesThatHaveNotExpired(
        [Values] bool isDeleted, [Values] bool isExpired)
    {
        var keep = isExpired ? TimeSpan.Zero : Month;

        // The four cases sample different calls.
        int firstCall = TestSize.Of((isDeleted ? 2 : 1) + (isExpired ? 4 : 0), 1);
        for (int call = firstCall; ; call += LongStep)
        {
            _site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
            _site.Write(13);
            await _site.ArchiveAsync();
            var copy = await _site.CopyOfAsync(13);
            bool hasRun = false;
            _site.Interleave(call, async () =>
            {
                hasRun = true;
                if (isDeleted)
                    _site.Volume.Delete(13);
                else
                    _site.Volume.Write(13, "file13", [1, 2, 3]);
                await _site.ArchiveAsync();
                for (int round = 0; round < 2; round++)
                {
                    _site.Time.Advance(TimeSpan.FromHours(1));
                    _ = await CleanAsync(keep);
                }
            });
            _ = await CleanAsync(keep);
            if (!hasRun)
                break;
            Assert.That(_site.KeysOf('a').Contains(copy.Key), Is.EqualTo(!isExpired));
            await _site.Disks['a'].DeleteAsync(copy.Key, None);
            _site.Said.Clear();
            _ = await _site.ReplicateAsync();
            Assert.That(Said(), isExpired ? Is.Empty : Does.Contain($"{copy.Key} is missing"), $"Call {call}");
        }
    }

    [Test]
    public async Task CopyPresence_AfterAnotherProcessHasRepacked_MissesTheDroppedMember()
    {
        await BeginAsync("a", hasContainers: true);
        var copies = (await ReadAsync()).Where(record => record.Copy is not null).ToLookup(one => one.Ino);
        await _site.CleanAsync();
        var presence = new CopyPresence(_site.Contents);
        Assert.That(await presence.IsThereAsync(copies[10].First().Copy!, None), Is.True);
        Assert.That(await presence.IsThereAsync(copies[11].First().Copy!, None), Is.False);
    }

    [Test]
    public async Task Clean_WhileAnotherProcessCleans_Succeeds([Values] bool hasContainers)
    {
        await BeginAsync("a", hasContainers);
        await AtEachCallAsync(_site.CleanAsync, step: LongStep, command: async () =>
        {
            await _site.CleanAsync();
            Assert.That(await _site.ListIntactAsync('a'), Is.EqualTo([10UL]));
        });
    }

    [Test]
    public async Task Repacking_WhileAnotherProcessMerges_KeepsADeletedFileForTheRetentionPeriod()
    {
        await BeginAsync("a", hasContainers: true);
        var copy = await _site.CopyOfAsync(10);
        _ = await CleanAsync(Month);
        _site.Time.Advance(Month * 2);
        _site.Volume.Delete(10);
        await AtEachCallAsync(MergeAsync, async () =>
        {
            _ = await CleanAsync(Month);
            Assert.That(await _site.Contents.FindFaultAsync(copy, None), Is.Null);
        });
        Assert.That(_site.KeysOf('a'), Has.No.Member(copy.Key));

        async Task MergeAsync()
        {
            var disk = _site.Disks['a'];
            var parts = await CatalogueReader.ListAsync(disk, Fsid, None);
            var range = PartRange.Around(parts.Select(part => PartName.Of(part).Range));
            using var writer = new CatalogueWriter(disk, Fsid, 1, range, PartName.NewRun(_site.Time.GetUtcNow(), true));
            await foreach (var record in CatalogueReader.ReadLinesAsync(disk, parts, KeyRanges.All, null, None))
                await writer.AddAsync(record, None);
            await writer.CompleteAsync(None);
            await DeletionExecutor.ReplacePartsAsync(disk, writer.Parts, parts, None);
        }
    }

    [Test]
    public async Task Merge_WhileAnotherProcessCleans_LosesNoRecord()
    {
        await BeginAsync("a");
        for (ulong ino = 100; ino < 100 + MergePolicy.RunsOfLevel; ino++)
        {
            await CatalogueWriter.AppendAsync(
                _site.Disks['a'],
                Fsid,
                [new InodeRecord { Ino = ino, Time = _site.Time.GetUtcNow().ToUnixTimeSeconds() }],
                _site.Time.GetUtcNow(),
                None);
        }

        var inos = (await ReadAsync()).Select(record => record.Ino).Distinct().ToList();
        await AtEachCallAsync(() => CleanAsync(Month), step: LongStep, command: async () =>
        {
            _ = await new CatalogueMerger(_site.Contents.Store, Fsid, new(), _site.Time).MergeAsync(None);
            Assert.That((await ReadAsync()).Select(record => record.Ino).Distinct(), Is.EqualTo(inos));
        });
    }

    [Test]
    public async Task Verify_WhileAnotherProcessCleans_FindsNoFault()
    {
        await BeginAsync("ab");
        await AtEachCallAsync(
            CleanAndReplicateAsync,
            async () => Assert.That((await _site.VerifyAsync()).Faults, Is.Zero, Said),
            LongStep);
    }

    [Test]
    public async Task Verify_WhileAnotherProcessTagsTheFileThatItDescribes_FindsNoFault()
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        _site.Write(13);
        _site.Volume.Commit();
        bool hasRun = false;
        _site.Volume.WithinDescription = async ino =>
        {
            if (ino != 13 || hasRun)
                return;
            hasRun = true;
            await _site.ArchiveAsync();
        };
        Assert.That(((await _site.VerifyAsync()).Faults, hasRun), Is.EqualTo((0L, true)), Said);
    }

    [Test]
    public async Task Scrub_WhileAnotherProcessCleans_ReadsTheCopiesAndFindsNoFault()
    {
        await BeginAsync("a");
        await AtEachCallAsync(_site.CleanAsync, async () =>
        {
            var state = await _site.ScrubAsync();
            state = state.NextIno == 0 ? state : await _site.ScrubAsync();
            Assert.That((state.NextIno, state.Unrepaired, state.Repaired), Is.EqualTo((0UL, 0L, 0L)), Said);
            Assert.That(state.Copies, Is.Positive);
        });
    }

    [Test]
    public async Task UntaggedFile_WhileAnotherProcessCleans_FindsItsCopy()
    {
        await BeginAsync("a");
        var copy = await _site.CopyOfAsync(10);
        _site.Volume.LoseXattrs(10);
        await AtEachCallAsync(_site.CleanAsync, async () =>
        {
            var found = await new UntaggedCopies(_site.Volume, _site.Contents.Store)
                .FindAsync(Fsid, await _site.Volume.DescribeAsync([10], None), None);
            Assert.That(found.Values, Is.EqualTo([copy]));
        });
    }

    [Test]
    public async Task Rebuild_WhileAnotherProcessCleans_CreatesOnlyFilesThatCanBeRead()
    {
        await BeginAsync("a");
        await AtEachCallAsync(
            _site.CleanAsync, async () => await AssertReadableAsync(await RebuildAsync(long.MaxValue)));
    }

    [Test]
    public async Task Clean_WhileAnotherProcessRebuildsAnEarlierState_KeepsItsCopies()
    {
        await BeginAsync("a");
        long earlier = _site.Time.GetUtcNow().ToUnixTimeSeconds();
        SimulatedVolume? rebuilt = null;
        await AtEachCallAsync(async () => rebuilt = await RebuildAsync(earlier), step: LongStep, command: async () =>
        {
            rebuilt = null;
            await _site.CleanAsync();
            if (rebuilt is not null)
                await AssertReadableAsync(rebuilt);
        });
    }

    [Test]
    public async Task Repacking_WhileAnotherProcessRepacks_Succeeds()
    {
        await BeginAsync("a", hasContainers: true);
        var copy = await _site.CopyOfAsync(10);
        _ = await CleanAsync(TimeSpan.Zero);
        _site.Time.Advance(Month);
        await AtEachCallAsync(() => CleanAsync(TimeSpan.Zero), async () =>
        {
            _ = await CleanAsync(TimeSpan.Zero);
            Assert.That(await _site.Contents.FindFaultAsync(copy, None), Is.Null);
        });
        Assert.That(_site.KeysOf('a'), Has.No.Member(copy.Key));
    }

    [Test]
    public async Task Recall_WhileAnotherProcessCleans_ReturnsTheData([Values] bool hasContainers)
    {
        await BeginAsync("a", hasContainers);
        await AtEachCallAsync(_site.CleanAsync, async () =>
        {
            _site.Volume.ReleaseByHand(10);
            Assert.That(await _site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
        });
    }

    [Test]
    public async Task ContainerTransfer_FailsAfterAnotherProcessWroteTheContainer_KeepsIt()
    {
        await BeginAsync("ab", hasContainers: true);
        var copy = await _site.CopyOfAsync(10);
        var disk = _site.Disks['b'];
        var writeAsOtherProcess = disk.TakeBackup();
        foreach (string key in copy.Keys)
            await disk.DeleteAsync(key, None);
        disk.Accepts = _ =>
        {
            writeAsOtherProcess();
            throw new StoreException("The store is busy.");
        };
        var transfer = new ContainerTransfer(_site.Contents.Store.Set.All[1], copy.Key, readsBack: true);
        _ = await Assert.CatchAsync<StoreException>(() => transfer.CopyAsync([copy], None));
        Assert.That(await _site.ListIntactAsync('b'), Has.Member(10UL));
    }

    [Test]
    public async Task PartCopy_WhileAnotherProcessCleansAndReplicates_DoesNotBringThePartBack()
    {
        await BeginAsync("ab");
        string part = (await CatalogueReader.ListAsync(_site.Disks['a'], Fsid, None))[0];
        byte[] hash = await GzipObjects.VerifyAsync(_site.Disks['a'], part, None);

        // Only calls to the target count. The part is open by then, so it is still read completely.
        _site.Interleave(1, CleanAndReplicateAsync);
        var target = _site.Contents.Store.Set.All[1];
        var failure = await Assert.CatchAsync<StoreException>(
            () => GzipObjects.CopyAsync(_site.Disks['a'], target, part, hash, None));
        Assert.That(failure.Message, Does.Contain("while it was copied"));
        await ReplicateAsync();
        Assert.That(_site.KeysOf('a').Concat(_site.KeysOf('b')), Has.No.Member(part));
    }

    [Test]
    public async Task Replication_AnotherProcessDeliversADeletedPartLate_DeletesItAgain()
    {
        await BeginAsync("abc");
        string part = (await CatalogueReader.ListAsync(_site.Disks['b'], Fsid, None))[0];
        byte[] bytes = _site.Disks['b'].Objects[part];
        await _site.CleanAsync();

        // The tombstone stays while a store is unavailable.
        _site.Disks['c'].CallsLeft = 0;
        using var replicator =
            new Replicator(_site.Volume, Fsid, _site.Contents, _site.Archive, _ => { }, _site.Time);
        _ = await replicator.SyncAsync(None);
        Assert.That(_site.KeysOf('b'), Has.No.Member(part));
        await using (var writer = _site.Disks['b'].Create(part, bytes.Length))
        {
            await writer.WriteAsync(bytes, None);
            await writer.CompleteAsync(None);
        }

        _ = await replicator.SyncAsync(None);
        Assert.That(_site.KeysOf('b'), Has.No.Member(part));
    }

    private string Said() => string.Join('\n', _site.Said);

    // File 10 is offline. The files 11 and 12 are deleted, which the catalogue does not have yet.
    private async Task BeginAsync(string stores, bool hasContainers = false)
    {
        _site = await SimulatedSite.BeginAsync(stores, hasContainers);
        _ = await _site.ReleaseAsync();
        _ = await _site.RunOnceAsync();
        _site.Volume.Delete(11);
        _site.Volume.Delete(12);
        _site.Volume.Commit();
    }

    private async Task AtEachCallAsync(Func<Task> other, Func<Task> command, int step = 1)
    {
        var restores = _site.Disks.Values.Select(disk => disk.TakeBackup()).ToList();
        bool hasRun = true;
        for (int call = 1; hasRun; call += step)
        {
            restores.ForEach(restore => restore());
            _site.Said.Clear();
            hasRun = false;
            _site.Interleave(call, () =>
            {
                hasRun = true;
                return other();
            });
            await command();

            // What the other process has deleted on purpose is no damage.
            _site.Interleave(0, null);
            Assert.That(await DamageLedger.ListAsync(_site.Disks['a'], Fsid, None), Is.Empty, $"Call {call}");
        }
    }

    private async Task ReplicateAsync()
    {
        Assert.That(await _site.ReplicateAsync(), Is.True);
        _site.Interleave(0, null);
        Assert.That(_site.Said, Is.Empty);
        Assert.That(await _site.ListIntactAsync('b'), Is.EqualTo(await _site.ListIntactAsync('a')));
    }

    private async Task CleanAndReplicateAsync()
    {
        await _site.CleanAsync();
        Assert.That(await _site.ReplicateAsync(), Is.True);
    }

    private Task<CleanResult> CleanAsync(TimeSpan keep) =>
        new CatalogueCleaner(_site.Volume, _site.Contents.Store, new CleanSettings(default, keep), _site.Time)
        {
            TrustsClock = true,
        }.CleanAsync(Fsid, isDry: false, null, None);

    private async Task<InodeRecord[]> ReadAsync() => await CatalogueReader
        .ReadAsync(_site.Disks['a'], await CatalogueReader.ListAsync(_site.Disks['a'], Fsid, None), null, None)
        .ToArrayAsync();

    private async Task<SimulatedVolume> RebuildAsync(long time)
    {
        var volume = new SimulatedVolume();
        volume.TouchRoot();
        var rebuild = new VolumeRebuild(volume, _site.Contents.Store, _site.Said.Add);
        await rebuild.RunAsync(Fsid, number: 7, time, parallelCount: 1, None);

        // Once a cleaning has begun to remove that state, the rebuild must say so.
        string? gap = await new HistoryCoverage(_site.Disks['a'], Fsid).FindGapAsync(time, None);
        Assert.That(rebuild.Result.FaultCount, Is.EqualTo(gap is null ? 0 : 1), Said);
        return volume;
    }

    private async Task AssertReadableAsync(SimulatedVolume volume)
    {
        var recall = new ContentsRecall(volume, new ContentsArchive(volume, _site.Disks['a'], readsBack: false));
        ulong[] files = [.. volume.Inodes.Where(ino => ino != SimulatedVolume.RootIno)];
        foreach (ulong ino in files)
            _ = await recall.RecallAsync(ino, 0, long.MaxValue, None);
        Assert.That(files.Select(volume.Read), Has.None.Null.And.Some.EqualTo(SimulatedSite.DataOf(10)));
    }
}
