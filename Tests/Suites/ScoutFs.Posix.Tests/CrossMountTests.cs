using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// Several nodes that have one volume mounted: whatever a call on one has done, the next call on another finds. What
/// one of them has looked at or open before makes no difference.
/// </summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed partial class CrossMountTests : ClusterFixture
{
    private const int Page = 4096, Mib = 1 << 20;

    private int _countFolders;

    [Test]
    public void Names_MadeMovedAndRemoved_AreSoOnAllNodes() => ForAllPairs((here, there) =>
    {
        Assert.That(there.Exists("file"), Is.False);
        here.Write("file", "first");
        Assert.That((there.Read("file"), there.Stat("file").Ino), Is.EqualTo(("first", here.Stat("file").Ino)));
        there.Mkdir("file").Is(EEXIST);
        here.Mkdir("folder").Ok();
        there.Write("folder/inner", "deep");
        here.Rmdir("folder").Is(ENOTEMPTY);
        here.Symlink("file", "symlink").Ok();
        here.Mknod("fifo", FileType.Fifo).Ok();
        here.Link("file", "link").Ok();
        Assert.That((there.ReadLink("symlink"), there.Read("symlink")), Is.EqualTo(("file", "first")));
        Assert.That((there.Stat("fifo").Type, there.Stat("file").Links), Is.EqualTo((FileType.Fifo, 2)));
        Assert.That(there.List(), Is.EqualTo(here.List()));

        // Over one that the other node knows.
        here.Write("new", "second");
        Assert.That(there.Read("new"), Is.EqualTo("second"));
        here.Rename("new", "file").Ok();
        Assert.That((there.Exists("new"), there.Read("file")), Is.EqualTo((false, "second")));
        Assert.That((there.Read("link"), there.Stat("link").Links), Is.EqualTo(("first", 1)));
        here.Rename("folder/inner", "file", flags: 2).Ok();
        Assert.That((there.Read("file"), there.Read("folder/inner")), Is.EqualTo(("deep", "second")));

        here.Unlink("folder/inner").Ok();
        here.Rmdir("folder").Ok();
        here.Unlink("file").Ok();
        there.TryOpen("file").Is(ENOENT);
        there.TryOpen("folder/inner").Is(ENOENT);
        there.Mkdir("folder").Ok();
        Assert.That(there.List(), Is.EqualTo(new[] { "fifo", "folder", "link", "symlink" }));
    });

    [Test]
    public void Attributes_Changed_AreSoOnAllNodes() => ForAllPairs((here, there) =>
    {
        here.Write("file", "contents");
        here.Mkdir("folder").Ok();
        using OpenFile open = there.Open("file", O_RDWR);
        foreach (var change in new Action[]
        {
            () => here.Chmod("file", 4640).Ok(),
            () => here.Chown("file", 1001, 1002).Ok(),
            () => here.Utimens("file", 5 * Clock.Second, 6 * Clock.Second).Ok(),
            () => here.Truncate("file", 3 * Page).Ok(),
            () => here.Truncate("file", 3).Ok(),
            () => here.Link("file", "link").Ok(),
            () => here.Unlink("link").Ok(),
            () => here.SetXattr("file", "user.one", "1").Ok(),
            () => here.Mkdir("folder/inner").Ok(),
            () => here.Chmod("folder", 700).Ok(),
        })
        {
            var seen = (FactsOf(there.Stat("file")), FactsOf(there.Stat("folder")));
            change();
            var expected = (FactsOf(here.Stat("file")), FactsOf(here.Stat("folder")));
            Assert.That(expected, Is.Not.EqualTo(seen));
            Assert.That((FactsOf(open.Stat()), FactsOf(there.Stat("folder"))), Is.EqualTo(expected));
            Assert.That(FactsOf(there.Stat("file")), Is.EqualTo(expected.Item1));
        }
    });

    [Test]
    public void Rights_Changed_CountOnAllNodes() => ForAllPairs((here, there) =>
    {
        const int Uid = 1001;
        Caller user = Caller.User(Uid);
        here.Mkdir("folder").Ok();
        here.Write("folder/file", "for some", 600);
        void Expect(Errno error) => user.Run(() => there.TryOpen("folder/file").Is(error));

        Expect(EACCES);
        here.Chmod("folder/file", 644).Ok();
        Expect(OK);
        here.Chmod("folder", 700).Ok();
        Expect(EACCES);
        here.Chown("folder", Uid, -1).Ok();
        Expect(OK);
        here.SetAcl("folder/file", $"u::rw- u:{Uid}:--- g::r-- m::r-- o::r--").Ok();
        Expect(EACCES);
        here.SetAcl("folder/file", $"u::rw- u:{Uid}:r-- g::r-- m::r-- o::---").Ok();
        Expect(OK);
        here.SetAcl("folder", $"u::rwx u:{Uid}:r-x g::r-x m::r-x o::r-x", Acl.Default).Ok();
        there.Write("folder/heir");
        Assert.That(here.GetAcl("folder/heir"), Does.Contain($"u:{Uid}:r-"));
        here.RemoveXattr("folder/file", Acl.Access).Ok();
        Expect(EACCES);
    });

    [Test]
    public void Xattrs_Changed_AreSoOnAllNodes() => ForAllPairs((here, there) =>
    {
        here.Write("file");
        Assert.That(there.Xattrs("file"), Is.Empty);
        here.SetXattr("file", "user.one", "first").Ok();
        Assert.That(there.Xattr("file", "user.one"), Is.EqualTo("first"));
        here.SetXattr("file", "user.one", "second").Ok();
        Assert.That(there.Xattr("file", "user.one"), Is.EqualTo("second"));
        there.SetXattr("file", "user.one", "", flags: 1).Is(EEXIST);
        here.RemoveXattr("file", "user.one").Ok();
        Assert.That(there.Xattr("file", "user.one"), Is.Null);
        Assert.That(there.Xattrs("file"), Is.Empty);
    });

    [Test]
    public void Contents_Written_AreReadOnAllNodes() => ForAllPairs((here, there) =>
    {
        here.Write("file", new string('.', 3 * Page));
        using OpenFile reader = there.Open("file");
        using OpenFile writer = here.Open("file", O_RDWR);
        Assert.That(reader.TextAt(0, 3), Is.EqualTo("..."));
        for (int round = 0; round < 5; round++)
        {
            string text = $"round {round}";
            writer.WriteAt(Page - 3, text).Ok();
            Assert.That(reader.TextAt(Page - 3, text.Length), Is.EqualTo(text));
            writer.WriteAt((3 + round) * Page, text).Ok();
            Assert.That(reader.TextAt((3 + round) * Page, Page), Is.EqualTo(text));
            Assert.That(reader.Seek(0, Whence.End).Ok(), Is.EqualTo((3 + round) * Page + text.Length));
            Assert.That(there.ReadBytes("file"), Is.EqualTo(writer.ReadToEnd()));
        }

        // The same size and time as before: nothing but the contents tells.
        long mtime = there.Stat("file").Mtime;
        writer.WriteAt(0, "unseen").Ok();
        writer.Utimens(Folder.Omit, mtime).Ok();
        Assert.That((reader.TextAt(0, 6), there.Stat("file").Mtime), Is.EqualTo(("unseen", mtime)));

        writer.Fallocate(Allocation.PunchHole, 0, Page).Ok();
        Assert.That(reader.TextAt(0, 2), Is.EqualTo("\0\0"));
        writer.Truncate(10).Ok();
        Assert.That(reader.TextAt(5, 100), Is.EqualTo("\0\0\0\0\0"));
        writer.Truncate(2 * Page).Ok();
        Assert.That(reader.TextAt(Page - 3, 10), Is.EqualTo("\0\0\0\0\0\0\0\0\0\0"));
    });

    [Test]
    public void Lines_AppendedByTurns_AreAllThere()
    {
        Folder[] dirs = MakeFolder();
        dirs[0].Write("log");
        OpenFile[] logs = [.. dirs.Select(dir => dir.Open("log", O_RDWR | O_APPEND))];
        var expected = new StringBuilder();
        for (int i = 0; i < 10 * logs.Length; i++)
        {
            string line = $"line {i} of node {i % logs.Length}\n";
            _ = expected.Append(line);
            logs[i % logs.Length].Write(line).Ok();
            Assert.That(logs[(i + 1) % logs.Length].TextAt(0, Mib), Is.EqualTo(expected.ToString()));
        }

        foreach (OpenFile log in logs)
            log.Dispose();
        Close(dirs);
    }

    [Test]
    public void Mapping_OfAFileThatOthersWrite_HasWhatWasWritten() => ForAllPairs((here, there) =>
    {
        here.Write("file", new string('.', 2 * Page));
        using (OpenFile reader = there.Open("file"))
        using (Mapping mapping = Mapping.Of(reader, 2 * Page, isWritable: false, isShared: false))
            Assert.That(mapping.TextAt(Page, 3), Is.EqualTo("..."));
        using OpenFile writer = here.Open("file", O_RDWR);
        writer.WriteAt(Page, "new").Ok();
        using OpenFile second = there.Open("file");
        using Mapping after = Mapping.Of(second, 2 * Page, isWritable: false, isShared: false);
        Assert.That(after.TextAt(Page, 3), Is.EqualTo("new"));
        writer.WriteAt(Page, "end").Ok();
        Assert.That(after.TextAt(Page, 3), Is.EqualTo("end"));
    });

    [Test]
    public async Task Sync_OfAFileThatAnotherNodeHasWritten_MakesThatDurable()
    {
        const int victim = 2;
        Roots[0].Write("synced elsewhere", "old");
        using OpenFile syncer = Roots[0].Open("synced elsewhere");
        using (OpenFile writer = Roots[victim].Open("synced elsewhere", O_WRONLY))
            writer.WriteAt(3, " and new").Ok();

        syncer.Sync().Ok();
        await RestartAsync(victim, Cluster.CrashAsync);

        Assert.That(Roots[1].Read("synced elsewhere"), Is.EqualTo("old and new"));
    }

    /// <summary>The kernel copies through pages of its own, also where it may keep none.</summary>
    [Test]
    public void File_ThatTheKernelCopies_IsAsOthersLeftIt() => ForAllPairs((here, there) =>
    {
        here.Write("file", new string('.', 2 * Page));
        using OpenFile source = there.Open("file");
        using OpenFile writer = here.Open("file", O_RDWR);
        for (int round = 0; round < 3; round++)
        {
            string text = $"round {round}";
            writer.WriteAt(Page, text).Ok();
            Assert.That(source.Stat().Size, Is.EqualTo(2 * Page));
            using OpenFile copy = there.Open("copy", O_CREAT | O_RDWR);
            source.CopyTo(copy, 0, 0, 2 * Page).Ok();
            Assert.That(copy.TextAt(Page, text.Length), Is.EqualTo(text));
        }
    });

    /// <summary>Row inode-deletion.</summary>
    [Test]
    public void File_UnlinkedOnOneNode_IsReadableWhereItIsOpen() => ForAllPairs((here, there) =>
    {
        here.Write("unlinked", "still there");
        here.Write("replaced", "still here");
        here.Write("new");
        using OpenFile unlinked = there.Open("unlinked", O_RDWR);
        using OpenFile replaced = there.Open("replaced");
        here.Unlink("unlinked").Ok();
        here.Rename("new", "replaced").Ok();
        there.TryOpen("unlinked").Is(ENOENT);
        Assert.That(there.Read("replaced"), Is.Empty);
        unlinked.WriteAt(11, "!").Ok();
        Assert.That((unlinked.TextAt(0, 99), replaced.TextAt(0, 99)), Is.EqualTo(("still there!", "still here")));
        Assert.That((unlinked.Stat().Links, replaced.Stat().Links), Is.EqualTo((0, 0)));
    });

    /// <summary>Row lock-revoke-getcwd: the kernel must not take a directory for removed.</summary>
    [Test]
    public void Directory_ThatOthersChange_KeepsItsPath() => ForAllPairs((here, there) =>
    {
        here.Mkdir("folder").Ok();
        using Folder inside = there.Enter("folder");
        string path = there.FullPathOf("folder/");
        for (int i = 0; i < 10; i++)
        {
            here.Write($"folder/{i}");
            here.Chmod("folder", 750 + i % 2).Ok();
            Assert.That(there.Exists("folder"), Is.True);
            Assert.That(inside.FullPathOf(""), Is.EqualTo(path));
            Assert.That(inside.List(), Has.Count.EqualTo(i + 1));
        }

        here.Rename("folder", "renamed").Ok();
        Assert.That(there.Exists("renamed"), Is.True);
        Assert.That(inside.FullPathOf(""), Is.EqualTo(there.FullPathOf("renamed/")));
    });

    /// <summary>Row renameat2-noreplace.</summary>
    [Test]
    public void RenameWithoutReplacing_FromAllNodesToOneName_SucceedsOnce()
    {
        int rounds = TestSize.Of(20, 100);
        Folder[] dirs = MakeFolder();
        using var barrier = new Barrier(dirs.Length);
        int winners = 0;
        ConcurrencyTests.InParallel(dirs.Length, node =>
        {
            try
            {
                for (int round = 0; round < rounds; round++)
                {
                    dirs[node].Write($"own {node}");
                    barrier.SignalAndWait();
                    Result result = dirs[node].Rename($"own {node}", $"to {round}", flags: 1);
                    if (result.Error == OK)
                        _ = Interlocked.Increment(ref winners);
                    else
                        result.Is(EEXIST);
                }
            }
            finally
            {
                // Nobody waits for a thread that has failed.
                barrier.RemoveParticipant();
            }
        });
        Assert.That(winners, Is.EqualTo(rounds));
        Close(dirs);
    }

    /// <summary>Row createmany-parallel-mounts, also with names that lie side by side.</summary>
    [Test]
    public void Files_MadeByAllNodesAtOnce_AreAllThere([Values] bool isOneDirectory)
    {
        // A node allocates inode numbers in groups of 1024.
        int files = isOneDirectory ? TestSize.Of(40, 200) : TestSize.Of(1100, 2000);
        Folder[] dirs = MakeFolder();
        ConcurrencyTests.InParallel(dirs.Length, node =>
        {
            // A path through the common parent would move the lock of its inode group for every file.
            using Folder own = isOneDirectory ? dirs[node].Enter(".") : dirs[node].Make($"node {node}");
            for (int i = 0; i < files; i++)
                own.Write($"{node}.{i}", "x");
        });
        foreach (Folder dir in dirs)
        {
            IReadOnlyList<string> names = isOneDirectory
                ? dir.List()
                : [.. Enumerable.Range(0, dirs.Length).SelectMany(node =>
                {
                    using Folder own = dir.Enter($"node {node}");
                    return own.List();
                })];
            Assert.That(names, Is.Unique);
            Assert.That(names, Has.Count.EqualTo(dirs.Length * files));
        }

        Close(dirs);
    }

    /// <summary>Row export-lookup-evict-race.</summary>
    [Test]
    public unsafe void Handles_OpenedWhileOthersRemoveTheirFiles_GiveThemOrAreStale()
    {
        const int MaxHandleBytes = 128, HeadBytes = 8;
        Folder[] dirs = MakeFolder();
        byte[]? known = null;
        int left = dirs.Length - 1;
        ConcurrencyTests.InParallel(dirs.Length, node =>
        {
            Folder dir = dirs[node];
            if (node == 0)
            {
                while (Volatile.Read(ref left) > 0)
                {
                    if (Volatile.Read(ref known) is { } bytes)
                        OpenByHandle(dir, bytes);
                }

                return;
            }

            try
            {
                for (int i = 0; i < TestSize.Of(20, 100); i++)
                {
                    dir.Write($"{node}", "contents");
                    byte[] handle = new byte[HeadBytes + MaxHandleBytes];
                    _ = BitConverter.TryWriteBytes(handle, MaxHandleBytes);
                    int mount;
                    fixed (byte* bytes = handle)
                        Result.Of(Libc.NameToHandleAt(dir.Number, $"{node}", bytes, &mount, 0)).Ok();
                    Volatile.Write(ref known, handle);
                    dir.Unlink($"{node}").Ok();
                }
            }
            finally
            {
                _ = Interlocked.Decrement(ref left);
            }
        });
        Assert.That(dirs[0].List(), Is.Empty);
        Close(dirs);

        static void OpenByHandle(Folder dir, byte[] handle)
        {
            Result found;
            fixed (byte* bytes = handle)
                found = Result.Of(Libc.OpenByHandleAt(dir.Number, bytes, 0));
            if (found.Error != OK)
            {
                found.Is(ESTALE);
                return;
            }

            using OpenFile file = OpenFile.Own(found.Value);
            Assert.That(file.TextAt(0, 8), Is.EqualTo("contents").Or.Empty);
        }
    }

    /// <summary>Row cross-mount-data-free.</summary>
    [Test]
    public void Blocks_FreedByAnotherNode_ComeBack()
    {
        const long Size = 2L << 30;
        ForAllPairs((here, there) =>
        {
            for (int i = 0; i < 4; i++)
            {
                using (OpenFile file = here.Open("file", O_CREAT | O_WRONLY))
                    file.Fallocate(Allocation.Extend, 0, Size).Ok();
                there.Truncate("file", 0).Ok();
                Assert.That(here.Stat("file").Blocks, Is.Zero);
            }
        });
    }

    /// <summary>Row dirent-consistency: whatever names are for, by random calls of all nodes.</summary>
    [Test]
    public void Names_ChangedByAllNodesAtOnce_StayConsistent()
    {
        Folder[] dirs = MakeFolder();
        var run = new RandomRun(7, TestSize.Of(75, 150));
        ConcurrencyTests.InParallel(
            dirs.Length, node => NamespaceMachine.Run(dirs[node], run.Draw(node), run.Operations));
        foreach (Folder dir in dirs)
            NamespaceMachine.Check(dir);
        Close(dirs);
    }

    /// <summary>Row mount-unmount-race.</summary>
    [Test]
    public async Task Node_ThatLeavesAndComesBackWhileOthersWork_SeesWhatTheyDid()
    {
        const int Leaving = 2;
        Folder[] dirs = MakeFolder();
        bool isDone = false;
        string name = dirs[0].FullPathOf("").TrimEnd('/')[Cluster.PlaceOf(0).Length..];
        var work = Task.WhenAll(Enumerable.Range(0, Leaving).Select(node => Task.Run(() =>
        {
            int i = 0;
            for (; i < 10 || !Volatile.Read(ref isDone); i++)
                dirs[node].Write($"{node}", $"{i}");
            return i - 1;
        })));
        dirs[Leaving].Dispose();
        await RestartAsync(Leaving, Cluster.EndAsync);
        dirs[Leaving] = Folder.At(Cluster.PlaceOf(Leaving) + name);
        Volatile.Write(ref isDone, true);
        int[] last = await work;
        Assert.That(last.Select((_, node) => dirs[Leaving].Read($"{node}")), Is.EqualTo(last.Select(i => $"{i}")));
        Close(dirs);
    }

    private static (int, uint, uint, uint, long, long, long, long) FactsOf(FileStatus status) => (
        status.Mode, status.Uid, status.Gid, status.Links, status.Size, status.Blocks, status.Mtime, status.Ctime);

    // Each pair has a directory that the first has made. Whichever node leads, the pairs of neighbors have all roles:
    // leader and follower, follower and leader, and two followers. The full size adds the other direction.
    private void ForAllPairs(Action<Folder, Folder> test)
    {
        for (int here = 0; here < Roots.Length; here++)
        {
            for (int distance = 1; distance <= TestSize.Of(1, Roots.Length - 1); distance++)
            {
                int there = (here + distance) % Roots.Length;
                Folder[] dirs = MakeFolder(here);
                test(dirs[here], dirs[there]);
                Close(dirs);
            }
        }
    }

    // A new directory, as each node has it.
    private Folder[] MakeFolder(int maker = 0)
    {
        string name = $"{++_countFolders}";
        Roots[maker].Make(name).Dispose();
        return [.. Roots.Select(root => root.Enter(name))];
    }

    private static void Close(Folder[] dirs)
    {
        foreach (Folder dir in dirs)
            dir.Dispose();
    }
}
