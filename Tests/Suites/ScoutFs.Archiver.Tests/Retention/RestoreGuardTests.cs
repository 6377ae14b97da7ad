using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Archiver.Tests.Retention;

/// <summary>A restore of files whose copies have expired, while another process cleans.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class RestoreGuardTests(bool hasContainers)
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly CancellationToken None = CancellationToken.None;

    private SimulatedSite _site = null!;
    private CopyRecord _expired = null!;

    private IEnumerable<string> Leases =>
        _site.Disks['a'].Objects.Keys.Where(key => key.Contains("/restores/", StringComparison.Ordinal));

    // The files 11 and 12 are deleted, and the next cleaning deletes their copies.
    [SetUp]
    public async Task ExpireFilesAsync()
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers);
        _expired = await _site.CopyOfAsync(11);
        _site.Volume.Delete(11);
        _site.Volume.Delete(12);
        _ = await CleanAsync();
        _site.Time.Advance(TimeSpan.FromDays(1));
    }

    [Test]
    public async Task Restore_WhileAnotherProcessCleans_CreatesOnlyFilesThatCanBeRead([Values] bool isTree) =>
        await AtEachCallAsync(
            CleanAsync, () => RestoreAsync(isTree, () => isTree ? Task.CompletedTask : _site.ArchiveAsync()));

    [Test]
    public async Task Clean_WhileAnotherProcessRestores_KeepsTheBorrowedCopies([Values] bool isTree) =>
        await AtEachCallAsync(() => RestoreAsync(isTree, () => Task.CompletedTask), CleanAsync);

    [Test]
    public Task Clean_WhileANodeThatCannotWriteTheStoreRestores_KeepsTheBorrowedCopies() =>
        AtEachCallAsync(() => RestoreAsync(isTree: false, () => Task.CompletedTask, isDeferred: true), CleanAsync);

    [Test]
    public async Task Clean_AfterAnInterruptedRestore_KeepsOnlyTheBorrowedCopyUntilTheFileHasItsOwn()
    {
        _ = await Assert.CatchAsync<OperationCanceledException>(
            () => RestoreAsync(isTree: false, () => throw new OperationCanceledException()));
        _site.Time.Advance(TimeSpan.FromDays(100));
        await _site.CleanAsync();
        Assert.That(await FindAsync("file12"), Is.Null);
        Assert.That(await FindAsync("file11"), Is.Not.Null);
        await _site.ArchiveAsync();
        await _site.CleanAsync();
        Assert.That(await _site.Contents.FindFaultAsync(_expired, None), Is.Not.Null);
        Assert.That(Leases, Is.Empty);
        Assert.That(await AssertReadableAsync(), Is.EqualTo(1));
    }

    [Test]
    public async Task Clean_AfterAKilledRestore_IsPostponedUntilTheLeaseExpires()
    {
        Action? kill = null;
        await RestoreAsync(isTree: false, () => Task.FromResult(kill = _site.Disks['a'].TakeBackup()));
        kill!();
        Assert.That(await CleanAsync(), Has.Property(nameof(CleanResult.IsPostponed)).True);
        Assert.That(await FindAsync("file12"), Is.Not.Null);
        _site.Time.Advance(RestoreGuard.Duration / 2);
        Assert.That(await CleanAsync(), Has.Property(nameof(CleanResult.IsPostponed)).True);
        _site.Time.Advance(RestoreGuard.Duration / 2);
        Assert.That(await CleanAsync(), Has.Property(nameof(CleanResult.IsPostponed)).False);
        Assert.That(await FindAsync("file12"), Is.Null);
        Assert.That(await AssertReadableAsync(), Is.EqualTo(1));
    }

    [Test]
    public async Task Clean_WithAClockThatIsAheadOfARunningRestore_KeepsItsCopies(
        [Values(3, 400)] int days, [Values] bool isLasting)
    {
        var store = _site.Contents.Store;
        var ahead = new FakeTimeProvider(_site.Time.GetUtcNow().AddDays(days));
        for (int day = 0; isLasting && day < 4; day++)
        {
            ahead.Advance(TimeSpan.FromDays(1));
            _ = await ClockLog.NoteAsync(store, Fsid, new(ahead.GetUtcNow().ToUnixTimeSeconds(), 1), default, None);
        }

        var cleaner = new CatalogueCleaner(_site.Volume, store, new(default, default), ahead);
        await new RestoreGuard(_site.Volume, store, Fsid, Fsid, _site.Time).RunAsync(
            async () =>
            {
                for (int round = 0; round < 3; round++)
                {
                    ahead.Advance(TimeSpan.FromMinutes(10));
                    Assert.That((await cleaner.CleanAsync(Fsid, isDry: false, null, None)).IsPostponed);
                }
            },
            None);
        Assert.That(await _site.Contents.FindFaultAsync(_expired, None), Is.Null);
    }

    [Test]
    public async Task Lease_OfAKilledRestore_EndsWithWeeklyCleaningsOrATrustedClock([Values] bool trustsClock)
    {
        Action? kill = null;
        await RestoreAsync(isTree: false, () => Task.FromResult(kill = _site.Disks['a'].TakeBackup()));
        kill!();
        for (int week = 0; week < (trustsClock ? 1 : 4); week++)
        {
            _site.Time.Advance(TimeSpan.FromDays(7));
            _ = await _site.CommandAsync(trustsClock ? "clean --trust-clock" : "clean");
        }

        Assert.That(await FindAsync("file12"), Is.Null);
    }

    [Test]
    public async Task Clean_WithADamagedLease_KeepsTheBorrowedCopy()
    {
        await RestoreAsync(isTree: false, () => Task.CompletedTask);
        await _site.Disks['a'].WriteTextAsync(Leases.Single(), "?", None);
        await _site.CleanAsync();
        Assert.That(await AssertReadableAsync(), Is.EqualTo(1));
    }

    [Test]
    public async Task Clean_AfterARestoreIntoAnotherVolume_IsPostponedUntilTheLeaseExpires()
    {
        var guard = new RestoreGuard(new SimulatedVolume(), _site.Contents.Store, number: 7, Fsid, _site.Time);
        await guard.RunAsync(() => Task.FromResult(guard.HasBorrowed = true), None);
        await _site.CleanAsync();
        Assert.That(await _site.Contents.FindFaultAsync(_expired, None), Is.Null);
        for (int half = 0; half < 2; half++)
        {
            _site.Time.Advance(RestoreGuard.Duration / 2);
            await _site.CleanAsync();
        }

        Assert.That(await _site.Contents.FindFaultAsync(_expired, None), Is.Not.Null);
        Assert.That(Leases, Is.Empty);
    }

    [Test]
    public async Task Restore_ThatFindsNothing_LeavesNoLease()
    {
        await _site.CleanAsync();
        await RestoreAsync(isTree: false, () => Task.CompletedTask);
        Assert.That(Leases, Is.Empty);
    }

    private Task<CleanResult> CleanAsync() =>
        new CatalogueCleaner(_site.Volume, _site.Contents.Store, new(default, default), _site.Time)
            .CleanAsync(Fsid, isDry: false, null, None);

    private async Task<InodeRecord?> FindAsync(string name) =>
        (await PathHistory.FindAsync(new CatalogueScan(_site.Contents.Store, Fsid), [name], NameRules.Exact, None))
        .At(long.MaxValue);

    // The steps of the command. The last one gives the files their own copies, unless it is interrupted.
    private Task RestoreAsync(bool isTree, Func<Task> archive, bool isDeferred = false)
    {
        var store = _site.Contents.Store;
        var guard = new RestoreGuard(
            _site.Volume, isDeferred ? new DeferredObjects(_site.Volume, store, []) : store, Fsid, Fsid, _site.Time);
        var restorer = new InodeRestorer(_site.Volume, _site.Contents) { IsBorrowing = true };

        // A program moves file 10 into the new tree first, so its name is in use. That is reported.
        _site.Volume.Creating = (directory, name) =>
        {
            if (name == "file10")
                _site.Volume.Rename(10, name, directory);
            return Task.CompletedTask;
        };
        var restore = new TreeRestore(_site.Volume, restorer, now: 0, (_, _) => { });
        return guard.RunAsync(isTree ? RestoreTreeAsync : RestoreFileAsync, None);

        async Task RestoreFileAsync()
        {
            if (await FindAsync("file11") is not { } record)
                return;
            guard.HasBorrowed = true;
            _ = await restore.RestoreFileAsync(record, [new(SimulatedVolume.RootIno, "file11", "")], None);
            await archive();
        }

        async Task RestoreTreeAsync()
        {
            var top = new InodeRecord { Ino = SimulatedVolume.RootIno, Time = 0, Mode = 0x41ed };
            var tree = await CatalogueTree.FindAsync(
                new CatalogueScan(_site.Contents.Store, Fsid), top.Ino, long.MaxValue, ignoredDeletions: 0, None);
            guard.HasBorrowed = true;
            _ = await restore.RestoreTreeAsync(
                top, tree, new(top.Ino, "top", "top"), new(top.Ino, ""), _ => Task.FromResult(true), None);
            await archive();
        }
    }

    private async Task AtEachCallAsync(Func<Task> other, Func<Task> command)
    {
        var (resetStore, resetVolume) = (_site.Disks['a'].TakeBackup(), _site.Volume.TakeSnapshot());
        int restoredCount = 0;
        bool hasRun = true;
        for (int call = 1; hasRun; call += TestSize.Of(5, 1))
        {
            resetStore();
            resetVolume();
            await _site.Volume.ReopenAsync(None);
            hasRun = false;
            _site.Interleave(call, () =>
            {
                hasRun = true;
                return other();
            });
            await command();
            _site.Interleave(0, null);
            restoredCount += await AssertReadableAsync();
        }

        Assert.That(restoredCount, Is.Positive);
    }

    // Returns the number of restored files.
    private async Task<int> AssertReadableAsync()
    {
        int count = 0;
        foreach (ulong old in new ulong[] { 11, 12 })
        {
            if (await _site.Volume.FindPathAsync($"file{old}", None) is not (> 0 and var ino))
                continue;
            Assert.That(await _site.RecallAsync(ino), Is.EqualTo(SimulatedSite.DataOf(old)));
            count++;
        }

        return count;
    }
}
