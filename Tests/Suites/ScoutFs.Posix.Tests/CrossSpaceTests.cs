using System;
using System.Linq;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Inodes that one node removes while the kernel of another has them cached or open.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class CrossSpaceTests : ClusterFixture
{
    private const int TimeoutMs = 90_000;

    // Large enough that a node commits as soon as it has deleted the file.
    private const long LargeBytes = 64 << 20;

    [Test]
    public void Inodes_RemovedOnAnotherNode_AreDeletedOnceNoProcessUsesThem()
    {
        var (here, there) = (Roots[0], Roots[1]);
        var empty = Usage(here);

        // Only cached here, under every kind of name.
        string[] files = ["created", "old", "left", "right", "replaced", "open", "mapped", "path"];
        foreach (string name in files)
        {
            using OpenFile file = here.Open(name, O_CREAT | O_RDWR);
            file.Write(name).Ok();
            file.Fallocate(default, 0, LargeBytes).Ok();
        }

        here.Rename("old", "renamed").Ok();
        here.Rename("left", "right", flags: 2).Ok();
        here.Link("created", "link").Ok();
        here.Symlink("created", "symlink").Ok();
        here.Mkdir("directory").Ok();
        here.Mkdir("held").Ok();
        Assert.That(here.Exists("directory/missing"), Is.False);
        there.Write("looked up");
        there.Write("new");
        there.Write("moved");
        Assert.That(Roots.All(static root => root.Exists("looked up") && root.Exists("moved")), Is.True);

        // The last name is removed here, while the kernel still has the first.
        there.Rename("moved", "moved away").Ok();
        here.Unlink("moved away").Ok();

        using (OpenFile open = here.Open("open", O_RDWR))
        using (OpenFile path = here.Open("path", O_PATH))
        using (Folder held = here.Enter("held"))
        using (Mapping mapping = Map(here, "mapped"))
        {
            there.Rename("new", "replaced").Ok();
            there.Rmdir("directory").Ok();
            there.Rmdir("held").Ok();
            foreach (string name in there.List())
                there.Unlink(name).Ok();

            WaitUntil(() => Usage(here).Inodes <= empty.Inodes + 4);
            Assert.That((open.TextAt(0, 4), mapping.TextAt(0, 6)), Is.EqualTo(("open", "mapped")));
            Assert.That((path.Stat().Size, held.Stat(".").Links), Is.EqualTo((LargeBytes, 0)));
            Assert.That(Usage(here).Inodes, Is.EqualTo(empty.Inodes + 4));
        }

        WaitUntil(() => Usage(here) == empty);
    }

    private static Mapping Map(Folder folder, string name)
    {
        using OpenFile file = folder.Open(name, O_RDWR);
        return Mapping.Of(file, 4096);
    }

    private static unsafe (long FreeBlocks, long Inodes) Usage(Folder root)
    {
        long* status = stackalloc long[16];
        Result.Of(Libc.Fstatfs(root.Number, status)).Ok();
        return (status[3], status[5] - status[6]);
    }

    private void WaitUntil(Func<bool> isDone)
    {
        for (long start = Environment.TickCount64; !isDone(); Thread.Sleep(50))
            Assert.That(Environment.TickCount64 - start, Is.LessThan(TimeoutMs), $"still {Usage(Roots[0])}");
    }
}
