using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Archiving;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Files;

/// <summary>archive, release, recall, pin and the last step of restore.</summary>
internal sealed class FileOperationTests
{
    private const ulong Ino = 10;

    private static readonly byte[] Data = [1, 2, 3];

    private SimulatedArchive _archive = null!;

    private ExcludedPaths Excluded => new(_archive.Archive.Exclude);

    private FileRecall Recall => new(new ContentsRecall(_archive.Volume, _archive.Contents), parallelCount: 1);

    private FileReleasing Releasing => new(
        _archive.Volume,
        new SpaceReleaser(
            _archive.Volume,
            SimulatedVolume.Fsid,
            _archive.Release,
            _archive.Archive.Exclude,
            _archive.Contents,
            _archive.Report,
            _archive.Time),
        Excluded,
        _archive.Time);

    [SetUp]
    public void MakeFile()
    {
        _archive = new SimulatedArchive();
        _archive.Volume.TouchRoot();
        _archive.Volume.Write(Ino, "file", Data, _archive.Time.GetUtcNow().ToUnixTimeSeconds());
    }

    [Test]
    public async Task Archive_BeforeAMover_CopiesOnce()
    {
        Assert.That(await RunAsync(await MakeArchivingAsync()), Is.EqualTo(FileResult.Done));
        Assert.That(await RunAsync(await MakeArchivingAsync()), Is.EqualTo(FileResult.Unchanged));
        await _archive.ArchiveAsync();
        int records = await CatalogueReader
            .ReadAsync(_archive.Store, _archive.KeysIn("catalogue"), null, CancellationToken.None)
            .CountAsync(record => record.Ino == Ino);
        Assert.That(records, Is.EqualTo(1));
        Assert.That(await _archive.VerifyAsync(), Is.EqualTo((0L, 0L)));
    }

    [Test]
    public async Task Archive_WhileAMoverPacksTheSameFile_LeavesNoFault()
    {
        _archive.Archive = _archive.Archive with { SmallFileSize = 8192 };
        await _archive.Store.EnsureMarkAsync();
        _archive.Volume.Write(Ino + 1, "neighbor", Data);
        await _archive.ArchiveAsync();

        // The command has the later record, but the mover writes its tag last.
        var movers = (await _archive.Volume.FindTagAsync(Ino, CancellationToken.None))!;
        _archive.Volume.SetTag(Ino, new FileTag());
        Assert.That(await RunAsync(await MakeArchivingAsync()), Is.EqualTo(FileResult.Done));
        var commands = (await _archive.Volume.FindTagAsync(Ino, CancellationToken.None))!;
        Assert.That(commands.Copy, Is.Not.EqualTo(movers.Copy));
        _archive.Volume.SetTag(Ino, movers);
        Assert.That(await _archive.VerifyAsync(), Is.EqualTo((0L, 0L)));
    }

    [TestCase(false, FileOutcome.Done)]
    [TestCase(true, FileOutcome.Failed)]
    public async Task Archive_WithAMissingCopy_CopiesAgainIfItCan(bool isOffline, FileOutcome expected)
    {
        await _archive.ArchiveAsync();
        if (isOffline)
            _ = await _archive.ReleaseAsync();
        await _archive.Store.DeleteAsync(_archive.KeysIn("contents").Single(), CancellationToken.None);
        Assert.That((await RunAsync(await MakeArchivingAsync())).Outcome, Is.EqualTo(expected));
        Assert.That(_archive.KeysIn("contents"), Has.Length.EqualTo(isOffline ? 0 : 1));
    }

    [Test]
    public async Task Archive_OfAFileThatKeepsChanging_Fails()
    {
        _archive.Volume.Busy = Ino;
        Assert.That((await RunAsync(await MakeArchivingAsync())).Message, Does.Contain("changed while"));
    }

    [TestCase("file", FileOutcome.Failed)]
    [TestCase("", FileOutcome.Skipped)]
    public async Task Archive_OfAnExcludedFile_FailsOnlyIfItIsNamed(string path, FileOutcome expected)
    {
        _archive.Archive = _archive.Archive with { Exclude = ["file"] };
        Assert.That((await RunAsync(await MakeArchivingAsync(), path)).Outcome, Is.EqualTo(expected));
    }

