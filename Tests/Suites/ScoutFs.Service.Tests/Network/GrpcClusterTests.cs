using System;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Nodes that use one volume together, over real connections.</summary>
[CancelAfter(120_000)]
internal sealed class GrpcClusterTests
{
    [Test]
    public async Task Names_MadeOnOneNode_AreThereOnAll()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(null));
        var watch = Stopwatch.StartNew();
        const int Files = 60;
        for (int i = 0; i < Files; i++)
        {
            string name = "f" + i;
            ulong ino = await nodes[i % 3].CreateAsync(name);
            foreach (var node in nodes)
                Assert.That(await node.LookUpAsync(name), Is.EqualTo(ino), name);
        }

        // Each name takes a lock away from somebody three times.
        await TestContext.Out.WriteLineAsync(
            $"{watch.Elapsed.TotalMilliseconds / (Files * 3):0.00} ms for a lock to change hands");
        Assert.That(cluster.Slots.ReceiveAll(2), Is.Not.Empty.And.All.Matches<byte[]>(datagram =>
            QuorumMessage.TryRead(datagram, cluster.Fsid, 0b11, out var message)
            && message.Kind == QuorumMessageKind.Heartbeat));
        await cluster.UnmountAsync();
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Leader_ThatEnds_IsReplaced(bool isClean)
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
        ulong ino = await nodes[0].CreateAsync("before");
        Assert.That(await nodes[1].LookUpAsync("before"), Is.EqualTo(ino));
        var leader = await GrpcCluster.SettleAsync(nodes);
        if (isClean)
            _ = await leader.Node.UnmountAsync().AsTask().WaitAsync(GrpcCluster.Token);
        else
            await cluster.FailAsync(leader);
        var others = nodes.Where(node => node != leader).ToArray();
        ino = await others[0].CreateAsync("after");
        Assert.That(await others[1].LookUpAsync("after"), Is.EqualTo(ino));
        _ = await GrpcCluster.SettleAsync(others);
        Assert.That(others.Count(node => node.Node.IsLeading), Is.EqualTo(1));
        await cluster.UnmountAsync();
    }

    [Test]
    [NonParallelizable]
    public async Task Heartbeats_WhileAllThreadsOfThePoolAreTaken_GoOn()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        for (int nr = 0; nr < 3; nr++)
            cluster.Slots.Free(nr);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
        var leader = await GrpcCluster.SettleAsync(nodes);
        var followers = nodes.Where(node => node != leader).Select(static node => node.Node).ToArray();
        await WaitForResponsesAsync();
        _ = await nodes[0].CreateAsync("before");
        ulong term = nodes[0].Node.Term;

        // The pool adds threads far more slowly than they are taken here.
        bool areHeard = await Task.Factory.StartNew(
            () =>
            {
                var freed = new TaskCompletionSource();
                for (int i = 0; i < 200; i++)
                    _ = ThreadPool.QueueUserWorkItem(state => _ = SleepUntil(() => freed.Task.IsCompleted, 120));

                // Work that is queued from now on waits behind the remaining items. Threads that other work blocks
                // count too, because a busy host replaces them so slowly that the heartbeat tokens would expire.
                ThreadPool.GetMinThreads(out int minThreads, out _);
                bool areTaken = SleepUntil(() => CountBusyThreads() >= Math.Min(minThreads, 200), 60);
                long[] before = Heard();
                bool goOn = SleepUntil(() => Heard().Zip(before).All(static one => one.First > one.Second + 10), 15);
                freed.SetResult();
                return areTaken && goOn;
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        Assert.That(areHeard, Is.True, "Both followers must receive heartbeats.");
        ulong ino = await nodes[0].CreateAsync("after");
        Assert.That((await nodes[1].LookUpAsync("after"), nodes[1].Node.Term), Is.EqualTo((ino, term)));
        await cluster.UnmountAsync();

        long[] Heard() => [.. followers.Select(static node => node.Mount.Counters[Counter.QuorumRecvHeartbeat])];

        // Datagrams count only after the leader has had a response to a protected message. It sends those one at a
        // time and counts each without a response as dropped, so a series without a drop proves a response.
        async Task WaitForResponsesAsync()
        {
            var counters = leader.Node.Mount.Counters;
            long dropped;
            do
            {
                dropped = counters[Counter.QuorumSendHeartbeatDropped];
                long[] start = Heard();
                await TestPeer.UntilAsync(
                    () => Heard().Zip(start).All(static one => one.First >= one.Second + 3), "three heartbeats");
            }
            while (counters[Counter.QuorumSendHeartbeatDropped] != dropped);
        }

        static int CountBusyThreads()
        {
            ThreadPool.GetMaxThreads(out int max, out _);
            ThreadPool.GetAvailableThreads(out int available, out _);
            return max - available;
        }

        // Unlike a wait for a task, this does not make the pool add a thread.
        static bool SleepUntil(Func<bool> condition, int seconds)
        {
            var watch = Stopwatch.StartNew();
            while (!condition() && watch.Elapsed.TotalSeconds < seconds)
                Thread.Sleep(20);
            return condition();
        }
    }

    [Test]
    public async Task Leader_ThatHandsOver_StaysMounted()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
        for (int turn = 0; turn < 3; turn++)
        {
            int old = Array.IndexOf(nodes, await GrpcCluster.SettleAsync(nodes));
            int next = (old + 1) % nodes.Length;
            var (leader, obstacle) = await nodes[old].Node.HandOverAsync(next, GrpcCluster.Token);
            Assert.That((leader?.Slot.Nr, obstacle), Is.EqualTo(((int?)next, "")));
            ulong ino = await nodes[old].CreateAsync("f" + turn);
            Assert.That(await nodes[(old + 2) % nodes.Length].LookUpAsync("f" + turn), Is.EqualTo(ino));
        }

        _ = await GrpcCluster.SettleAsync(nodes);
        var members = await nodes[0].Node.ListMembersAsync(GrpcCluster.Token);
        Assert.That(members!.Select(static member => member.Rid), Is.EquivalentTo(nodes.Select(node => node.Node.Rid)));
        Assert.That(members!.Single(static member => member.IsLeading).Rid, Is.EqualTo(
            nodes.Single(static node => node.Node.IsLeading).Node.Rid));
        Assert.That(nodes.Select(static node => node.Node.IsolationReason), Is.All.Empty);
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task Node_ThatCannotStart_FreesItsAddress()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 1);
        var (error, _, message) = await cluster.TryMountAsync(address: 0, slot: 7);
        Assert.That(error, Is.EqualTo(FsError.Invalid));
        Assert.That(message, Does.Contain("Quorum slot 7 is not configured"));
        _ = await cluster.MountAsync(0);
        await cluster.UnmountAsync();
    }
}
