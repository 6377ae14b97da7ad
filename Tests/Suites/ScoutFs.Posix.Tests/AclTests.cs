using System;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>POSIX access control lists.</summary>
[OnMount(NeedsRoot = true)]
public sealed class AclTests : PosixTests
{
    private const int User = 22222, Group = 44444, Other = 33333;

    [TestCase("u::rwx g::--- o::---", EACCES, EACCES, EACCES)]
    [TestCase("u::rwx u:22222:rwx g::--- m::rwx o::---", OK, OK, OK)]
    [TestCase("u::rwx u:22222:r-- g::--- m::rwx o::rwx", OK, EACCES, EACCES)]
    [TestCase("u::rwx u:22222:rwx g::--- m::r-x o::---", OK, EACCES, OK)]
    [TestCase("u::rwx u:22222:--- g::rwx g:44444:rwx m::rwx o::rwx", EACCES, EACCES, EACCES)]
    [TestCase("u::rwx g::--- g:44444:rw- m::rwx o::---", OK, OK, EACCES)]
    [TestCase("u::rwx g::--- g:44444:--- m::rwx o::rwx", EACCES, EACCES, EACCES)]
    [TestCase("u::rwx g::--- g:44444:r-- g:55555:-w- m::rwx o::---", OK, OK, EACCES)]
    [TestCase("u::rwx u:33333:rwx g::--- g:66666:rwx m::rwx o::r--", OK, EACCES, EACCES)]
    public void Rules_ForAUser_DecideAsTheyArePut(string acl, Errno reads, Errno writes, Errno executes)
    {
        Dir.Write("file", "text");
        Dir.SetAcl("file", acl).Ok();
        Dir.Symlink("file", "link").Ok();
        Caller.User(User, Group, 55555).Run(() =>
        {
            foreach (string name in new[] { "file", "link" })
            {
                Dir.TryOpen(name, O_RDONLY).Is(reads);
                Dir.TryOpen(name, O_WRONLY).Is(writes);
                Dir.Access(name, 1).Is(executes);
            }

            Dir.GetXattr("file", "user.a", new byte[1]).Is(reads == OK ? ENODATA : reads);
            Dir.SetXattr("file", "user.b", "1").Is(writes);
        });
    }

    [Test]
    public void DefaultRules_SetByAnOwnerOutsideTheGroup_KeepTheSetGidBit()
    {
        using Folder folder = Dir.Make("folder");
        Dir.Chown("folder", User, Group).Ok();
        Dir.Chmod("folder", 2775).Ok();
        Caller.User(User).Run(
            () => Dir.SetAcl("folder", "u::rwx u:33333:r-x g::r-x m::r-x o::r-x", Acl.Default).Ok());
        Assert.That(Dir.Stat("folder").Mode, Is.EqualTo(2775));
        // The rules of the directory itself are its mode, and there chmod's rule counts.
        Caller.User(User).Run(() => Dir.SetAcl("folder", "u::rwx u:33333:r-x g::r-x m::rwx o::r-x").Ok());
        Assert.That(Dir.Stat("folder").Mode, Is.EqualTo(775));
    }

    [Test]
    public void Rules_OfAFolder_DecideWhoEntersAndChangesIt()
    {
        using Folder folder = Dir.Make("folder", 700);
        folder.Write("file");
        Caller.User(User).Run(() => Dir.TryStat("folder/file", out _).Is(EACCES));
        Dir.SetAcl("folder", "u::rwx u:22222:r-x g::--- m::rwx o::---").Ok();
        Caller.User(User).Run(() =>
        {
            Dir.TryStat("folder/file", out _).Ok();
            Dir.TryOpen("folder").Ok();
            Dir.Mkdir("folder/new").Is(EACCES);
        });
        Dir.SetAcl("folder", "u::rwx g::--- g:44444:rwx m::rwx o::---").Ok();
        Caller.User(User).Run(() => Dir.Mkdir("folder/new").Is(EACCES));
        Caller.User(User, Group).Run(() => Dir.Mkdir("folder/new").Ok());
    }

    [Test]
    public void Acl_Set_ShowsInTheModeAndComesBack()
    {
        const string Text = "u::rw- u:22222:rwx g::r-- g:44444:-w- m::rw- o::--x";
        Dir.Write("file");
        Dir.SetAcl("file", Text).Ok();
        Assert.That((Dir.Stat("file").Mode, Dir.GetAcl("file")), Is.EqualTo((661, Text)));
        Assert.That(Dir.Xattrs("file"), Does.Contain(Acl.Access));
        Dir.Chmod("file", 754).Ok();
        Assert.That(Dir.GetAcl("file"), Is.EqualTo("u::rwx u:22222:rwx g::r-- g:44444:-w- m::r-x o::r--"));
        Assert.That(Dir.Stat("file").Mode, Is.EqualTo(754));
        Dir.RemoveXattr("file", Acl.Access).Ok();
        Assert.That(Dir.GetAcl("file"), Is.Null);
    }

    [Test]
    public void Acl_ThatSaysNoMoreThanAMode_IsTheMode()
    {
        Dir.Write("file");
        Dir.SetAcl("file", "u::rwx g::r-x o::--x").Ok();
        Assert.That((Dir.Stat("file").Mode, Dir.GetAcl("file")), Is.EqualTo((751, (string?)null)));
        Assert.That(Dir.Xattrs("file"), Is.Empty);
    }

