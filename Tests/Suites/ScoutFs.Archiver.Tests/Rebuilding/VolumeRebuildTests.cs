using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Tests.Rebuilding;

/// <summary>A rebuild completes an interrupted one, and names what it cannot bring back.</summary>
internal sealed class VolumeRebuildTests
{
    private const ulong Number = 7;
    private const ulong NewIno = 100;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly byte[] Data = [1, 2, 3];

    private SimulatedArchive _lost = null!;
    private List<string> _said = null!;

    private SimulatedVolume Volume { get; set; } = null!;

    [SetUp]
    public void MakeVolumes()
    {
        (_lost, Volume, _said) = (new SimulatedArchive(), new SimulatedVolume(), []);
        _lost.Volume.Write(10, "file", Data);
        Volume.TouchRoot();
    }

    [Test]
    public async Task Rebuild_OfAnEmptyFileThatAnArchiverHasTagged_CompletesIt()
    {
        await _lost.ArchiveAsync();
        _ = await Volume.CreateAsync(1, "file", new InodeRecord { Ino = 10, Time = 0, Mode = 0x81a4 }, None);
        Volume.SetTag(NewIno, new FileTag { Record = "of the empty file" });
        Assert.That((await RebuildAsync()).FaultCount, Is.Zero);
        await AssertCompleteAsync();
    }

    [Test]
    public async Task Rebuild_OfAFileTaggedBeforeItGotItsAttributes_CompletesIt()
    {
        await _lost.ArchiveAsync();
        (Volume.SettingAttributes, Volume.NamesFirst) = (_ => throw new OperationCanceledException(), true);
        _ = await Assert.CatchAsync<OperationCanceledException>(RebuildAsync);
        Assert.That(await RebuildMark.IsInProgressAsync(_lost.Store, Number, None));
        Volume.SetTag(NewIno, (await _lost.Volume.FindTagAsync(10, None))!);
        (Volume.SettingAttributes, Volume.NamesFirst) = (_ => { }, false);
        _ = await RebuildAsync();
        await AssertCompleteAsync();
        Assert.That(await RebuildMark.IsInProgressAsync(_lost.Store, Number, None), Is.False);
    }

    [Test]
    public async Task Rebuild_InterruptedInAFile_LeavesNoFile()
    {
        await _lost.ArchiveAsync();
        Volume.SettingAttributes = _ => throw new OperationCanceledException();
        _ = await Assert.CatchAsync<OperationCanceledException>(RebuildAsync);
        Assert.That(Volume.Inodes, Is.Empty);
        Volume.SettingAttributes = _ => { };
        _ = await RebuildAsync();
        await AssertCompleteAsync();
    }

    [Test]
    public async Task Rebuild_OfAFileThatHasOnlyOneOfItsLinks_AddsThoseThatAreFree(
        [Values("file", "free")] string left)
    {
        await _lost.Volume.LinkAsync(10, 1, "free", None);
        await _lost.Volume.LinkAsync(10, 1, "taken", None);
        await _lost.ArchiveAsync();
        Volume.SettingAttributes = ino => _ = ino == 1 ? throw new OperationCanceledException() : 0;
        _ = await Assert.CatchAsync<OperationCanceledException>(RebuildAsync);
        Volume.SettingAttributes = _ => { };
        foreach (string note in await Volume.ListNotesAsync(None))
            await Volume.ChangeNotesAsync(null, note.Contains(RebuildCheckpoints.Created) ? [note] : [], None);
        Volume.Rename(NewIno, left);
        Volume.Write(NewIno + 1, "taken", [7]);

        Assert.That((await RebuildAsync()).FaultCount, Is.Zero);
        Assert.That(await Volume.FindEntryAsync(1, "file", None), Is.EqualTo(NewIno));
        Assert.That(await Volume.FindEntryAsync(1, "free", None), Is.EqualTo(NewIno));
        Assert.That(await Volume.FindEntryAsync(1, "taken", None), Is.EqualTo(NewIno + 1));
        Assert.That(_said, Has.One.StartsWith("taken: Another file has this name"));
    }

