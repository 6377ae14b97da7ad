using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.FileLocks;
using ScoutFs.Cluster.Tests.Clusters;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Volume.Locking.FileLockResult;

namespace ScoutFs.Cluster.Tests.FileLocks;

/// <summary>File locks in simulated clusters of three nodes, of which the first leads.</summary>
internal sealed class ClusterFileLockTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Calls_OneAtATimeThroughFailures_MatchTheModel([SampledRange(1, 8, Usual = 3)] int seed) =>
        Run(seed, (cluster, nodes) => new FileLockMachine(cluster, nodes, (ulong)seed).CompareAsync());

    [Test]
    public void Calls_ConcurrentThroughFailures_ExcludeAndEnd([SampledRange(1, 24, Usual = 3)] int seed) =>
        Run(seed, (cluster, nodes) => new FileLockMachine(cluster, nodes, (ulong)seed).ContendAsync());

    [Test]
    [NonParallelizable]
    public void Locks_Uncontended_NeedNoMessageAndNoMemory([Values] bool isShared) => Run(1, async (_, nodes) =>
    {
        var wanted = Write(1) with { Mode = isShared ? FileLockMode.Read : FileLockMode.Write };
        var users = isShared ? nodes : [nodes[1]];
        foreach (var node in users)
            Assert.That(await LockAsync(node, wanted), Is.EqualTo(Granted));
        long messages = users.Sum(MessagesOf);
        bool areImmediate = true;
        long bytes = 0;
        for (int round = 0; round < 2; round++)
        {
            bytes = GC.GetAllocatedBytesForCurrentThread();
            foreach (var node in users)
            {
                areImmediate &= IsImmediate(node.Node.FileLocks.UnlockAsync(wanted));
                areImmediate &= IsImmediate(node.Node.FileLocks.LockAsync(wanted, waits: true, None));
            }

            bytes = GC.GetAllocatedBytesForCurrentThread() - bytes;
        }

        Assert.That((areImmediate, bytes, users.Sum(MessagesOf)), Is.EqualTo((true, 0L, messages)));
    });

    [Test]
    public void File_AfterContention_IsDelegatedAgain() => Run(1, async (cluster, nodes) =>
    {
        _ = await LockAsync(nodes[1], Write(1));
        Assert.That(await LockAsync(nodes[2], Write(1)), Is.EqualTo(Conflict));
        for (int i = 0; i < FileLockServer.QuietRequests; i++)
            _ = await LockAsync(nodes[1], Write(1));
        Assert.That(IsImmediate(nodes[1].Node.FileLocks.LockAsync(Write(1), waits: false, None)), Is.True);
    });

    [Test]
    public void Delegations_OfManyIdleFiles_AreReturned() => Run(1, async (cluster, nodes) =>
    {
        _ = await LockAsync(nodes[1], Write(0));
        for (ulong ino = 1; ino <= 2 * FileLockClient.FewFiles; ino++)
            _ = await nodes[1].Node.FileLocks.TestAsync(Write(ino), None);
        cluster.Network.CutOff(nodes[1].Network);
        Assert.That(await LockAsync(nodes[2], Write(1)), Is.EqualTo(Granted));
        Assert.That(cluster.Fences, Is.Empty);
        _ = await LockAsync(nodes[2], Write(0));
        Assert.That(cluster.Fences, Is.Not.Empty, "a file with a lock stays");
        nodes[1].Kill();
    });

    [Test]
    public void Waiters_OfSeveralNodes_AreServedInOrder() => Run(1, async (cluster, nodes) =>
    {
        _ = await LockAsync(nodes[1], Write(1));
        var waits = new Task<FileLockResult>[4];
        for (int i = 0; i < waits.Length; i++)
        {
            waits[i] = LockAsync(nodes[(i + 1) % 3], Write(1, owner: 10 + (ulong)i), waits: true);
            await PauseAsync(cluster, 1);
        }

        await nodes[1].Node.FileLocks.UnlockAsync(Write(1));
        for (int i = 0; i < waits.Length; i++)
        {
            Assert.That(await waits[i], Is.EqualTo(Granted));
            Assert.That(await LockAsync(nodes[1], Write(1)), Is.EqualTo(Conflict));
            await nodes[(i + 1) % 3].Node.FileLocks.UnlockAsync(Write(1, owner: 10 + (ulong)i));
        }
    });

    // The digits are the nodes of the processes in the cycle.
    [Test]
    public void Cycle_OfPosixWaits_FailsTheLastOnly([Values("11", "12", "012", "112", "121", "1122")] string places) =>
        Run(1, async (cluster, nodes) =>
        {
            int count = places.Length;
            for (int i = 0; i < count; i++)
                _ = await LockAsync(NodeOf(i), Write((ulong)i, owner: (ulong)i));
            var waits = new Task<FileLockResult>[count];
            for (int i = 0; i < count; i++)
            {
                waits[i] = LockAsync(NodeOf(i), Write((ulong)((i + 1) % count), owner: (ulong)i), waits: true);
                await PauseAsync(cluster, 1);
            }

            Assert.That(await waits[^1], Is.EqualTo(Deadlock));
            for (int i = count - 1; i > 0; i--)
            {
                await NodeOf(i).Node.FileLocks.UnlockAsync(Write((ulong)i, owner: (ulong)i));
                Assert.That(await waits[i - 1], Is.EqualTo(Granted));
            }

            SimMember NodeOf(int process) => nodes[places[process] - '0'];
        });

    [Test]
    public void Locks_WhenTheLeaderDies_StayButForItsOwn([Range(1, 3)] int seed) => Run(seed, async (_, nodes) =>
    {
        const ulong files = 3 * WireFileLock.MaxRows;
        for (ulong ino = 1; ino <= files; ino++)
            Assert.That(await LockAsync(nodes[ino == 1 ? 0 : 1], Write(ino)), Is.EqualTo(Granted));
        var waiting = LockAsync(nodes[2], Write(2), waits: true);
        nodes[0].Kill();
        await nodes[1].Node.FileLocks.UnlockAsync(Write(2));
        Assert.That(await waiting, Is.EqualTo(Granted));
        for (ulong ino = files; ino > 0; ino--)
            Assert.That(await LockAsync(nodes[2], Write(ino)), Is.EqualTo(ino > 2 ? Conflict : Granted));
    });

    [Test]
    public void Lock_OfAnUnreachableNode_LastsUntilItsFenceAndIsExplained([Values] bool isDelegated) =>
        Run(1, async (cluster, nodes) =>
        {
            cluster.FenceTime = TimeSpan.FromSeconds(10);
            _ = await LockAsync(nodes[1], Write(1));
            _ = await LockAsync(nodes[1], Write(2));
            if (!isDelegated)
                _ = await LockAsync(nodes[2], Write(1));
            cluster.Network.CutOff(nodes[1].Network);
            var waiting = LockAsync(nodes[2], Write(1), waits: true);
            await PauseAsync(cluster, 8);
            var entry = (await nodes[2].Node.FileLocks.ListAsync(9, None)).Single();
            Assert.That(
                (entry.Wait, entry.Blocker.Rid),
                Is.EqualTo((isDelegated ? FileLockWait.HolderReply : FileLockWait.Holder, nodes[1].Node.Rid)));

            // It grants nothing by itself any more, and can still close files.
            var late = LockAsync(nodes[1], Write(2) with { Start = 100, End = 100 });
            await nodes[1].Node.FileLocks.UnlockAsync(Write(2));
            Assert.That(await waiting, Is.EqualTo(Granted));
            Assert.That(cluster.Fences.Single().Rid, Is.EqualTo(nodes[1].Node.Rid));
            nodes[1].Node.Isolate("It was fenced.");
            Assert.That(await late, Is.EqualTo(Isolated));
            Assert.That(nodes[1].Node.FileLocks.Count(), Is.EqualTo((0, 0)));
            nodes[1].Kill();
        });

    [Test]
    public void Lock_OfANodeThatUnmounts_GoesWithIt([Values(0, 1)] int leaving) => Run(1, async (cluster, nodes) =>
    {
        _ = await LockAsync(nodes[leaving], Write(1));
        var waiting = LockAsync(nodes[2], Write(1), waits: true);
        Assert.That(await nodes[leaving].Node.UnmountAsync(), Is.EqualTo(FsError.None));
        Assert.That(await waiting, Is.EqualTo(Granted));
        Assert.That(cluster.Fences, Is.Empty);
    });

    // The last two voters unmount together, so the leader withholds the farewell of the first.
    [Test]
    public void Claims_OfAVoterThatWaitsToUnmount_BlockNobody([Values(0, 1)] int leaving, [Values] bool handsOver) =>
        Run(1, async (cluster, nodes) =>
        {
            var (leaver, stayer) = (nodes[leaving], nodes[1 - leaving]);
            var exclusive = new ShareClaim(new ShareKey(1, 0), ShareBits.All);
            Assert.That(await nodes[2].Node.UnmountAsync(), Is.EqualTo(FsError.None));
            _ = await LockAsync(leaver, Write(1));
            await leaver.Node.FileLocks.UnlockAsync(Write(1));
            _ = await LockAsync(leaver, Write(2));
            Assert.That(await LockAsync(stayer, Write(2)), Is.EqualTo(Conflict));
            Assert.That(await leaver.Node.Fs.Shares!.AcquireAsync(exclusive, None), Is.EqualTo(FsError.None));
            var unmounting = leaver.Node.UnmountAsync().AsTask();
            await PauseAsync(cluster, 5);
            if (handsOver)
                _ = await nodes[0].Node.HandOverAsync(null, None);

            Task<FileLockResult>[] calls = [LockAsync(stayer, Write(1)), LockAsync(stayer, Write(2), waits: true)];
            var opening = stayer.Node.Fs.Shares!.AcquireAsync(exclusive, None).AsTask();
            await PauseAsync(cluster, 30);
            Assert.That(unmounting.IsCompleted, Is.False);
            Assert.That(calls.All(static call => call.IsCompleted) && opening.IsCompleted, Is.True);
            Assert.That(await Task.WhenAll(calls), Is.All.EqualTo(Granted));
            Assert.That(await opening, Is.EqualTo(FsError.None));
            Assert.That(nodes[handsOver ? 1 : 0].Node.IsLeading, Is.True);
            Assert.That(await stayer.Node.UnmountAsync(), Is.EqualTo(FsError.None));
            Assert.That(await unmounting, Is.EqualTo(FsError.None));
        });

    [Test]
    public void Downgrade_InterruptedAfterALostResponse_LeavesNoConflict([Values] bool alsoExtends) =>
        Run(1, async (cluster, nodes) =>
        {
            var read = Write(1) with { Mode = FileLockMode.Read };
            _ = await LockAsync(nodes[1], Write(1));
            var reader = LockAsync(nodes[2], read, waits: true);
            await PauseAsync(cluster, 1);
            cluster.Network.Cut(nodes[0].Network, nodes[1].Network);
            using var signal = new CancellationTokenSource(TimeSpan.FromMilliseconds(50), cluster.Time);
            var downgrade = nodes[1].Node.FileLocks.LockAsync(
                read with { End = alsoExtends ? 19UL : 9UL }, waits: true, signal.Token).AsTask();
            await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time);
            nodes[0].Kill();
            var (result, _) = await downgrade;
            Assert.That(await LockAsync(nodes[1], Write(2)), Is.EqualTo(Granted), "there is a new leader");
            await PauseAsync(cluster, 1);

            // An interrupted call leaves the write lock.
            Assert.That((result, reader.IsCompleted), Is.EqualTo(alsoExtends ? (Cancelled, false) : (Granted, true)));
            Assert.That(
                await LockAsync(nodes[2], read with { Owner = 2 }), Is.EqualTo(alsoExtends ? Conflict : Granted));
            Assert.That(await LockAsync(nodes[1], read with { End = 19 }), Is.EqualTo(Granted));
            Assert.That(await reader, Is.EqualTo(Granted));
        });

    internal static async Task<FileLockResult> LockAsync(SimMember node, FileLock wanted, bool waits = false) =>
        (await node.Node.FileLocks.LockAsync(wanted, waits, None)).Result;

    private static bool IsImmediate(ValueTask call) => call.IsCompletedSuccessfully;

    private static bool IsImmediate(ValueTask<(FileLockResult Result, FileLock Holder)> call) =>
        call.IsCompletedSuccessfully;

    private static long MessagesOf(SimMember node) =>
        (long)((INodeReceiver)node.Node).Counters[Counter.NetSendMessages];

    private static FileLock Write(ulong ino, ulong owner = 1) =>
        new(ino, FileLockKind.Posix, FileLockMode.Write, 0, 9, owner, Pid: 7);

    private static Task PauseAsync(SimCluster cluster, int seconds) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), cluster.Time);

    private static void Run(int seed, Func<SimCluster, SimMember[], Task> test)
    {
        var cluster = new SimCluster((ulong)seed);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
            await test(cluster, [.. nodes.OrderBy(static node => !node.Node.IsLeading)]);
            await cluster.UnmountAsync();
        });
    }
}
