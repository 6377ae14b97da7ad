using System;
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Testing.Windows.Model;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using static Fsp.FileSystemBase;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Names that change while handles are open. Calls on the engine stand for another node.</summary>
internal sealed class ReplacedNameTests : DriveFixture
{
    [Test]
    public async Task Name_ReplacedByAnotherNode_OpensTheNewFile([Values("save", "rotate", "delete")] string how)
    {
        Write(@"X:\f", "old");
        var old = Open(@"X:\f");
        Expect(Calls.LockFile(old, 0, 10, isExclusive: true));
        _ = await MakeFileAsync("tmp", Name("new"));
        if (how == "rotate")
            await RenameAsync("f", "f.1");
        if (how == "delete")
            await UnlinkAsync("f");
        await RenameAsync("tmp", "f");

        // Locks and share modes of the old file do not apply to the new one.
        var next = Open(@"X:\f", share: FileShare.None);
        Assert.That((Read(old), Read(next)), Is.EqualTo(("old", "new")));
        Expect(Calls.CloseHandle(next), Calls.CloseHandle(old));
        Assert.That(Read(@"X:\f"), Is.EqualTo("new"));
        Assert.That(List(@"X:\*"), Has.Length.EqualTo(how == "rotate" ? 2 : 1));
    }

    [Test]
    public async Task Name_RenamedAwayByAnotherNode_CanBeCreated()
    {
        Write(@"X:\f", "old");
        var old = Open(@"X:\f");
        await RenameAsync("f", "f.1");
        Write(@"X:\f", "new", FileMode.CreateNew);
        Expect(Calls.CloseHandle(old));
        Assert.That((Read(@"X:\f.1"), Read(@"X:\f")), Is.EqualTo(("old", "new")));
    }

    [Test]
    public async Task Name_ReplacedWhileTheOldFileIsMapped_HasPagesOfItsOwn()
    {
        Write(@"X:\f", "old");
        var old = Open(@"X:\f");
        Assert.That(Kernel.Map(old, out var oldView).Status, Is.Zero);
        Assert.That(oldView!.Read(0, 3, out byte[] oldBytes), Is.Zero);
        _ = await MakeFileAsync("tmp", Name("new"));
        await RenameAsync("tmp", "f");
        var next = Open(@"X:\f");
        Assert.That(Kernel.Map(next, out var nextView).Status, Is.Zero);
        Assert.That(nextView!.Read(0, 3, out byte[] newBytes), Is.Zero);
        Assert.That(oldBytes.Concat(newBytes), Is.EqualTo(Name("oldnew")));
        oldView.Dispose();
        nextView.Dispose();
        Expect(Calls.CloseHandle(next), Calls.CloseHandle(old));
    }

    [Test]
    public async Task Directory_ReplacedByAnotherNode_Opens()
    {
        Expect(Calls.CreateDirectory(@"X:\d"));
        var old = Open(@"X:\d", flags: OpenFlags.BackupSemantics);
        await RenameAsync("d", "d.1");
        _ = await CreateAsync("f", await MakeDirectoryAsync("d"));
        Assert.That(List(@"X:\d\*"), Is.EqualTo(new[] { "f" }));
        Expect(Calls.CloseHandle(old));
    }

    [Test]
    public async Task RelativeOpen_InADirectoryThatWasReplaced_NeverReachesTheNewOne(
        [Values(@"c", @"c\inner")] string held, [Values] bool sharesDelete, [Values] bool isListed)
    {
        Expect(Calls.CreateDirectory(@"X:\c"), Calls.CreateDirectory(@"X:\c\inner"));
        Expect(Calls.CreateDirectory(@"X:\n"), Calls.CreateDirectory(@"X:\n\inner"));
        Write($@"X:\{held}\f", "old");
        Write($@"X:\n{held[1..]}\f", "new");
        var root = Open(
            $@"X:\{held}", share: sharesDelete ? ShareAll : FileShare.ReadWrite, flags: OpenFlags.BackupSemantics);
        await RenameAsync("c", "v");
        await RenameAsync("n", "c");
        if (isListed)
            _ = Calls.FindFiles($@"X:\{held}\*", out _);
        var deletion = new CreateParameters { Root = root, Access = Rights.Delete, Options = FILE_DELETE_ON_CLOSE };
        foreach (var (name, parameters) in new[]
            { ("f", deletion), ("made", new() { Root = root, Disposition = Disposition.Create }), ("f", deletion) })
        {
            if (Kernel.Create(name, parameters, out var file).IsSuccess)
                _ = Kernel.Close(file!);
        }

        Expect(Calls.CloseHandle(root));
        Assert.That(List($@"X:\{held}\*"), Does.Contain("f").And.Not.Contain("made"));
        if (sharesDelete && isListed)
            Assert.That(List($@"X:\v{held[1..]}\*"), Does.Contain("made").And.Not.Contain("f"));
    }