    [Test]
    public async Task Release_OfANewSmallFileOnAnEmptyVolume_FreesIt()
    {
        _archive.Release = new ReleaseSettings(90, 80, TimeSpan.FromDays(1), 1 << 20, false);
        await _archive.ArchiveAsync();
        Assert.That(await RunAsync(Releasing), Is.EqualTo(FileResult.Done));
        Assert.That(_archive.Volume.Read(Ino), Is.Null);
        Assert.That(await RunAsync(Recall), Is.EqualTo(FileResult.Done));
        Assert.That(_archive.Volume.Read(Ino), Is.EqualTo(Data));
    }

    [Test]
    public async Task Release_OfAFileThatChanges_KeepsIt([Values] bool isAfterInspection)
    {
        await _archive.ArchiveAsync();
        _archive.Volume.AfterDescription = () => _archive.Volume.Write(Ino, "file", [9]);
        if (!isAfterInspection)
            _ = await _archive.Volume.DescribeAsync([Ino], CancellationToken.None);
        Assert.That((await RunAsync(Releasing)).Message, Does.Contain("newer than the copy"));
        Assert.That(_archive.Volume.Read(Ino), Is.EqualTo(new byte[] { 9 }));
    }

    [Test]
    public async Task Release_WithADamagedCopy_ReplacesTheCopyFirst()
    {
        await _archive.ArchiveAsync();
        _archive.Store.Damage(_archive.KeysIn("contents").Single());
        Assert.That(await RunAsync(Releasing), Is.EqualTo(FileResult.Done));
        _ = await _archive.RecallAsync(Ino);
        Assert.That(_archive.Volume.Read(Ino), Is.EqualTo(Data));
    }

    [Test]
    public async Task Release_OnAVolumeWithLinuxNodes_Fails()
    {
        await _archive.ArchiveAsync();
        _archive.Volume.MayHaveLinuxNodes = true;
        Assert.That((await RunAsync(Releasing)).Outcome, Is.EqualTo(FileOutcome.Failed));
        Assert.That(_archive.Volume.Read(Ino), Is.EqualTo(Data));
    }

    [Test]
    public async Task Pin_OfAnOfflineFile_KeepsItOnlineUntilUnpinned()
    {
        await _archive.ArchiveAsync();
        _ = await _archive.ReleaseAsync();
        Assert.That(await RunAsync(new FilePinning(_archive.Volume, Recall)), Is.EqualTo(FileResult.Done));
        Assert.That(_archive.Volume.Read(Ino), Is.EqualTo(Data));
        await _archive.ArchiveAsync();
        _archive.Time.Advance(TimeSpan.FromDays(1));
        Assert.That(await _archive.ReleaseAsync(), Is.Zero);
        Assert.That((await RunAsync(Releasing)).Message, Does.Contain("pinned"));
        Assert.That(await RunAsync(new FilePinning(_archive.Volume, recall: null)), Is.EqualTo(FileResult.Done));
        Assert.That(await _archive.ReleaseAsync(), Is.EqualTo(1));
    }

    [Test]
    public async Task Pin_AfterAMoverChoseTheFile_PreventsTheRelease()
    {
        await _archive.ArchiveAsync();
        _archive.Volume.AfterDescription = () => _ = _archive.Volume.SetPinsAsync([Ino], true, CancellationToken.None);
        Assert.That(await _archive.ReleaseAsync(), Is.Zero);
    }

    [Test]
    public async Task Pin_OfAFileThatDoesNotFit_LeavesItUnpinnedAndOffline()
    {
        await _archive.ArchiveAsync();
        _ = await _archive.ReleaseAsync();
        _archive.Volume.TotalBlocks = 0;
        Assert.That((await RunAsync(new FilePinning(_archive.Volume, Recall))).Message, Does.Contain("does not fit"));
        Assert.That((await _archive.Volume.DescribeAsync([Ino], CancellationToken.None))[0].IsPinned, Is.False);
        Assert.That(_archive.Volume.Read(Ino), Is.Null);
    }

    [Test]
    public async Task Mover_APinnedFileDoesNotFit_ReportsItAndLeavesItOffline()
    {
        _ = await RunAsync(new FilePinning(_archive.Volume, Recall));
        await _archive.ArchiveAsync();
        _archive.Volume.ReleaseByHand(Ino);
        _archive.Volume.TotalBlocks = 0;
        await _archive.ArchiveAsync();
        Assert.That(_archive.Volume.Read(Ino), Is.Null);
        Assert.That(_archive.Said, Has.Some.Contain("too little free space"));
    }

