using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp;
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
    public async Task Delete_ThroughAHandleWhoseFileWasRenamedElsewhere_Fails()
    {
        Write(@"X:\f", "old");
        var old = Open(@"X:\f", Rights.AllRead | Rights.Delete);
        await RenameAsync("f", "f.1");
        Assert.That(Kernel.SetDisposition(old, 1).Status, Is.EqualTo(STATUS_OBJECT_NAME_NOT_FOUND));
        Expect(Calls.CloseHandle(old));
        Assert.That(Read(@"X:\f.1"), Is.EqualTo("old"));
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
        var files = new OpenFiles();
        var key = new NameKey(Root, 1);
        long stamp = files.Stamp;
        files.ForgetName(7, key);
        Assert.That(files.TryAdd(new() { Ino = 7, Key = key }, stamp, out _), Is.False);
        Assert.That(files.TryAdd(new() { Ino = 8, Key = key }, stamp, out _), Is.True);
    }

    private async Task RenameAsync(string from, string to) => Assert.That(
        await Fs.RenameAsync(Root, Name(from), Root, Name(to), isNoReplace: false, None), Is.EqualTo(FsError.None));
}