    [Test]
    public async Task RelativeDelete_InAReplacedDirectoryThatIsOpenByAnAlias_NeverReachesTheNewOne()
    {
        Expect(Calls.CreateDirectory(@"X:\c"), Calls.CreateDirectory(@"X:\n"));
        Write(@"X:\c\f", "old");
        Write(@"X:\n\f", "new");
        var root = Open("X:" + PathAlias.Of(@"\c"), flags: OpenFlags.BackupSemantics);
        await RenameAsync("c", "v");
        await RenameAsync("n", "c");
        var deletion = new CreateParameters { Root = root, Access = Rights.Delete, Options = FILE_DELETE_ON_CLOSE };
        Assert.That(Kernel.Create("f", deletion, out _).Status, Is.EqualTo(STATUS_SHARING_VIOLATION));
        WaitForEvictions();
        Assert.That(Kernel.Create("f", deletion, out var file).Status | Kernel.Close(file!).Status, Is.Zero);
        Assert.That((List(@"X:\v\*").Length, Read(@"X:\c\f")), Is.EqualTo((0, "new")));
    }

    [Test]
    public async Task Eviction_OfAFileThatGotItsNameBack_LeavesItsHandleAttached()
    {
        Write(@"X:\f", "old");
        Write(@"X:\n", "new");
        var old = Open(@"X:\f", Rights.Delete);
        _ = await Fs.ExchangeAsync(Root, Name("f"), Root, Name("n"), None);
        var evict = Mount.Evictions.EvictOnDrive;
        Mount.Evictions.EvictOnDrive = (path, targets, isConfirmed) =>
        {
            if (path == @"\f")
                _ = NodeComparison.Wait(Fs.ExchangeAsync(Root, Name("f"), Root, Name("n"), None));
            evict(path, targets, isConfirmed);
        };
        _ = Read(@"X:\f");
        WaitForEvictions();
        Assert.That(Kernel.Rename(old, "g").Status, Is.Zero);
    }

    [Test]
    public async Task RelativeStream_OfAFileThatWasRenamed_NeverReachesTheOldPath(
        [Values("missing", "file", "stream")] string atOldPath, [Values] bool sharesDelete)
    {
        Write(@"X:\f:s", "old");
        Write(atOldPath == "stream" ? @"X:\n:s" : @"X:\n", "new");
        var root = Open(@"X:\f", share: sharesDelete ? ShareAll : FileShare.ReadWrite);
        await RenameAsync("f", "f.1");
        if (atOldPath != "missing")
            await RenameAsync("n", "f");
        var overwrite = new CreateParameters { Root = root, Access = ReadWrite, Disposition = Disposition.OverwriteIf };
        for (int attempt = 0; attempt < 2; attempt++)
        {
            if (Kernel.Create(":s", overwrite, out var stream).IsSuccess)
                Expect(Calls.WriteFile(stream!, "own"u8, out _, 0), Calls.CloseHandle(stream!));
            WaitForEvictions();
        }

        Expect(Calls.CloseHandle(root));
        Assert.That(Read(@"X:\f.1:s"), Is.EqualTo(sharesDelete ? "own" : "old"));
        if (atOldPath == "stream")
            Assert.That(Read(@"X:\f:s"), Is.EqualTo("new"));
        else
            Assert.That(TryOpen(atOldPath == "file" ? @"X:\f:s" : @"X:\f", out _), Is.EqualTo(FileNotFound));
    }