    [Test]
    public async Task Restore_OfARootWithSettings_SetsOnlyItsOtherXattrs()
    {
        var xattrs = SettingNames.All.Append(SettingNames.BackupOf(SettingNames.Revoked, 1)).Append("user.own")
            .ToDictionary(static name => name, static _ => Data);
        var root = new InodeRecord { Ino = SimulatedVolume.RootIno, Time = 0, Mode = 0x41ed, Xattrs = xattrs };
        _ = await new InodeRestorer(Volume, contents: null!).CompleteAsync(root.Ino, root, hasSize: true, None);
        Assert.That(Volume.Xattrs.Keys, Is.EqualTo([(root.Ino, "user.own")]));
    }

    [Test]
    public async Task Rebuild_OverAUsersFile_LeavesIt()
    {
        await _lost.ArchiveAsync();
        Volume.Write(NewIno, "file", [7, 8, 9], mtime: 2000);
        Assert.That((await RebuildAsync()).FaultCount, Is.EqualTo(1));
        Assert.That(Volume.Read(NewIno), Is.EqualTo(new byte[] { 7, 8, 9 }));
        Assert.That(await Volume.FindTagAsync(NewIno, None), Is.Null);
    }

    [Test]
    public async Task Rebuild_ThatFailedForAFile_MayBeRepeatedAfterChanges()
    {
        await _lost.ArchiveAsync();
        Volume.SettingAttributes = _ => throw new VolumeCallException(VolumeFault.Refused, "No space.");
        Assert.That((await RebuildAsync()).FaultCount, Is.Not.Zero);
        Volume.TouchRoot();
        Assert.That(await RebuildMark.IsUsedSinceAsync(Volume, _lost.Store, Number, None), Is.False);
    }

    [Test]
    public async Task Repeat_AfterADirectoryGotAnotherModeAndAcl_KeepsThem()
    {
        await RebuildWithRefusalsAsync();
        await Volume.SetXattrAsync(1, InodeRestorer.AccessAcl, Data, None);
        Volume.SetMode(1, 0x41c8);

        Assert.That((await RebuildAsync()).MadeCount, Is.EqualTo(1));

        var root = (await Volume.FindInodeAsync(1, None))!;
        Assert.That((root.Mode, root.Mtime.Seconds), Is.EqualTo((0x41c8U, 500L)));
        Assert.That(Volume.Xattrs.Keys, Does.Contain((1UL, InodeRestorer.AccessAcl)));
    }

    [Test]
    public async Task Repeat_AfterAFileWasDeleted_BringsItBackOnlyOnRequest()
    {
        await RebuildWithRefusalsAsync();
        Volume.Delete(await Volume.FindEntryAsync(1, "file", None));
        await Volume.SetAttributesAsync(1, new() { Ino = 1, Time = 0, Mode = 0x41ed, Mtime = new(9000, 0) }, None);

        await Assert.ThatAsync(RebuildAsync, Throws.Exception.With.Message.Contain("--recreate-missing"));
        Assert.That(Volume.Inodes, Is.Empty);

        var rebuild = new VolumeRebuild(Volume, _lost.Store, _said.Add) { RecreatesMissing = true };
        await rebuild.RunAsync(SimulatedVolume.Fsid, Number, long.MaxValue, parallelCount: 1, None);
        Assert.That(rebuild.Result.MadeCount, Is.EqualTo(2));
        Assert.That(_said, Has.One.StartsWith("file is created, but may have been deleted"));
    }

    [Test]
    public async Task Repeat_InterruptedAfterItHasCreatedARefusedFile_IsResumed()
    {
        _lost.Volume.Write(12, "refused too", Data);
        await RebuildWithRefusalsAsync(faultCount: 2);
        Volume.Creating = (_, name) =>
            name == "refused too" ? throw new OperationCanceledException() : Task.CompletedTask;
        _ = await Assert.CatchAsync<OperationCanceledException>(RebuildAsync);
        Volume.Creating = (_, _) => Task.CompletedTask;

        Assert.That((await RebuildAsync()).MadeCount, Is.EqualTo(1));
        Assert.That((await Volume.FindInodeAsync(1, None))!.Mtime.Seconds, Is.EqualTo(500));
    }

    [Test]
    public async Task Repeat_AfterAnEntryOfLostAndFoundWasDeleted_NamesIt()
    {
        _lost.Volume.Write(12, "file", Data);
        await RebuildWithRefusalsAsync();
        _ = await RebuildAsync();
        Assert.That(_said, Has.None.Contain("lost+found"));
        Volume.Delete(await Volume.FindEntryAsync(await Volume.FindEntryAsync(1, "lost+found", None), "10", None));

        Assert.That((await RebuildAsync()).MadeCount, Is.EqualTo(1));
        Assert.That(_said, Has.One.StartsWith("lost+found/10 is created, but may have been deleted"));
    }

