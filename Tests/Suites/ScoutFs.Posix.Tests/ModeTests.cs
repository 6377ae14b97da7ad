using System;
using System.Diagnostics;
using System.IO;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Permissions, owners, and the set-id bits, which are lost when a file changes hands or contents.</summary>
[OnMount(NeedsRoot = true)]
public sealed class ModeTests : PosixTests
{
    private const int Owner = 1000, Stranger = 1001, Group = 2000, OtherGroup = 2001;

    private const int Page = 4096;

    [Test]
    public void Chmod_ToEveryMode_IsKept([Values(0, 1, 777, 4755, 2755, 1777, 7777, 4644, 640)] int mode)
    {
        Dir.Write("file");
        Dir.Mkdir("folder").Ok();
        foreach (string name in new[] { "file", "folder" })
        {
            Dir.Chmod(name, mode).Ok();
            Assert.That(Dir.Stat(name).Mode, Is.EqualTo(mode));
            using OpenFile open = Dir.Open(name);
            open.Chmod(700).Ok();
            Assert.That(open.Stat().Mode, Is.EqualTo(700));
        }
    }

    [Test]
    public void Chmod_ByOthers_IsTheOwnersAlone()
    {
        Dir.Write("file", mode: 666);
        Dir.Chown("file", Owner, Group).Ok();
        Caller.User(Stranger, Group).Run(() => Dir.Chmod("file", 777).Is(EPERM));
        Caller.User(Owner).Run(() => Dir.Chmod("file", 751).Ok());
        Assert.That(Dir.Stat("file").Mode, Is.EqualTo(751));
    }

    [Test]
    public void SetGid_ByAnOwnerOutsideTheGroup_IsDropped()
    {
        Dir.Write("file");
        Dir.Chown("file", Owner, Group).Ok();
        Caller.User(Owner).Run(() => Dir.Chmod("file", 2755).Ok());
        Assert.That(Dir.Stat("file").Mode, Is.EqualTo(755));
        Caller.User(Owner, Group).Run(() => Dir.Chmod("file", 2755).Ok());
        Assert.That(Dir.Stat("file").Mode, Is.EqualTo(2755));
    }

    [TestCase(Owner, -1, OtherGroup, OK)]
    [TestCase(Owner, Owner, OtherGroup, OK)]
    [TestCase(Owner, -1, Stranger, EPERM)]
    [TestCase(Owner, Stranger, -1, EPERM)]
    [TestCase(Owner, 0, 0, EPERM)]
    [TestCase(Stranger, -1, OtherGroup, EPERM)]
    [TestCase(Stranger, Stranger, -1, EPERM)]
    public void Chown_ByAUser_OnlyGivesToGroupsOfTheOwner(int caller, int uid, int gid, Errno expected)
    {
        Dir.Write("file");
        Dir.Chown("file", Owner, Group).Ok();
        Caller.User(caller, OtherGroup).Run(() => Dir.Chown("file", uid, gid).Is(expected));
        Assert.That(Dir.Stat("file").Uid, Is.EqualTo(Owner));
        Assert.That(Dir.Stat("file").Gid, Is.EqualTo(expected == OK ? gid : Group));
    }

    [Test]
    public void Chown_OfLargeNumbers_KeepsThem()
    {
        Dir.Write("file");
        Dir.Chown("file", 100_000, int.MaxValue).Ok();
        Assert.That((Dir.Stat("file").Uid, Dir.Stat("file").Gid), Is.EqualTo((100_000u, (uint)int.MaxValue)));
        Dir.Chown("file", -2, -3).Ok();
        Assert.That((Dir.Stat("file").Uid, Dir.Stat("file").Gid), Is.EqualTo((uint.MaxValue - 1, uint.MaxValue - 2)));
        Dir.Chown("file", -1, 5).Ok();
        Assert.That((Dir.Stat("file").Uid, Dir.Stat("file").Gid), Is.EqualTo((uint.MaxValue - 1, 5u)));
    }

