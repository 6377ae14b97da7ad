using System.Linq;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;

namespace ScoutFs.Posix.Tests;

/// <summary>Making and removing names: mkdir, rmdir, link, unlink.</summary>
public sealed class LinkTests : PosixTests
{
    private void MakeNames()
    {
        Dir.Write("file");
        Dir.Mkdir("empty").Ok();
        Dir.Mkdir("full").Ok();
        Dir.Write("full/child");
        Dir.Symlink("nothing", "dangling").Ok();
        Dir.Symlink("empty", "folder link").Ok();
        Dir.Mknod("fifo", FileType.Fifo).Ok();
    }

    [Test]
    public void Creation_OfANameThatExists_IsRefused(
        [Values("file", "empty", "full", "dangling", "folder link", "fifo", ".", "..", "full/child")] string name)
    {
        MakeNames();
        Dir.Mkdir(name).Is(EEXIST);
        Dir.Symlink("text", name).Is(EEXIST);
        Dir.Link("file", name).Is(EEXIST);
        Dir.Mknod(name, FileType.File).Is(EEXIST);
        Dir.Mknod(name, FileType.Fifo).Is(EEXIST);
        Dir.TryOpen(name, OpenFlags.O_CREAT | OpenFlags.O_EXCL).Is(EEXIST);
    }

    [TestCase("file", OK, ENOTDIR)]
    [TestCase("fifo", OK, ENOTDIR)]
    [TestCase("dangling", OK, ENOTDIR)]
    [TestCase("folder link", OK, ENOTDIR)]
    [TestCase("file/", ENOTDIR, ENOTDIR)]
    [TestCase("empty", EISDIR, OK)]
    [TestCase("full", EISDIR, ENOTEMPTY)]
    [TestCase("full/child", OK, ENOTDIR)]
    [TestCase("full/.", EISDIR, EINVAL)]
    [TestCase("empty/..", EISDIR, ENOTEMPTY)]
    [TestCase("missing", ENOENT, ENOENT)]
    public void Removal_OfEveryKind_TakesTheRightCall(string name, Errno byUnlink, Errno byRmdir)
    {
        MakeNames();
        int names = Dir.List().Count;
        Dir.Unlink(name).Is(byUnlink);
        Dir.Rmdir(name).Is(byUnlink == OK ? ENOENT : byRmdir);
        bool isGone = (byUnlink == OK || byRmdir == OK) && name != "full/child";
        Assert.That(Dir.List(), Has.Count.EqualTo(isGone ? names - 1 : names));
        if (byUnlink != OK)
            return;
        RemoveFolder();
        MakeFolder();
        MakeNames();
        Dir.Rmdir(name).Is(byRmdir);
    }

    [Test]
    public void Link_OfAFile_IsTheSameFile()
    {
        Dir.Write("a", "text");
        Dir.Mkdir("folder").Ok();
        Dir.Link("a", "b").Ok();
        Dir.Link("b", "folder/c").Ok();
        FileStatus status = Dir.Stat("a");
        Assert.That((Dir.Stat("b"), Dir.Stat("folder/c"), status.Links), Is.EqualTo((status, status, 3u)));
        Dir.Write("b", "changed");
        Dir.Chmod("folder/c", 600).Ok();
        Dir.Unlink("a").Ok();
        Assert.That((Dir.Read("folder/c"), Dir.Stat("b").Mode, Dir.Stat("b").Links), Is.EqualTo(("changed", 600, 2u)));
        Dir.Unlink("b").Ok();
        Assert.That((Dir.Read("folder/c"), Dir.Stat("folder/c").Links), Is.EqualTo(("changed", 1u)));
    }