    [TestCase("u::rwx g::r-x")]
    [TestCase("u::rwx u:22222:rwx g::r-x o::r-x")]
    [TestCase("g::r-x u::rwx o::r-x")]
    [TestCase("u::rwx u::rwx g::r-x o::r-x")]
    public void Acl_ThatIsNone_IsInvalid(string text)
    {
        Dir.Write("file");
        Dir.SetAcl("file", text).Is(EINVAL);
        Dir.SetXattr("file", Acl.Access, Acl.Bytes("u::rwx g::r-x o::r-x").AsSpan()[..^1]).Is(EINVAL);
        Assert.That((Dir.Stat("file").Mode, Dir.GetAcl("file")), Is.EqualTo((644, (string?)null)));
    }

    [Test]
    public void Acl_ByAnotherThanTheOwner_IsNotPermitted()
    {
        Dir.Write("file");
        Dir.Chmod("file", 666).Ok();
        Dir.Chown("file", User, User).Ok();
        const string Text = "u::rw- u:33333:rwx g::rw- m::rwx o::r--";
        Caller.User(Other).Run(() => Dir.SetAcl("file", Text).Is(EPERM));
        Caller.User(User).Run(() => Dir.SetAcl("file", Text).Ok());
        Caller.User(Other).Run(() =>
        {
            Assert.That(Dir.GetAcl("file"), Is.EqualTo(Text));
            Dir.RemoveXattr("file", Acl.Access).Is(EPERM);
        });
    }

    [Test]
    public void DefaultAcl_OfAFolder_IsInheritedInsteadOfTheUmask()
    {
        const string Text = "u::rwx u:22222:rwx g::r-x m::rwx o::--x";
        Dir.SetAcl(".", Text, Acl.Default).Ok();
        new Caller { Umask = 77 }.Run(() =>
        {
            Dir.TryOpen("file", O_CREAT | O_WRONLY, 666).Ok();
            Dir.TryOpen("private", O_CREAT | O_WRONLY, 600).Ok();
            Dir.Mkdir("folder", 777).Ok();
            Dir.Mknod("fifo", FileType.Fifo, 666).Ok();
            Dir.Symlink("text", "link").Ok();
            using OpenFile unnamed = Dir.Open(".", O_TMPFILE | O_RDWR, 666);
            Dir.Link($"/proc/self/fd/{unnamed.Number}", "unnamed", follows: true).Ok();
        });
        foreach (string name in new[] { "file", "fifo", "unnamed" })
        {
            Assert.That(
                (Dir.Stat(name).Mode, Dir.GetAcl(name)),
                Is.EqualTo((660, "u::rw- u:22222:rwx g::r-x m::rw- o::---")), name);
        }

        Assert.That(
            (Dir.Stat("private").Mode, Dir.GetAcl("private")),
            Is.EqualTo((600, "u::rw- u:22222:rwx g::r-x m::--- o::---")));
        Assert.That((Dir.Stat("folder").Mode, Dir.GetAcl("folder")), Is.EqualTo((771, Text)));
        Assert.That(Dir.GetAcl("folder", Acl.Default), Is.EqualTo(Text));
        Assert.That(Dir.GetAcl("file", Acl.Default), Is.Null);
        Assert.That(Dir.Stat("link").Mode, Is.EqualTo(777));
        Dir.Mkdir("folder/deeper").Ok();
        Assert.That(Dir.GetAcl("folder/deeper", Acl.Default), Is.EqualTo(Text));
        // Changing the folder's own permissions leaves what it hands down.
        Dir.Chmod("folder", 700).Ok();
        Assert.That(Dir.GetAcl("folder", Acl.Default), Is.EqualTo(Text));
    }

    [Test]
    public void DefaultAcl_WithoutNamedEntries_BecomesTheMode()
    {
        Dir.SetAcl(".", "u::rwx g::rwx o::---", Acl.Default).Ok();
        new Caller { Umask = 777 }.Run(() => Dir.TryOpen("file", O_CREAT | O_WRONLY, 666).Ok());
        Assert.That((Dir.Stat("file").Mode, Dir.GetAcl("file")), Is.EqualTo((660, (string?)null)));
        Dir.RemoveXattr(".", Acl.Default).Ok();
        Dir.TryOpen("second", O_CREAT | O_WRONLY, 666).Ok();
        Assert.That(Dir.Stat("second").Mode, Is.EqualTo(644));
    }

    [Test]
    public void DefaultAcl_OfAFile_IsRefused()
    {
        Dir.Write("file");
        Dir.SetAcl("file", "u::rwx g::rwx o::---", Acl.Default).Is(EACCES);
        Assert.That(Dir.GetAcl("file", Acl.Default), Is.Null);
    }

    [Test]
    public void SetGid_WhenTheOwnerIsNoMember_GoesWithANewAcl()
    {
        Dir.Write("file");
        Dir.Chown("file", User, Group).Ok();
        Dir.Chmod("file", 2755).Ok();
        Caller.User(User).Run(() => Dir.SetAcl("file", "u::rwx u:33333:r-x g::r-x m::r-x o::r-x").Ok());
        Assert.That(Dir.Stat("file").Mode, Is.EqualTo(755));
    }
}