    [TestCase(6755, 755)]
    [TestCase(4755, 755)]
    [TestCase(2755, 755)]
    [TestCase(2745, 2745)] // Without execution by the group this bit once meant mandatory locking.
    [TestCase(4644, 644)]
    [TestCase(1755, 1755)]
    public void Chown_OfAProgram_TakesItsSetIdBits(int before, int after)
    {
        foreach (Func<Result> change in new Func<Result>[]
            { () => Dir.Chown("file", Owner, -1), () => Dir.Chown("file", -1, Group) })
        {
            Dir.Write("file");
            Dir.Chmod("file", before).Ok();
            change().Ok();
            Assert.That(Dir.Stat("file").Mode, Is.EqualTo(after));
        }

        Dir.Mkdir("folder").Ok();
        Dir.Chmod("folder", before).Ok();
        Dir.Chown("folder", Owner, Group).Ok();
        Assert.That(Dir.Stat("folder").Mode, Is.EqualTo(before));
    }

    [Test]
    public void Change_OfContentsByAUser_TakesTheSetIdBits(
        [Values("write", "truncate", "ftruncate", "open", "mapping")] string change)
    {
        Dir.Write("file", new byte[100]);
        Dir.Chown("file", Owner, Owner).Ok();
        Dir.Chmod("file", 6777).Ok();
        void Change()
        {
            using OpenFile file = Dir.Open("file", O_RDWR);
            switch (change)
            {
                case "write":
                    file.WriteAt(0, "x").Ok();
                    break;
                case "truncate":
                    Dir.Truncate("file", 50).Ok();
                    break;
                case "ftruncate":
                    file.Truncate(150).Ok();
                    break;
                case "open":
                    Dir.TryOpen("file", O_WRONLY | O_TRUNC).Ok();
                    break;
                default:
                    // Pages are changed behind the back of the filesystem: the bits stay.
                    using (Mapping mapping = Mapping.Of(file, 100))
                        mapping.Write(0, "x").Ok();
                    break;
            }
        }

        if (change != "mapping")
        {
            // Root may.
            Change();
            Assert.That(Dir.Stat("file").Mode, Is.EqualTo(6777));
        }

        Caller.User(Stranger).Run(Change);
        Assert.That(Dir.Stat("file").Mode, Is.EqualTo(change == "mapping" ? 6777 : 777));
    }

    [Test]
    public void Program_ChangedByAUser_LosesItsSetIdBitsForTheKernelToo(
        [Values("write", "direct write", "append", "truncate", "ftruncate", "open", "fallocate", "copy")] string change)
    {
        Dir.Write("other", new byte[2 * Page], 644);
        Dir.Write("program", new byte[2 * Page]);
        Dir.Chmod("program", 6777).Ok();
        Assert.That(Dir.ModeInUse("program"), Is.EqualTo(6777));
        Caller.User(Stranger).Run(() => Change(change));
        Assert.That(Dir.ModeInUse("program"), Is.EqualTo(777));

        void Change(string change)
        {
            OpenFlags flags = change switch
            {
                "direct write" => O_DIRECT,
                "append" => O_APPEND,
                "open" => O_TRUNC,
                _ => 0,
            };
            using OpenFile program = Dir.Open("program", O_WRONLY | flags);
            using OpenFile other = Dir.Open("other");
            using var page = new PageBuffer(Page);
            switch (change)
            {
                case "truncate":
                    Dir.Truncate("program", 50).Ok();
                    break;
                case "ftruncate":
                    program.Truncate(3 * Page).Ok();
                    break;
                case "fallocate":
                    program.Fallocate(Allocation.Extend, 0, 4 * Page).Ok();
                    break;
                case "copy":
                    Assert.That(other.CopyTo(program, 0, 0, Page).Ok(), Is.EqualTo(Page));
                    break;
                case not "open":
                    program.WriteAt(0, page.Bytes).Ok();
                    break;
            }
        }
    }

    [Test]
    public void Program_OverwrittenByAUser_RunsAsThatUser([Values] bool isDirect)
    {
        // Bytes of its own, so that it runs as before.
        Dir.Write("id", File.ReadAllBytes("/usr/bin/id"), 755);
        Dir.Chmod("id", 6777).Ok();
        string user = Caller.User(Stranger).Run(() =>
        {
            using var page = new PageBuffer(Page);
            using (OpenFile id = Dir.Open("id", O_RDWR | (isDirect ? O_DIRECT : 0)))
            {
                id.ReadAt(0, page.Bytes).Ok();
                id.WriteAt(0, page.Bytes).Ok();
            }

            // A new process has the user of the thread that starts it. .NET would look at the file first, and so make
            // the kernel ask for its mode; the shell just runs it.
            var start = new ProcessStartInfo("/bin/sh", ["-c", "exec \"$0\" -u", Dir.FullPathOf("id")])
            {
                RedirectStandardOutput = true,
            };
            using var program = Process.Start(start)!;
            return program.StandardOutput.ReadToEnd().Trim();
        });
        Assert.That(user, Is.EqualTo($"{Stranger}"));
    }