    [Test]
    public async Task Restore_OfASmallFileOnAFullVolume_RecallsIt()
    {
        var (ino, _) = await RestoreAsync();
        _archive.Volume.TotalBlocks = 100;
        _archive.Volume.Write(20, "large", new byte[85 * 4096]);
        _ = await RunAsync(new FileRestoring(_archive.Volume, Recall, await MakeArchivingAsync()));
        Assert.That(_archive.Volume.Read(ino), Is.EqualTo(Data));
    }

    [Test]
    public async Task Mover_APinnedFileIsOffline_RecallsIt()
    {
        _ = await RunAsync(new FilePinning(_archive.Volume, Recall));
        await _archive.ArchiveAsync();
        _archive.Volume.ReleaseByHand(Ino);
        await _archive.ArchiveAsync();
        Assert.That(_archive.Volume.Read(Ino), Is.EqualTo(Data));
    }

    [Test]
    public async Task Restore_FromABorrowedCopy_SurvivesCleaning([Values] bool isInterrupted)
    {
        const ulong Restored = 11;
        await _archive.ArchiveAsync();
        var copy = (await _archive.Volume.FindTagAsync(Ino, CancellationToken.None))!.Copy!;
        _archive.Volume.Delete(Ino);
        _archive.Volume.Write(Restored, "file", new byte[Data.Length]);
        _archive.Volume.ReleaseByHand(Restored);
        ulong version = (await _archive.Volume.FindInodeAsync(Restored, CancellationToken.None))!.DataVersion;
        _archive.Volume.SetTag(Restored, new FileTag { Copy = copy with { Version = version }, IsBorrowed = true });
        var restoring = new FileRestoring(_archive.Volume, Recall, await MakeArchivingAsync());
        if (isInterrupted)
            await _archive.ArchiveAsync();
        else
            Assert.That(await RunAsync(restoring), Is.EqualTo(FileResult.Done));

        // An archiver copies within the store, and leaves the file offline.
        Assert.That(await RunAsync(Releasing), Is.EqualTo(isInterrupted ? FileResult.Unchanged : FileResult.Done));
        var cleaner = new CatalogueCleaner(
            _archive.Volume, _archive.Store, new CleanSettings(TimeSpan.Zero, TimeSpan.Zero), _archive.Time);
        for (int day = 0; day < 2; day++)
        {
            _archive.Time.Advance(TimeSpan.FromDays(1));
            _ = await cleaner.CleanAsync(SimulatedVolume.Fsid, isDry: false, null, CancellationToken.None);
        }

        Assert.That(_archive.Store.Objects.Keys, Does.Not.Contain(copy.Key));
        _ = await _archive.RecallAsync(Restored);
        Assert.That(_archive.Volume.Read(Restored), Is.EqualTo(Data));
    }

    [Test]
    public async Task Restore_OfMoreThanFits_LeavesTheFileOfflineWithItsOwnCopy()
    {
        var (ino, borrowed) = await RestoreAsync();
        _archive.Volume.TotalBlocks = 0;
        var restoring = new FileRestoring(_archive.Volume, Recall, await MakeArchivingAsync());
        Assert.That(await RunAsync(restoring), Is.EqualTo(FileResult.Done));
        Assert.That(_archive.Volume.Read(ino), Is.Null);
        await _archive.Store.DeleteAsync(borrowed.Key, CancellationToken.None);
        _ = await _archive.RecallAsync(ino);
        Assert.That(_archive.Volume.Read(ino), Is.EqualTo(Data));
    }

    [Test]
    public async Task Restore_WhoseTagADelayedArchiverOverwrites_StillGetsItsOwnCopy()
    {
        var (ino, borrowed) = await RestoreAsync();
        _archive.Volume.SetTag(ino, new FileTag { Record = "of the empty file" });
        await _archive.ArchiveAsync();
        await _archive.Store.DeleteAsync(borrowed.Key, CancellationToken.None);
        _ = await _archive.RecallAsync(ino);
        Assert.That(_archive.Volume.Read(ino), Is.EqualTo(Data));
    }

    [Test]
    public async Task RestoreFile_CopiedWhileItChanged_IsNamed([Values] bool isMixed)
    {
        string key = isMixed
            ? ArchiveKeys.NewBusyContents(SimulatedVolume.Fsid, Ino, 1)
            : ArchiveKeys.OfContents(SimulatedVolume.Fsid, Ino, 1);
        var copy = new CopyRecord { Key = key, Version = 1, Size = 1, Sha256 = "" };
        var record = new InodeRecord { Ino = Ino, Time = 0, Mode = 0x81a4, Size = 1, Copy = copy };
        var restorer = new InodeRestorer(_archive.Volume, _archive.Contents);
        var restore = new TreeRestore(_archive.Volume, restorer, now: 0, (_, reason) => Assert.Fail(reason))
        {
            IsDry = true,
            Report = _archive.Said.Add,
        };
        _ = await restore.RestoreFileAsync(record, [new(1, "log", "log")], CancellationToken.None);
        Assert.That(_archive.Said, Has.Exactly(isMixed ? 1 : 0).StartsWith("log: It changed while"));
    }