    [Test]
    public async Task RelativeStream_OfAHandleThatCannotFollow_CreatesNoFile()
    {
        Write(@"X:\f", "old");
        var root = Open(@"X:\f");
        await RenameAsync("f", "g");
        _ = Open(@"X:\g");
        Write(@"X:\f", "new");
        var creation = new CreateParameters { Root = root, Disposition = Disposition.OpenIf };
        for (int attempt = 0; attempt < 2; attempt++, WaitForEvictions())
            Assert.That(Kernel.Create(":s", creation, out _).IsSuccess, Is.False);
        Assert.That(List(@"X:\*"), Is.EquivalentTo(new[] { "f", "g" }));
    }

    [Test]
    public async Task BareRename_WhileAnotherProcessRenamesIntoTheNewDirectory_ReplacesNothingThere()
    {
        var old = await OpenInReplacedDirectoryAsync(OpenFlags.None);
        Write(@"X:\cur\g", "new");
        var target = new CreateParameters { Access = Rights.WriteContents, Options = FILE_DIRECTORY_FILE };
        var other = new NtCalls(Mount.Host) { Caller = SimulatedDrive.Stranger };
        Assert.That(other.Create(@"\??\X:\cur", target, out _).Status, Is.Zero);
        _ = Kernel.Rename(old, "g", 1);
        Assert.That(Read(@"X:\cur\g"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Rename_RelativeToADirectoryThatWasReplaced_ReplacesNothingInTheNewOne([Values] bool isBareName)
    {
        Expect(Calls.CreateDirectory(@"X:\c"), Calls.CreateDirectory(@"X:\n"));
        Write(@"X:\n\f", "new");
        var file = Open(@"X:\c\tmp", ReadWrite | Rights.Delete, FileMode.CreateNew);
        var root = isBareName ? null : Open(@"X:\c", flags: OpenFlags.BackupSemantics);
        await RenameAsync("c", "v");
        await RenameAsync("n", "c");
        _ = Kernel.Rename(file, "f", 1, root);
        Expect(Calls.CloseHandle(file), root is null ? Success : Calls.CloseHandle(root));
        Assert.That(Read(@"X:\c\f"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Rename_WhoseOpenTargetDirectoryWasReplaced_ReplacesNothingInTheNewOne()
    {
        Expect(Calls.CreateDirectory(@"X:\c"), Calls.CreateDirectory(@"X:\n"));
        Write(@"X:\n\f", "new");
        Write(@"X:\tmp", "saved");
        _ = Callbacks.Open(@"\tmp", 0, Rights.Delete, out _, out object? file, out _, out _);
        _ = Open(@"X:\c", Rights.WriteContents, flags: OpenFlags.BackupSemantics);
        await RenameAsync("c", "v");
        await RenameAsync("n", "c");
        Assert.That(Callbacks.Rename(null, file, @"\tmp", @"\c\f", true), Is.EqualTo(STATUS_SHARING_VIOLATION));
    }

    // The old handle keeps its path, so the target directory shares its node in the driver.
    [Test]
    public async Task Rename_WhoseTargetDirectoryIsReplacedBesideAnOldHandle_IsRefused()
    {
        Expect(Calls.CreateDirectory(@"X:\c"), Calls.CreateDirectory(@"X:\n"));
        var other = new NtCalls(Mount.Host) { Caller = SimulatedDrive.Stranger };
        var parameters = new CreateParameters { Access = Rights.AllRead, Share = (uint)FileShare.ReadWrite };
        Assert.That(other.Create(@"\??\X:\c", parameters, out _).Status, Is.Zero);
        var file = Open(@"X:\tmp", Rights.Delete, FileMode.CreateNew);
        await RenameAsync("c", "v");
        await RenameAsync("n", "c");
        int thread = Environment.CurrentManagedThreadId;
        Kernel.Preemptions.OpenAnswered = path =>
        {
            if (path != @"\c" || Environment.CurrentManagedThreadId != thread)
                return;
            Kernel.Preemptions.OpenAnswered = null;
            foreach (var (from, to) in new[] { (Name("c"), Name("n")), (Name("v"), Name("c")) })
                _ = NodeComparison.Wait(Fs.RenameAsync(Root, from, Root, to, false, default));
        };
        Assert.That(Kernel.Rename(file, @"\??\X:\c\f").Status, Is.EqualTo(STATUS_SHARING_VIOLATION));
        Assert.That(Kernel.Preemptions.OpenAnswered, Is.Null);
    }

    [Test]
    public async Task PosixRename_ToTheStalePathOfADirectoryHandle_IsRefused()
    {
        Expect(Calls.CreateDirectory(@"X:\c"), Calls.CreateDirectory(@"X:\n"));
        _ = Open(@"X:\c", flags: OpenFlags.BackupSemantics);
        await RenameAsync("c", "v");
        var next = Open(@"X:\n", Rights.Delete, flags: OpenFlags.BackupSemantics);
        Assert.That(Kernel.Rename(next, "c", 3).Status, Is.EqualTo(STATUS_ACCESS_DENIED));
    }

    [Test]
    public async Task Handle_WhoseOldNameWasReused_SharesLocksWithTheNewNameAndRenames()
    {
        Write(@"X:\f", "old");
        var old = Open(@"X:\f", Rights.AllRead | Rights.Delete);
        Expect(Calls.LockFile(old, 1000, 1, isExclusive: true));
        await RenameAsync("f", "f.1");
        Write(@"X:\f", "new", FileMode.CreateNew);
        Assert.That(Calls.LockFile(Open(@"X:\f.1"), 1000, 1, isExclusive: true), Is.Not.Zero);
        Assert.That(Kernel.Rename(old, "f.2").Status, Is.Zero);
        Assert.That((Read(@"X:\f.2"), Read(@"X:\f")), Is.EqualTo(("old", "new")));
    }

    [Test]
    public async Task Readers_OfANameThatAnOldHandleKeeps_ShareLocksAndExcludeWriters([Values] bool isOldClosed)
    {
        const uint lockViolation = 33;
        Write(@"X:\f", "old");
        Write(@"X:\g", "new");
        var old = Open(@"X:\f", share: FileShare.ReadWrite);
        await RenameAsync("g", "f");
        var first = Open(@"X:\f");
        Expect(Calls.LockFile(first, 0, 1, isExclusive: true), isOldClosed ? Calls.CloseHandle(old) : Success);
        Kernel.WaitForCloses();
        var second = Open(@"X:\f");
        Assert.That(Calls.LockFile(second, 0, 1, isExclusive: true), Is.EqualTo(lockViolation));
        Assert.That(TryOpen(@"X:\f", out _, ReadWrite), Is.EqualTo(SharingViolation));
        Expect(Calls.CloseHandle(first), Calls.CloseHandle(second), isOldClosed ? Success : Calls.CloseHandle(old));
        Assert.That(Read(Open(@"X:\f", ReadWrite)), Is.EqualTo("new"));
    }

    [Test]
    public async Task Create_WhileAnOldHandleDeniesDeletion_FailsAndLeavesNoFile()
    {
        Write(@"X:\f", "old");
        var old = Open(@"X:\f", share: FileShare.ReadWrite);
        await RenameAsync("f", "f.1");
        Assert.That(TryOpen(@"X:\f", out _, ReadWrite, FileMode.CreateNew), Is.EqualTo(SharingViolation));
        Assert.That(List(@"X:\*"), Is.EqualTo(new[] { "f.1" }));
        Expect(Calls.CloseHandle(old));
        Write(@"X:\f", "new", FileMode.CreateNew);
    }

    [Test]
    public async Task Delete_ThroughAHandleWhoseFileWasRenamedElsewhere_DeletesThatFile([Values] bool isEvicted)
    {
        Write(@"X:\f", "old");
        var old = Open(@"X:\f", Rights.AllRead | Rights.Delete);
        await RenameAsync("f", "f.1");
        _ = await MakeFileAsync("f", Name("new"));
        if (isEvicted)
            Assert.That(Read(@"X:\f"), Is.EqualTo("new"));
        Assert.That(Kernel.SetDisposition(old, 1).Status, Is.Zero);
        Expect(Calls.CloseHandle(old));
        WaitForEvictions();
        Assert.That((List(@"X:\*").Single(), Read(@"X:\f")), Is.EqualTo(("f", "new")));
    }

    [Test]
    public async Task Delete_ThroughAHandleWhoseLinkWasRemovedElsewhere_KeepsTheOtherLink()
    {
        Write(@"X:\f", "old");
        Assert.That(await Mount.LinkAsync(await InoAsync("f"), "other", None), Is.EqualTo(FsError.None));
        var old = Open(@"X:\f", Rights.AllRead | Rights.Delete, flags: OpenFlags.DeleteOnClose);
        await UnlinkAsync("f");
        Assert.That(Kernel.SetDisposition(old, 1).Status, Is.EqualTo(STATUS_OBJECT_NAME_NOT_FOUND));
        Expect(Calls.CloseHandle(old));
        Assert.That(Read(@"X:\other"), Is.EqualTo("old"));
    }

    [Test]
    public async Task Delete_OfTheNewFileInAReplacedDirectory_KeepsTheOldFile([Values] bool isOnClose)
    {
        var old = await OpenInReplacedDirectoryAsync(OpenFlags.None);
        var next = Open(
            @"X:\cur\f", Rights.AllRead | Rights.Delete, flags: isOnClose ? OpenFlags.DeleteOnClose : OpenFlags.None);
        if (!isOnClose)
            Assert.That(Kernel.SetDisposition(next, 1).Status, Is.Zero);
        Expect(Calls.CloseHandle(next), Calls.CloseHandle(old));
        Assert.That(List(@"X:\cur\*"), Is.Empty);
        Assert.That(Read(@"X:\prev\f"), Is.EqualTo("old"));
    }

    [Test]
    public async Task DeleteOnClose_OfTheOldFileInAReplacedDirectory_KeepsTheNewFile()
    {
        var old = await OpenInReplacedDirectoryAsync(OpenFlags.DeleteOnClose);
        var next = Open(@"X:\cur\f");
        Expect(Calls.CloseHandle(old), Calls.CloseHandle(next));

        // The eviction may still have the old file's last handle.
        WaitForEvictions();
        Assert.That(List(@"X:\prev\*"), Is.Empty);
        Assert.That(Read(@"X:\cur\f"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Mapping_OfTheNewFileInAReplacedDirectory_HasPagesOfItsOwn()
    {
        var old = await OpenInReplacedDirectoryAsync(OpenFlags.None);
        Assert.That(Kernel.Map(old, out var oldView).Status, Is.Zero);
        Assert.That(oldView!.Read(0, 3, out _), Is.Zero);
        var next = Open(@"X:\cur\f", ReadWrite);
        Assert.That(Kernel.Map(next, out var nextView).Status, Is.Zero);
        Assert.That(nextView!.Write(0, Name("N")), Is.Zero);
        nextView.Dispose();
        oldView.Dispose();
        Expect(Calls.CloseHandle(next), Calls.CloseHandle(old));
        Assert.That((Read(@"X:\prev\f"), Read(@"X:\cur\f")), Is.EqualTo(("old", "New")));
    }

    [Test]
    public async Task ShareMode_AfterAnotherNodeRenamedTheDirectory_AppliesToTheNewPath()
    {
        Expect(Calls.CreateDirectory(@"X:\c"));
        var held = Open(@"X:\c\x", ReadWrite, FileMode.CreateNew, FileShare.None);
        await RenameAsync("c", "v");
        Assert.That(
            new[] { TryOpen(@"X:\v\x", out _), Calls.DeleteFile(@"X:\v\x") }, Is.All.EqualTo(SharingViolation));
        Expect(Calls.CloseHandle(held), Calls.DeleteFile(@"X:\v\x"));
    }

    [Test]
    public async Task ShareMode_OfOneHardLink_AppliesToTheOthers()
    {
        var held = Open(@"X:\f", ReadWrite, FileMode.CreateNew, FileShare.Read);
        Assert.That(await Mount.LinkAsync(await InoAsync("f"), "other", None), Is.EqualTo(FsError.None));
        Assert.That(TryOpen(@"X:\other", out _, ReadWrite), Is.EqualTo(SharingViolation));
        Expect(Calls.CloseHandle(Open(@"X:\other")), Calls.CloseHandle(held));
    }

    [Test]
    public async Task SymbolicLink_SetThroughAHandleWhoseFileWasReplacedElsewhere_KeepsTheNewFile()
    {
        var old = Open(@"X:\f", ReadWrite, FileMode.CreateNew);
        _ = await MakeFileAsync("tmp", Name("new"));
        await RenameAsync("tmp", "f");
        const uint setReparsePoint = 0x900a4;
        var result = Kernel.FsControl(old, setReparsePoint, ReparsePoint.OfRelativeLink("target"), []);
        Expect(Calls.CloseHandle(old));
        Assert.That((result.Status, Read(@"X:\f")), Is.EqualTo((STATUS_OBJECT_NAME_NOT_FOUND, "new")));
    }

    [Test]
    public async Task Open_OfAReplacedNameWhileARenameIsQueued_Succeeds()
    {
        Write(@"X:\f", "old");
        Write(@"X:\unrelated", "text");
        var (old, unrelated) = (Open(@"X:\f"), Open(@"X:\unrelated", Rights.Delete));
        _ = await MakeFileAsync("tmp", Name("new"));
        await RenameAsync("tmp", "f");

        // The eviction cannot open its file before the rename, which waits for the open.
        var evict = Mount.Evictions.EvictOnDrive;
        Mount.Evictions.EvictOnDrive = (path, targets, isConfirmed) =>
        {
            _ = Kernel.Rename(unrelated, "renamed");
            evict(path, targets, isConfirmed);
        };
        Assert.That(Read(@"X:\f"), Is.EqualTo("new"));
        Expect(Calls.CloseHandle(old), Calls.CloseHandle(unrelated));
        Assert.That(List(@"X:\*"), Is.EquivalentTo(new[] { "f", "renamed" }));
    }

    [Test]
    public async Task OpenOrCreate_RacingWithDeletes_NeverGivesASharingViolation()
    {
        var statuses = new ConcurrentBag<int>();
        var parameters = new CreateParameters { Access = ReadWrite | Rights.Delete, Disposition = Disposition.OpenIf };
        await Task.WhenAll(Enumerable.Range(0, 4).Select(number => Kernel.Activity.Start(() =>
        {
            for (int i = 0; i < 100; i++)
            {
                statuses.Add(Kernel.Create(@"\??\X:\f", parameters, out var file).Status);
                if (file is null)
                    continue;
                _ = Kernel.SetDisposition(file, number % 2 == 0 ? 1u : 3u);
                _ = Kernel.Close(file);
            }
        })));
        Assert.That(statuses.Distinct(), Does.Contain(STATUS_SUCCESS).And.Not.Contain(STATUS_SHARING_VIOLATION));
    }

    [Test]
    public void Open_OfANameDeletedSinceItsLookup_DoesNotHoldTheName()
    {
        var files = new OpenFiles(UpcaseTable.Exact);
        var key = new PathKey(Root, 1);
        long stamp = files.Stamp;
        files.Detach(7, key);
        Assert.That(files.TryAdd(new() { Ino = 7, Key = key }, stamp, out _), Is.False);
        Assert.That(files.TryAdd(new() { Ino = 8, Key = key }, stamp, out _), Is.True);
    }

    private async Task<NtFile> OpenInReplacedDirectoryAsync(OpenFlags flags)
    {
        Expect(Calls.CreateDirectory(@"X:\cur"), Calls.CreateDirectory(@"X:\next"));
        Write(@"X:\cur\f", "old");
        Write(@"X:\next\f", "new");
        var old = Open(@"X:\cur\f", ReadWrite | Rights.Delete, flags: flags);
        await RenameAsync("cur", "prev");
        await RenameAsync("next", "cur");
        return old;
    }

    private void WaitForEvictions() =>
        Assert.That(SpinWait.SpinUntil(() => !Mount.Evictions.IsRunning, TimeSpan.FromSeconds(30)));

    private async Task RenameAsync(string from, string to) => Assert.That(
        await Fs.RenameAsync(Root, Name(from), Root, Name(to), isNoReplace: false, None), Is.EqualTo(FsError.None));
}
