using System.Collections.Generic;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Who may do what: other users try.</summary>
[OnMount(NeedsRoot = true)]
public sealed class PermissionTests : PosixTests
{
    private const int Owner = 1000, Other = 1001, Group = 2000;

    private static readonly Dictionary<string, (Caller Caller, int Place)> Callers = new()
    {
        ["owner"] = (Caller.User(Owner, Group), 100),
        ["group"] = (new Caller { Uid = Other, Gid = Group }, 10),
        ["further group"] = (Caller.User(Other, 5, Group, 6), 10),
        ["other"] = (Caller.User(Other), 1),
    };

    [Test]
    public void Bits_OfOneClass_CountForItAlone(
        [Values("owner", "group", "further group", "other")] string who, [Range(0, 7)] int bits)
    {
        (Caller caller, int place) = Callers[who];
        // All others have just the bits that this class lacks.
        int mode = 777 - bits * 111 + (2 * bits - 7) * place;
        Dir.Write("file", "text");
        Dir.Chown("file", Owner, Group).Ok();
        Dir.Chmod("file", mode).Ok();
        caller.Run(() =>
        {
            Dir.TryOpen("file", O_RDONLY).Is((bits & 4) != 0 ? OK : EACCES);
            Dir.TryOpen("file", O_WRONLY).Is((bits & 2) != 0 ? OK : EACCES);
            Dir.TryOpen("file", O_RDWR).Is((bits & 6) == 6 ? OK : EACCES);
            Dir.Truncate("file", 4).Is((bits & 2) != 0 ? OK : EACCES);
            for (int wanted = 1; wanted <= 7; wanted++)
                Dir.Access("file", wanted).Is((bits & wanted) == wanted ? OK : EACCES);
        });
    }

    [Test]
    public void Bits_OfAFolder_AllowListingEnteringAndChanging([Range(0, 7)] int bits)
    {
        Dir.Mkdir("folder").Ok();
        Dir.Write("folder/file");
        Dir.Chmod("folder", 770 + bits).Ok();
        bool enters = (bits & 1) != 0;
        Caller.User(Other).Run(() =>
        {
            Dir.TryOpen("folder", O_DIRECTORY).Is((bits & 4) != 0 ? OK : EACCES);
            Dir.TryStat("folder/file", out _).Is(enters ? OK : EACCES);
            Dir.TryOpen("folder/file").Is(enters ? OK : EACCES);
            Dir.TryStat("folder/missing", out _).Is(enters ? ENOENT : EACCES);
            Dir.Mkdir("folder/new").Is((bits & 3) == 3 ? OK : EACCES);
        });
    }

    [Test]
    public void Folder_OfAnother_TakesNoChange()
    {
        Dir.Write("file");
        Dir.Mkdir("folder").Ok();
        using Folder own = Dir.Make("own", 777);
        own.Write("file");
        Caller.User(Other).Run(() =>
        {
            own.Write("mine");
            Dir.TryOpen("new", O_CREAT | O_WRONLY).Is(EACCES);
            Dir.Mkdir("new").Is(EACCES);
            Dir.Rmdir("folder").Is(EACCES);
            Dir.Unlink("file").Is(EACCES);
            Dir.Symlink("text", "new").Is(EACCES);
            Dir.Mknod("new", FileType.Fifo).Is(EACCES);
            own.Link("mine", "new", Dir).Is(EACCES);
            Dir.Rename("file", "new").Is(EACCES);
            Dir.Rename("file", "new", own).Is(EACCES);
            own.Rename("mine", "new", Dir).Is(EACCES);
            own.Rename("mine", "file", Dir).Is(EACCES);
            Dir.TryOpen(".", O_TMPFILE | O_WRONLY).Is(EACCES);
            // What exists is found before the permission is looked at.
            Dir.Mkdir("folder").Is(EEXIST);
            Dir.Unlink("missing").Is(ENOENT);
        });
        Assert.That(Dir.List(), Is.EqualTo(new[] { "file", "folder", "own" }));
    }