    [Test]
    public void Read_ByAUser_KeepsTheSetIdBits()
    {
        Dir.Write("file", "text");
        Dir.Chmod("file", 6777).Ok();
        Caller.User(Stranger).Run(() => Assert.That(Dir.Read("file"), Is.EqualTo("text")));
        Assert.That(Dir.Stat("file").Mode, Is.EqualTo(6777));
    }

    [TestCase(0, 666, 666)]
    [TestCase(22, 666, 644)]
    [TestCase(22, 777, 755)]
    [TestCase(77, 777, 700)]
    [TestCase(777, 777, 0)]
    [TestCase(27, 7777, 7750)]
    public void Umask_OfTheCaller_IsTakenFromNewFiles(int umask, int mode, int expected)
    {
        new Caller { Umask = umask }.Run(() =>
        {
            Dir.TryOpen("file", O_CREAT | O_WRONLY, mode).Ok();
            Dir.Mkdir("folder", mode).Ok();
            Dir.Mknod("fifo", FileType.Fifo, mode).Ok();
            Dir.Symlink("text", "link").Ok();
            using OpenFile unnamed = Dir.Open(".", O_TMPFILE | O_RDWR, mode);
            Assert.That(unnamed.Stat().Mode, Is.EqualTo(expected));
        });
        // mkdir(2) knows permissions and the sticky bit only.
        Assert.That(
            (Dir.Stat("file").Mode, Dir.Stat("folder").Mode, Dir.Stat("fifo").Mode, Dir.Stat("link").Mode),
            Is.EqualTo((expected, expected % 1000 + expected / 1000 % 2 * 1000, expected, 777)));
    }

    [Test]
    public void Creation_InANormalFolder_BelongsToTheCaller()
    {
        Dir.Chmod(".", 777).Ok();
        Dir.Chown(".", Stranger, OtherGroup).Ok();
        Caller.User(Owner).Run(() => MakeAll(755));
        foreach (string name in Dir.List())
            Assert.That((Dir.Stat(name).Uid, Dir.Stat(name).Gid), Is.EqualTo(((uint)Owner, (uint)Owner)), name);
        Assert.That(Dir.Stat("folder").Mode, Is.EqualTo(755));
    }

    [Test]
    public void Creation_InASetGidFolder_InheritsTheGroup()
    {
        Dir.Chown(".", Stranger, Group).Ok();
        Dir.Chmod(".", 2777).Ok();
        Caller.User(Owner).Run(() =>
        {
            MakeAll(755);
            // Nobody becomes a member of the group by making a program of it.
            Dir.TryOpen("program", O_CREAT | O_WRONLY, 2755).Ok();
        });
        foreach (string name in Dir.List())
            Assert.That((Dir.Stat(name).Uid, Dir.Stat(name).Gid), Is.EqualTo(((uint)Owner, (uint)Group)), name);
        Assert.That(
            (Dir.Stat("folder").Mode, Dir.Stat("file").Mode, Dir.Stat("program").Mode),
            Is.EqualTo((2755, 755, 755)));
        Caller.User(Owner, Group).Run(() => Dir.TryOpen("members", O_CREAT | O_WRONLY, 2755).Ok());
        Assert.That(Dir.Stat("members").Mode, Is.EqualTo(2755));
    }

    private void MakeAll(int mode)
    {
        Dir.TryOpen("file", O_CREAT | O_WRONLY, mode).Ok();
        Dir.Mkdir("folder", mode).Ok();
        Dir.Mknod("fifo", FileType.Fifo, mode).Ok();
        Dir.Symlink("text", "link").Ok();
        using OpenFile unnamed = Dir.Open(".", O_TMPFILE | O_RDWR, mode);
        Dir.Link($"/proc/self/fd/{unnamed.Number}", "unnamed", follows: true).Ok();
    }
}