    [Test]
    public async Task RestoreTree_Interrupted_IsResumed([Values] bool isEarlierRelease)
    {
        _archive.Volume.Write(11, "second", Data);
        await _archive.ArchiveAsync();
        _archive.Volume.Delete(Ino);
        _archive.Volume.Delete(11);
        var catalogue = new CatalogueScan(_archive.Store, SimulatedVolume.Fsid);
        var tree = await CatalogueTree.FindAsync(catalogue, 1, long.MaxValue, long.MaxValue, CancellationToken.None);
        var top = new InodeRecord { Ino = 1, Time = 0, Mode = 0x41ed };
        Task<ulong> RunAsync(bool isResuming, bool isArchived = true) => MakeTreeRestore(isResuming).RestoreTreeAsync(
            top,
            tree,
            new TreeRestore.Place(1, "top", "top"),
            new RestoreMarker(1, ""),
            _ => Task.FromResult(isArchived),
            CancellationToken.None);

        _archive.Volume.NamesFirst = isEarlierRelease;
        _archive.Volume.SettingAttributes = ino => _ = ino == 102 ? throw new OperationCanceledException() : 0;
        _ = await Assert.CatchAsync<OperationCanceledException>(() => RunAsync(isResuming: false));
        Assert.That(_archive.Volume.Xattrs.Keys, Is.EqualTo([(100UL, RestoreMarker.Xattr)]));
        (_archive.Volume.SettingAttributes, _archive.Volume.NamesFirst) = (_ => { }, false);

        // The tree is unfinished until the catalogue has its files.
        _ = await RunAsync(isResuming: true, isArchived: false);
        Assert.That(_archive.Volume.Xattrs, Is.Not.Empty);
        _ = await RunAsync(isResuming: true);
        Assert.That(_archive.Volume.Xattrs, Is.Empty);
        foreach (ulong ino in new ulong[] { 101, 102 })
        {
            _ = await _archive.RecallAsync(ino);
            Assert.That(_archive.Volume.Read(ino), Is.EqualTo(Data));
            Assert.That((await _archive.Volume.FindInodeAsync(ino, CancellationToken.None))!.Mode, Is.EqualTo(0x81a4));
        }
    }

    private TreeRestore MakeTreeRestore(bool isResuming) => new(
        _archive.Volume,
        new InodeRestorer(_archive.Volume, _archive.Contents) { IsBorrowing = true },
        now: 0,
        (path, reason) => Assert.Fail($"{path}: {reason}"))
    {
        IsResuming = isResuming,
    };

    // Archives and deletes the file, and creates it again from its record.
    private async Task<(ulong Ino, CopyRecord Borrowed)> RestoreAsync()
    {
        await _archive.ArchiveAsync();
        _archive.Volume.Delete(Ino);
        var catalogue = new CatalogueScan(_archive.Store, SimulatedVolume.Fsid);
        var history = await PathHistory.FindAsync(catalogue, ["file"], NameRules.Exact, CancellationToken.None);
        var record = history.At(long.MaxValue)!;
        var restore = MakeTreeRestore(isResuming: false);
        return (await restore.RestoreFileAsync(record, [new(1, "file", "")], CancellationToken.None), record.Copy!);
    }

    private async Task<FileArchiving> MakeArchivingAsync() => new(
        _archive.Volume,
        await VolumeEpoch.FindAsync(_archive.Volume, _archive.Store, CancellationToken.None),
        new ChangeArchiver(
            _archive.Volume, _archive.Store, _archive.Archive, _archive.Contents, _archive.Report, _archive.Time),
        _archive.Contents,
        Excluded);

    private async Task<FileResult> RunAsync(IFileOperation operation, string path = "file")
    {
        var results = new ConcurrentQueue<FileResult>();
        await new TreeWalk(_archive.Volume, operation, (_, _, result) => results.Enqueue(result))
            .RunAsync([path], CancellationToken.None);
        return results.Single();
    }
}