    [TestCase(0, OK)]
    [TestCase(Owner, OK)]
    [TestCase(Other, EPERM)]
    public void StickyFolder_ForOthersThanTheOwners_KeepsItsNames(int uid, Errno expected)
    {
        Dir.Chown(".", Owner + 10, Group).Ok();
        Dir.Chmod(".", 1777).Ok();
        Caller.User(Owner).Run(() =>
        {
            Dir.Write("file");
            Dir.Write("second");
            Dir.Mkdir("folder").Ok();
        });
        Caller.User(uid).Run(() =>
        {
            Dir.Write("own");
            Dir.Rename("own", "second").Is(expected);
            Dir.Rename("file", "moved").Is(expected);
            Dir.Unlink(expected == OK ? "moved" : "file").Is(expected);
            Dir.Rmdir("folder").Is(expected);
        });
        Caller.User(Owner + 10).Run(() => Dir.Unlink("second").Ok());
    }

    [Test]
    public void Folder_MovedByAnotherThanItsOwner_MustBeWritable()
    {
        using Folder place = Dir.Make("place", 777);
        using Folder target = Dir.Make("target", 777);
        place.Mkdir("folder").Ok();
        Caller.User(Other).Run(() =>
        {
            // Its entry ".." changes.
            place.Rename("folder", "folder", target).Is(EACCES);
            place.Rename("folder", "renamed").Ok();
        });
        place.Chmod("renamed", 777).Ok();
        Caller.User(Other).Run(() => place.Rename("renamed", "folder", target).Ok());
    }

    [Test]
    public void Creation_WithoutAnyPermission_StillGivesAWritableDescriptor()
    {
        Dir.Chmod(".", 777).Ok();
        Caller.User(Other).Run(() =>
        {
            using OpenFile file = Dir.Open("file", O_CREAT | O_EXCL | O_RDWR, 0);
            file.Write("text").Ok();
            Assert.That(file.TextAt(0, 10), Is.EqualTo("text"));
            Dir.TryOpen("file").Is(EACCES);
            using OpenFile reading = Dir.Open("read only", O_CREAT | O_RDWR, 444);
            reading.Write("text").Ok();
            Dir.TryOpen("read only", O_WRONLY).Is(EACCES);
        });
    }

    [Test]
    public void Descriptor_OpenedBeforeAPermissionIsTaken_KeepsIt()
    {
        Dir.Write("file", "text");
        Dir.Chmod("file", 666).Ok();
        using OpenFile open = Caller.User(Other).Run(() => Dir.Open("file", O_RDWR));
        Dir.Chmod("file", 0).Ok();
        Caller.User(Other).Run(() =>
        {
            open.WriteAt(0, "more").Ok();
            Assert.That(open.TextAt(0, 4), Is.EqualTo("more"));
            Dir.TryOpen("file").Is(EACCES);
        });
    }

    [Test]
    public void Times_SetByAnotherUser_NeedWritingForNowAndOwnershipForOthers()
    {
        Dir.Write("writable");
        Dir.Chmod("writable", 666).Ok();
        Dir.Write("closed");
        Caller.User(Other).Run(() =>
        {
            Dir.Utimens("writable", Folder.Now, Folder.Now).Ok();
            Dir.Utimens("writable", 1, 1).Is(EPERM);
            Dir.Utimens("writable", Folder.Now, Folder.Omit).Is(EPERM);
            Dir.Utimens("closed", Folder.Now, Folder.Now).Is(EACCES);
            Dir.Utimens("closed", Folder.Omit, Folder.Omit).Ok();
            Dir.TryOpen("writable", O_NOATIME).Is(EPERM);
        });
    }

    [Test]
    public void Root_WithoutPermissions_ReadsAndWritesButRunsNoPlainFile()
    {
        Dir.Write("file", "text", 0);
        Dir.Chown("file", Owner, Group).Ok();
        Dir.TryOpen("file", O_RDWR).Ok();
        Dir.Access("file", 6).Ok();
        Dir.Access("file", 1).Is(EACCES);
        Dir.Chmod("file", 1).Ok();
        Dir.Access("file", 7).Ok();
        Dir.Mkdir("folder", 0).Ok();
        Dir.Access("folder", 7).Ok();
        Assert.That(Dir.Exists("folder/missing"), Is.False);
    }
}