    [Test]
    public void Link_OfOtherKinds_LinksAllButFolders()
    {
        MakeNames();
        Dir.Link("empty", "new").Is(EPERM);
        Dir.Link("folder link", "link of link").Ok();
        Assert.That(Dir.Stat("link of link"), Is.EqualTo(Dir.Stat("folder link")));
        Dir.Link("dangling", "new", follows: true).Is(ENOENT);
        Dir.Link("fifo", "other end").Ok();
        Assert.That(Dir.Stat("fifo").Links, Is.EqualTo(2));
        Dir.Link("file", "/dev/scoutfs-new").Is(EXDEV);
        Dir.Symlink("file", "to file").Ok();
        Dir.Link("to file", "followed", follows: true).Ok();
        Assert.That(Dir.Stat("followed").Ino, Is.EqualTo(Dir.Stat("file").Ino));
    }

    [Test]
    public void Links_ByTheHundred_AreCounted()
    {
        const int Count = 500;
        Dir.Write("0", "text");
        for (int i = 1; i < Count; i++)
            Dir.Link($"{i - 1}", $"{i}").Ok();
        Assert.That(Dir.Stat($"{Count - 1}").Links, Is.EqualTo(Count));
        for (int i = 0; i < Count - 1; i++)
            Dir.Unlink($"{i}").Ok();
        Assert.That((Dir.Stat($"{Count - 1}").Links, Dir.Read($"{Count - 1}")), Is.EqualTo((1u, "text")));
    }

    [Test]
    public void Folder_Links_CountItsFolders()
    {
        Assert.That(Dir.Stat().Links, Is.EqualTo(2));
        foreach (string name in new[] { "a", "b", "c" })
            Dir.Mkdir(name).Ok();
        Dir.Write("file");
        Assert.That(Dir.Stat().Links, Is.EqualTo(5));
        Dir.Rmdir("b").Ok();
        Dir.Unlink("file").Ok();
        Assert.That(Dir.Stat().Links, Is.EqualTo(4));
    }

    [Test]
    public void Folder_Size_IsWhatTheFilesystemSays()
    {
        Dir.Write("four");
        Dir.Mkdir("seven77").Ok();
        if (Traits.SumsNamesInDirectorySize)
            Assert.That(Dir.Stat().Size, Is.EqualTo(11));
        else
            Assert.That(Dir.Stat().Size, Is.Not.Negative);
    }

    [Test]
    public void Folder_RemovedWhileOpen_IsEmptyAndTakesNothingNew()
    {
        using Folder removed = Dir.Make("removed");
        Dir.Rmdir("removed").Ok();
        Assert.That(removed.Stat(".").Links, Is.Zero);
        removed.TryOpen("file", OpenFlags.O_CREAT | OpenFlags.O_WRONLY).Is(ENOENT);
        removed.Mkdir("folder").Is(ENOENT);
        removed.Symlink("text", "link").Is(ENOENT);
        Dir.Write("file");
        Dir.Link("file", "link", removed).Is(ENOENT);
        Dir.Rename("file", "file", removed).Is(ENOENT);
        using var listing = new Listing(removed);
        Errno error = listing.TryNext(out var entries).Error;
        Assert.That(error, Is.EqualTo(OK).Or.EqualTo(ENOENT));
        Assert.That(entries.Where(entry => entry.Name is not ("." or "..")), Is.Empty);
        Dir.Mkdir("removed").Ok();
        Assert.That(Dir.Stat("removed").Ino, Is.Not.EqualTo(removed.Stat().Ino));
    }

    [Test]
    public void File_RemovedWhileOpen_LivesUntilItIsClosed()
    {
        Dir.Write("file", "old");
        using OpenFile old = Dir.Open("file", OpenFlags.O_RDWR);
        Dir.Unlink("file").Ok();
        Dir.Write("file", "new");
        old.WriteAt(3, " contents").Ok();
        Assert.That(old.TextAt(0, 100), Is.EqualTo("old contents"));
        old.Truncate(8000).Ok();
        old.Chmod(600).Ok();
        old.Sync().Ok();
        Assert.That((old.Stat().Size, old.Stat().Mode, old.Stat().Links), Is.EqualTo((8000L, 600, 0u)));
        Dir.Link($"/proc/self/fd/{old.Number}", "again", follows: true).Is(ENOENT);
        Assert.That(Dir.Read("file"), Is.EqualTo("new"));
    }
}
