using System;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;

namespace ScoutFs.Posix.Tests;

/// <summary>Renaming anything onto anything.</summary>
public sealed class RenameTests : PosixTests
{
    private const uint NoReplace = 1, Exchange = 2, Whiteout = 4;

    [Test]
    public void Rename_OfEveryKindOntoEveryKind_ReplacesOrRefuses(
        [Values("file", "empty", "full", "link", "fifo")] string from,
        [Values("nothing", "file", "empty", "full", "link", "fifo")] string to, [Values] bool isElsewhere)
    {
        using Folder other = Dir.Make("other");
        Folder target = isElsewhere ? other : Dir;
        Make(Dir, from, "from");
        Make(target, to, "to");
        FileStatus source = Dir.Stat("from");
        FileStatus replaced = to == "nothing" ? default : target.Stat("to");
        using OpenFile? open = to == "nothing" ? null : target.Open("to", OpenFlags.O_PATH | OpenFlags.O_NOFOLLOW);

        bool movesFolder = from is "empty" or "full";
        Errno expected = (movesFolder, to) switch
        {
            (_, "nothing") => OK,
            (false, "empty" or "full") => EISDIR,
            (true, "empty") => OK,
            (true, "full") => Traits.ReplaceFullFolder,
            (true, _) => ENOTDIR,
            _ => OK,
        };
        Dir.Rename("from", "to", target).Is(expected);

        if (expected == OK)
        {
            Assert.That(Dir.Exists("from"), Is.False);
            Assert.That(target.Stat("to").Ino, Is.EqualTo(source.Ino));
            Assert.That(target.Stat("to").Links, Is.EqualTo(source.Links));
            if (open is not null)
                Assert.That(open.Stat().Links, Is.Zero, "links of what was replaced");
        }
        else
        {
            Assert.That(Dir.Stat("from").Ino, Is.EqualTo(source.Ino));
            Assert.That(target.Stat("to").Ino, Is.EqualTo(replaced.Ino));
        }

        string folder = expected != OK ? "from" : isElsewhere ? "other/to" : "to";
        if (from == "full")
            Assert.That(Dir.Read(folder + "/child"), Is.Empty);
    }

    [TestCase("folder", "folder/sub", EINVAL)]
    [TestCase("folder", "folder/sub/deeper", EINVAL)]
    [TestCase("folder", "folder/new", EINVAL)]
    [TestCase("folder/sub/deeper", "folder", ENOTEMPTY)]
    [TestCase("folder/sub", "folder", ENOTEMPTY)]
    [TestCase("folder", "folder", OK)]
    [TestCase("folder/", "moved/", OK)]
    [TestCase("file", "moved/", ENOTDIR)]
    [TestCase("file/", "moved", ENOTDIR)]
    [TestCase(".", "moved", EBUSY)]
    [TestCase("folder/..", "moved", EBUSY)]
    [TestCase("folder", ".", EBUSY)]
    [TestCase("folder", "folder/sub/..", EBUSY)]
    [TestCase("missing", "file", ENOENT)]
    [TestCase("missing", "missing", ENOENT)]
    [TestCase("file", "/dev/scoutfs-moved", EXDEV)]
    public void Rename_OfPathsThatBelongTogether_GivesTheRightError(string from, string to, Errno expected)
    {
        Dir.Write("file");
        Dir.Mkdir("folder").Ok();
        Dir.Mkdir("folder/sub").Ok();
        Dir.Mkdir("folder/sub/deeper").Ok();
        Dir.Rename(from, to).Is(expected);
        if (expected != OK)
            Assert.That(Dir.List(), Is.EqualTo(new[] { "file", "folder" }));
    }

    [Test]
    public void Rename_OntoAnotherNameOfTheSameFile_KeepsBoth()
    {
        Dir.Write("a");
        Dir.Link("a", "b").Ok();
        FileStatus before = Dir.Stat("a");
        Dir.Rename("a", "b").Ok();
        Assert.That((Dir.Stat("a"), Dir.Stat("b")), Is.EqualTo((before, before)));
    }

    [Test]
    public void Rename_OverOneOfTwoLinks_LeavesTheOther()
    {
        Dir.Write("new", "new");
        Dir.Write("old", "old");
        Dir.Link("old", "kept").Ok();
        Dir.Rename("new", "old").Ok();
        Assert.That((Dir.Read("old"), Dir.Read("kept"), Dir.Stat("kept").Links), Is.EqualTo(("new", "old", 1u)));
    }