    [Test]
    public async Task Rebuild_OfAnExcludedFile_CountsItEachTime()
    {
        _lost.Archive = _lost.Archive with { Exclude = ["file"] };
        await _lost.ArchiveAsync();
        for (int run = 0; run < 2; run++)
            Assert.That((await RebuildAsync()).EmptyCount, Is.EqualTo(1));
    }

    [Test]
    public async Task Rebuild_AfterAFileFailedToBeArchived_NamesAndCountsIt()
    {
        _lost.Volume.Write(11, "failed", Data);
        (_lost.Volume.Oversized, _lost.Volume.Folder) = (11, "dir/");
        await _lost.ArchiveAsync();
        await new MoverGroup(_lost.Store, SimulatedVolume.Fsid, "one", _lost.Time).BeatAsync(_lost.Positions, None);
        Assert.That((await RebuildAsync()).OutdatedCount, Is.EqualTo(1));
        Assert.That(_said, Has.One.Contain("dir/failed"));

        var unarchived = await UnarchivedFiles.ReadAsync(_lost.Store, SimulatedVolume.Fsid, None);
        Assert.That(unarchived.Describe(["dir"]).Single().IsInside);
        Assert.That(unarchived.Describe(["di"]), Is.Empty);
    }

    [Test]
    public async Task Describe_OfAFileThatARepairMarked_SaysThatItsCopyIsFromBefore()
    {
        await _lost.ArchiveAsync();
        _lost.Volume.SetDamaged(10, true);
        _lost.Volume.Write(10, "file", [9]);
        await _lost.ArchiveAsync();
        await new MoverGroup(_lost.Store, SimulatedVolume.Fsid, "one", _lost.Time).BeatAsync(_lost.Positions, None);
        var unarchived = await UnarchivedFiles.ReadAsync(_lost.Store, SimulatedVolume.Fsid, None);
        Assert.That(
            unarchived.Describe(["file"]).Single().Message,
            Does.Contain("from before the damage").And.Not.Contain("outdated").And.Not.Contain("Restore it"));
    }

    [Test]
    public async Task Describe_WhateverTheWordingOfTheCause_GoesByTheMark([Values] bool isDamaged)
    {
        _lost.Positions.Fail(10, 1000, isDamaged ? "Other words." : FilePlan.ForDamaged.Reason, "file", isDamaged);
        await new MoverGroup(_lost.Store, SimulatedVolume.Fsid, "one", _lost.Time).BeatAsync(_lost.Positions, None);
        var unarchived = await UnarchivedFiles.ReadAsync(_lost.Store, SimulatedVolume.Fsid, None);
        Assert.That(
            unarchived.Describe(["file"]).Single().Message,
            Does.Contain(isDamaged ? "from before the damage" : "missing or outdated"));
    }

    private async Task RebuildWithRefusalsAsync(int faultCount = 1)
    {
        _lost.Volume.Write(11, "refused", Data);
        _lost.Volume.SetRoot(new() { Ino = 1, Time = 0, Mtime = new(500, 0), Crtime = new(400, 0) });
        _lost.Volume.TouchRoot();
        await _lost.ArchiveAsync();
        Volume.Creating = (_, name) => name.StartsWith("refused", StringComparison.Ordinal)
            ? throw new VolumeCallException(VolumeFault.Refused, "No space.")
            : Task.CompletedTask;
        Assert.That((await RebuildAsync()).FaultCount, Is.EqualTo(faultCount));
        Volume.Creating = (_, _) => Task.CompletedTask;
    }

    private async Task AssertCompleteAsync()
    {
        var contents = new ContentsArchive(Volume, _lost.Store, readsBack: false);
        _ = await new ContentsRecall(Volume, contents).RecallAsync(NewIno, 0, long.MaxValue, None);
        Assert.That(Volume.Read(NewIno), Is.EqualTo(Data));
        Assert.That((await Volume.FindInodeAsync(NewIno, None))!.Mode, Is.EqualTo(0x81a4));
    }

    private async Task<RebuildResult> RebuildAsync()
    {
        var rebuild = new VolumeRebuild(Volume, _lost.Store, _said.Add);
        await rebuild.RunAsync(SimulatedVolume.Fsid, Number, long.MaxValue, parallelCount: 1, None);
        return rebuild.Result;
    }
}
