using System;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Platform.Threading;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Syscalls;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Shared mappings of one file on several nodes: what a store or a call on one has done, the next on another
/// finds, without msync.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class CrossMappingTests : ClusterFixture
{
    private const int Page = 4096;

    [Test]
    public void Mapping_OfAFileThatAnotherNodeWrites_FollowsWithoutACall()
    {
        Roots[0].Write("followed", new string('.', 2 * Page));
        using OpenFile writer = Roots[0].Open("followed", O_RDWR);
        using OpenFile reader = Roots[1].Open("followed");
        using Mapping mapping = Mapping.Of(reader, 2 * Page, isWritable: false);
        for (int round = 0; round < 30; round++)
        {
            string text = $"round {round}";
            writer.WriteAt(Page, text).Ok();
            Assert.That(mapping.TextAt(Page, text.Length), Is.EqualTo(text));
        }
    }

    [Test]
    public void Page_ThatNodesMapAndChangeByTurns_HasAllChanges([Values(100, Page, (64 * Page) + 1)] int sizeBytes)
    {
        const string all = "abcdefghijkl";
        string name = $"turns{sizeBytes}";
        Roots[0].Write(name, new string('.', sizeBytes));
        int start = sizeBytes - all.Length;
        for (int turn = 0; turn < all.Length; turn++)
        {
            using OpenFile file = Roots[turn % Roots.Length].Open(name, O_RDWR);
            using Mapping mapping = Mapping.Of(file, sizeBytes);
            mapping.Write(start + turn, all[turn..(turn + 1)]).Ok();
        }

        Assert.That(Roots.Select(root => root.Read(name)), Is.All.EqualTo(all.PadLeft(sizeBytes, '.')));
    }

    /// <summary>Row mmap.</summary>
    [Test]
    public async Task Pages_ThatThreadsOfTwoNodesChangeAtOnce_KeepWhatEachHasStored()
    {
        const int threads = 5;
        int rounds = TestSize.Of(30, 100);
        Roots[0].Write("busy", new string('.', threads * Page));
        await RunTogetherAsync(threads, Work);
        string page = new string('x', rounds).PadRight(Page, '.');
        Assert.That(Roots[2].Read("busy"), Is.EqualTo(string.Concat(Enumerable.Repeat(page, threads))));

        void Work(int thread)
        {
            using OpenFile file = Roots[thread % 2].Open("busy", O_RDWR);
            using OpenFile elsewhere = Roots[2].Open("busy");
            using Mapping mapping = Mapping.Of(file, threads * Page);
            for (int round = 0; round < rounds; round++)
            {
                int at = (thread * Page) + round;
                (round % 7 == 0 ? file.WriteAt(at, "x") : mapping.Write(at, "x")).Ok();
                Assert.That(mapping.TextAt(thread * Page, round + 1), Is.EqualTo(new string('x', round + 1)));
                if (round % 5 != 0)
                    continue;
                mapping.Sync().Ok();
                Assert.That(elsewhere.TextAt(at, 1), Is.EqualTo("x"));
            }
        }
    }

    [Test]
    public void Store_ThatWasNotSynced_IsSeenByCallsAndMappingsOfOthers()
    {
        Roots[0].Write("stored", new string('.', Page));
        using OpenFile here = Roots[0].Open("stored", O_RDWR), there = Roots[1].Open("stored", O_RDWR);
        using OpenFile reader = Roots[2].Open("stored");
        using Mapping first = Mapping.Of(here, Page), second = Mapping.Of(there, Page);
        for (int round = 0; round < 20; round++)
        {
            string text = $"round {round}";
            (Mapping storing, Mapping loading) = round % 2 == 0 ? (first, second) : (second, first);
            storing.Write(round, text).Ok();
            if (round % 3 == 0)
                Assert.That(reader.TextAt(round, text.Length), Is.EqualTo(text));
            Assert.That(loading.TextAt(round, text.Length), Is.EqualTo(text));
        }
    }

    [Test]
    public void Page_ThatAReaderHadBefore_IsNotChangedUnseen()
    {
        Roots[0].Write("upgraded", "....");
        using OpenFile reader = Roots[0].Open("upgraded"), other = Roots[1].Open("upgraded");
        using Mapping before = Mapping.Of(reader, Page, isWritable: false);
        Assert.That((other.TextAt(0, 4), before.TextAt(0, 4)), Is.EqualTo(("....", "....")));

        using OpenFile writer = Roots[0].Open("upgraded", O_RDWR);
        using Mapping mapping = Mapping.Of(writer, Page);
        Assert.That(before.TextAt(0, 4), Is.EqualTo("...."));
        mapping.Write(0, "mine").Ok();

        Assert.That(other.TextAt(0, 4), Is.EqualTo("mine"));
    }

    [Test]
    public void LastPage_ThatIsChanged_KeepsWhatAnotherNodeHasAppended()
    {
        Roots[0].Write("grown", "head");
        using OpenFile file = Roots[0].Open("grown", O_RDWR), appender = Roots[1].Open("grown", O_WRONLY | O_APPEND);
        using Mapping mapping = Mapping.Of(file, Page);
        mapping.Write(0, "H").Ok();
        appender.WriteAt(0, " tail").Ok();
        mapping.Write(1, "E").Ok();
        mapping.Sync().Ok();
        mapping.Write(2, "A").Ok();

        Assert.That(file.Stat().Size, Is.EqualTo(9));
        Assert.That(Roots[2].Read("grown"), Is.EqualTo("HEAd tail"));
    }

    [Test]
    public void LastPage_ThatIsChanged_DoesNotUndoATruncationByAnotherNode()
    {
        Roots[0].Write("cut", "head and tail");
        using OpenFile file = Roots[0].Open("cut", O_RDWR), cutter = Roots[1].Open("cut", O_RDWR);
        using Mapping mapping = Mapping.Of(file, Page);
        mapping.Write(0, "H").Ok();
        cutter.Truncate(4).Ok();
        mapping.Write(1, "E").Ok();

        Assert.That(Roots[2].Read("cut"), Is.EqualTo("HEad"));
    }

    [Test]
    public void Release_OnAnotherNode_MeetsAStoreThatWasNotSynced()
    {
        Roots[0].Write("copied", "archived");
        using OpenFile agent = Roots[0].Open("copied", O_RDWR), file = Roots[1].Open("copied", O_RDWR);
        using Mapping mapping = Mapping.Of(file, Page);
        long version = agent.StatMore().Version;
        mapping.Write(0, "A").Ok();

        agent.Release(0, Page, version).Is(Errno.ESTALE);

        Assert.That(agent.TextAt(0, 8), Is.EqualTo("Archived"));
    }

    /// <summary>Node 0 has the page from before the release, node 1 wants it afterwards.</summary>
    [Test]
    public async Task Stores_IntoAFileThatIsPartlyArchived_WaitForTheRestAndAreAllKept([Values(0, 2)] int agentNode)
    {
        string name = $"partly{agentNode}";
        Roots[0].Write(name, new string('.', 2 * Page));
        using OpenFile first = Roots[0].Open(name, O_RDWR), second = Roots[1].Open(name, O_RDWR);
        using Mapping before = Mapping.Of(first, Page), after = Mapping.Of(second, Page);
        Assert.That(before.TextAt(0, 1), Is.EqualTo("."));
        using (OpenFile agent = Roots[agentNode].Open(name, O_RDWR))
            agent.Release(Page, Page, agent.StatMore().Version).Ok();

        Task stores = RunTogetherAsync(2, thread => (thread == 0 ? before : after).Write(thread, "x").Ok());
        ulong ino = first.Stat().Ino;
        bool hasWaited = SpinWait.SpinUntil(
            () => first.Waiting(ino).Count > 0 && second.Waiting(ino).Count > 0, 60_000) && !stores.IsCompleted;
        using (OpenFile agent = Roots[agentNode].Open(name, O_RDWR))
            agent.Stage(Page, new byte[Page], agent.StatMore().Version).Ok();
        await stores;

        Assert.That((hasWaited, Roots[2].Read(name)[..3]), Is.EqualTo((true, "xx.")));
    }

    [Test]
    public async Task Agent_BesideAMappingThatWaitsForIt_OpensTheFileAndBringsIt([Values(0, 1)] int agentNode)
    {
        string name = $"wanted{agentNode}";
        Roots[0].Write(name, new string('.', Page));
        using (OpenFile agent = Roots[agentNode].Open(name, O_RDWR))
            agent.Release(0, Page, agent.StatMore().Version).Ok();
        using OpenFile reader = Roots[0].Open(name);
        ulong ino = reader.Stat().Ino;
        using Mapping mapping = Mapping.Of(reader, Page, isWritable: false, isShared: false);
        Task read = RunTogetherAsync(1, _ => Assert.That(mapping.TextAt(0, 4), Is.EqualTo("back")));
        Assert.That(SpinWait.SpinUntil(() => reader.Waiting(ino).Count > 0, 60_000), Is.True);

        Task staged = RunTogetherAsync(1, _ =>
        {
            using OpenFile agent = Roots[agentNode].Open(name, O_RDWR);
            agent.Stage(0, Encoding.ASCII.GetBytes("back".PadRight(Page)), agent.StatMore().Version).Ok();
        });

        // Whoever hangs is freed, so that the test can fail.
        while (!await read.EndsWithinAsync(TimeSpan.FromSeconds(60)))
            _ = reader.FailWaits(ino, Errno.EIO);
        await Task.WhenAll(read, staged);
    }

    /// <summary>The kernel drops answers about a file that have crossed a word to forget it.</summary>
    [Test]
    public async Task Mapping_OfAFileThatAnotherNodeLengthensAllTheTime_ReachesAsFarAsStatSays()
    {
        int pages = TestSize.Of(60, 300);
        Roots[0].Write("longer", "x");
        await RunTogetherAsync(3, thread =>
        {
            using OpenFile file = Roots[Math.Min(thread, 1)].Open("longer", thread == 0 ? O_RDWR : O_RDONLY);
            using Mapping mapping = Mapping.Of(file, pages * Page, isWritable: false);
            for (long last = 0; last < (pages - 1) * Page;)
            {
                if (thread == 0)
                    file.WriteAt(last += Page, "x").Ok();
                else
                    Assert.That(mapping.TextAt(last = file.Stat().Size - 1, 1), Is.EqualTo("x"));
            }
        });
    }

    /// <summary>Each thread counts in words of its own, which lie in the same pages as those of all others.</summary>
    [Test]
    public async Task Counters_OfAllNodesInTheSamePages_LoseNoStore([Values(1, 300)] int pages)
    {
        const int threads = 9;
        string name = $"counters{pages}";
        Roots[0].Write(name, new string('\0', pages * Page));
        long end = Environment.TickCount64 + TestSize.Of(1000, 4000);
        int[][] counts = [.. Enumerable.Range(0, threads).Select(_ => new int[pages])];

        await RunTogetherAsync(threads, thread =>
        {
            using OpenFile file = Roots[thread % Roots.Length].Open(name, O_RDWR);
            using Mapping mapping = Mapping.Of(file, pages * Page);
            var prng = new Prng((ulong)thread + 1);
            byte[] word = new byte[sizeof(int)];
            for (int round = 0; round < 20 || Environment.TickCount64 < end; round++)
            {
                int page = prng.NextInt32(pages);
                mapping.Read(PlaceOf(thread, page), word).Ok();
                Assert.That(BitConverter.ToInt32(word), Is.EqualTo(counts[thread][page]), $"thread {thread}");
                byte[] next = BitConverter.GetBytes(++counts[thread][page]);
                (thread < Roots.Length
                    ? file.WriteAt(PlaceOf(thread, page), next)
                    : mapping.Write(PlaceOf(thread, page), next)).Ok();
            }
        });

        using OpenFile result = Roots[1].Open(name);
        byte[] all = new byte[pages * Page];
        result.ReadAt(0, all).Ok();
        Assert.That(
            counts.Select((_, thread) => Enumerable.Range(0, pages)
                .Select(page => BitConverter.ToInt32(all, PlaceOf(thread, page)))),
            Is.EqualTo(counts));

        static int PlaceOf(int thread, int page) => (page * Page) + (thread * sizeof(int));
    }

    /// <summary>A direct read pins the pages of its buffer, and the handoff drops them.</summary>
    [Test]
    public async Task Read_IntoAMappingWhoseLockMoves_ReachesTheFile([Values(0, 1)] int sourceNode, [Values] bool seeks)
    {
        const int bytes = (1 << 20) + (3 * Page), start = 100;
        byte[] data = new byte[bytes];
        new Prng(1).Fill(data);
        string name = $"pinned{sourceNode}{seeks}";
        using OpenFile source = Roots[sourceNode].Open($"{name}.source", O_CREAT | O_RDWR);
        using OpenFile target = Roots[0].Open(name, O_CREAT | O_RDWR);
        source.WriteAt(0, data).Ok();
        target.Truncate(bytes).Ok();
        using Mapping mapping = Mapping.Of(target, bytes);

        // The last part of the source is offline, so the second request of the call waits with its pages pinned.
        using OpenFile agent = Roots[2].Open($"{name}.source", O_RDWR);
        agent.Release(bytes - Page, Page, agent.StatMore().Version).Ok();
        source.Seek(start).Ok();
        Task read = RunTogetherAsync(1, _ => Assert.That(
            (seeks ? source.Read(mapping.Memory[start..]) : source.ReadAt(start, mapping.Memory[start..])).Ok(),
            Is.EqualTo(bytes - start)));
        ulong ino = agent.Stat().Ino;
        using OpenFile watcher = Roots[sourceNode].Open($"{name}.source");
        Assert.That(SpinWait.SpinUntil(() => watcher.Waiting(ino).Count > 0, 60_000), Is.True);
        _ = Roots[2].Stat(name);
        agent.Stage(bytes - Page, data.AsSpan(^Page), agent.StatMore().Version).Ok();
        await read;

        using OpenFile result = Roots[2].Open(name);
        Assert.That(result.ReadToEnd().AsSpan(start).SequenceEqual(data.AsSpan(start)), Is.True);
    }

    /// <summary>The node has the kernel write out a page, and is killed before it has answered.</summary>
    [Test]
    public async Task Node_KilledWhileItTakesPagesBack_EndsAndLeavesNobodyWaiting()
    {
        const int victim = 2;
        int bytes = TestSize.Of(16, 64) << 20;
        Roots[0].Write("killed", "");
        OpenFile file = Roots[victim].Open("killed", O_RDWR);
        file.Truncate(bytes).Ok();
        using (Mapping mapping = Mapping.Of(file, bytes))
        {
            for (int at = 0; at < bytes; at += Page)
                mapping.Write(at, "x").Ok();
            Task<long> size = Task.Run(() => Roots[1].Stat("killed").Size);

            // The kernel unmaps the pages before it writes them back one by one.
            Assert.That(SpinWait.SpinUntil(() => mapping.CountResidentBytes() < bytes / 2, 60_000), Is.True);

            await Cluster.CrashAsync(victim).WaitAsync(TimeSpan.FromSeconds(60));

            Assert.That(await size, Is.Zero.Or.EqualTo(bytes));
        }

        _ = file.Close();
        await RestartAsync(victim, static _ => Task.CompletedTask);
    }

    [Test]
    public async Task Unmount_WhileANotificationWaitsForReadahead_EndsAndReleasesItsLocks()
    {
        const int node = 2, willNeed = 3;
        Roots[node].Write("ahead", new string('.', 2 * Page));
        Roots[node].Write("lent", "old");

        // Readahead of an offline page keeps that page locked after the file is closed.
        using (OpenFile file = Roots[node].Open("ahead", O_RDWR))
            file.Release(0, 2 * Page, file.StatMore().Version).Ok();
        using (OpenFile file = Roots[node].Open("ahead"))
        {
            ulong ino = file.Stat().Ino;
            Assert.That(Libc.Fadvise(file.Number, Page, Page, willNeed), Is.Zero);
            Assert.That(SpinWait.SpinUntil(() => file.Waiting(ino).Count > 0, 60_000), Is.True);
        }

        // After another node had the lock, an open notifies the kernel of the size, which waits for that page.
        Roots[0].Chmod("ahead", 600).Ok();
        Roots[node].Open("ahead").Dispose();
        using (OpenFile file = Roots[node].Open("lent"))
        using (Mapping mapping = Mapping.Of(file, Page, isWritable: false))
            Assert.That(mapping.TextAt(0, 3), Is.EqualTo("old"));

        bool hasEnded = false;
        await RestartAsync(node, async _ =>
        {
            Task unmount = Task.Run(() => Result.Of(Libc.Umount2(Cluster.PlaceOf(node), 0)).Ok());
            Task write = Task.Run(() => Roots[0].Write("lent", "new"));
            Task both = Task.WhenAll(unmount, write);
            hasEnded = await both.EndsWithinAsync(TimeSpan.FromSeconds(60));
            await Cluster.EndAsync(node);
            await both;
        });

        Assert.That((hasEnded, Roots[node].Read("lent")), Is.EqualTo((true, "new")));
    }

    [Test]
    public async Task Mapping_OnANodeThatWasToldToRefuseThem_IsRefused()
    {
        const int node = 1;
        await RestartAsync(node, Cluster.EndAsync, ",shared_mappings=0");
        using (OpenFile file = Roots[node].Open("refused", O_CREAT | O_RDWR))
            Mapping.Try(file, Page).Is(Errno.ENODEV);
        await RestartAsync(node, Cluster.EndAsync);
    }

    private static Task RunTogetherAsync(int threads, Action<int> work) =>
        Task.WhenAll(Enumerable.Range(0, threads).Select(thread => Task.Factory.StartNew(
            () => work(thread), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
}