    [Test]
    public void Rename_OfAFolderElsewhere_MovesItsParentAndCounts()
    {
        using Folder a = Dir.Make("a");
        using Folder b = Dir.Make("b");
        a.Mkdir("sub").Ok();
        Assert.That((a.Stat().Links, b.Stat().Links), Is.EqualTo((3u, 2u)));
        a.Rename("sub", "moved", b).Ok();
        Assert.That((a.Stat().Links, b.Stat().Links), Is.EqualTo((2u, 3u)));
        Assert.That(b.Stat("moved/..").Ino, Is.EqualTo(b.Stat().Ino));
        b.Rename("moved", "sub", Dir).Ok();
        Assert.That(Dir.Stat("sub/..").Ino, Is.EqualTo(Dir.Stat().Ino));
    }

    [TestCase("file", "file")]
    [TestCase("file", "empty")]
    [TestCase("empty", "empty")]
    [TestCase("empty", "file")]
    [TestCase("file", "link")]
    public void NoReplace_OntoAnything_Exists(string from, string to)
    {
        Make(Dir, from, "from");
        Make(Dir, to, "to");
        ulong ino = Dir.Stat("to").Ino;
        Dir.Rename("from", "to", flags: NoReplace).Is(EEXIST);
        Dir.Rename("from", "from", flags: NoReplace).Is(EEXIST);
        Assert.That(Dir.Stat("to").Ino, Is.EqualTo(ino));
        Dir.Rename("from", "new", flags: NoReplace).Ok();
        Assert.That(Dir.List(), Is.EqualTo(new[] { "new", "to" }));
    }

    [TestCase("file", "file")]
    [TestCase("file", "full")]
    [TestCase("full", "link")]
    public void Exchange_OfTwoNames_SwapsThem(string one, string two)
    {
        using Folder other = Dir.Make("other");
        Make(Dir, one, "one");
        Make(other, two, "two");
        (ulong, ulong) inos = (Dir.Stat("one").Ino, other.Stat("two").Ino);
        var links = Dir.Stat(".").Links + other.Stat(".").Links;
        Dir.Rename("one", "two", other, Exchange).Ok();
        Assert.That((other.Stat("two").Ino, Dir.Stat("one").Ino), Is.EqualTo(inos));
        Assert.That(Dir.Stat(".").Links + other.Stat(".").Links, Is.EqualTo(links));
        Dir.Rename("one", "missing", flags: Exchange).Is(ENOENT);
    }

    [Test]
    public void Exchange_OfAFolderWithSomethingBelowIt_IsInvalid()
    {
        using Folder top = Dir.Make("top");
        top.Write("below");
        Dir.Rename("top", "below", top, Exchange).Is(EINVAL);
        top.Rename("below", "top", Dir, Exchange).Is(EINVAL);
        Assert.That((Dir.List(), top.List()), Is.EqualTo((new[] { "top" }, new[] { "below" })));
    }

    [TestCase(Exchange | NoReplace)]
    [TestCase(Exchange | Whiteout)]
    [TestCase(8u)]
    [TestCase(0x80000000u)]
    public void Flags_ThatExcludeEachOtherOrAreUnknown_AreInvalid(uint flags)
    {
        Dir.Write("a");
        Dir.Write("b");
        Dir.Rename("a", "b", flags: flags).Is(EINVAL);
        Assert.That(Dir.List(), Is.EqualTo(new[] { "a", "b" }));
    }

    [Test]
    public void Rename_OfOpenFiles_KeepsThemOpen()
    {
        Dir.Write("a", "first");
        Dir.Write("b", "second");
        using OpenFile a = Dir.Open("a", OpenFlags.O_RDWR);
        using OpenFile b = Dir.Open("b", OpenFlags.O_RDWR);
        Dir.Rename("a", "b").Ok();
        a.WriteAt(5, "!").Ok();
        b.WriteAt(6, "?").Ok();
        Assert.That((a.TextAt(0, 9), b.TextAt(0, 9)), Is.EqualTo(("first!", "second?")));
        Assert.That((Dir.Read("b"), b.Stat().Links), Is.EqualTo(("first!", 0u)));
    }

    private static void Make(Folder folder, string kind, string name)
    {
        switch (kind)
        {
            case "nothing":
                break;
            case "file":
                folder.Write(name);
                break;
            case "empty":
                folder.Mkdir(name).Ok();
                break;
            case "full":
                folder.Mkdir(name).Ok();
                folder.Write(name + "/child");
                break;
            case "link":
                folder.Symlink("anything", name).Ok();
                break;
            case "fifo":
                folder.Mknod(name, FileType.Fifo).Ok();
                break;
            default:
                throw new ArgumentException($"There is no kind {kind}.", nameof(kind));
        }
    }
}
