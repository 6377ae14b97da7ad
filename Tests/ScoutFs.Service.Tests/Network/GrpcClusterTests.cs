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
        var leader = nodes.Single(node => node.Node.IsLeading);
        if (isClean)
            _ = await leader.Node.UnmountAsync().AsTask().WaitAsync(GrpcCluster.Token);
        else
            leader.Node.Isolate("The test wants it so.");
        var others = nodes.Where(node => node != leader).ToArray();
        ino = await others[0].CreateAsync("after");
        Assert.That(await others[1].LookUpAsync("after"), Is.EqualTo(ino));
        Assert.That(others.Count(node => node.Node.IsLeading), Is.EqualTo(1));
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task Heartbeats_WhileAllThreadsOfThePoolAreTaken_GoOn()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        for (int nr = 0; nr < 3; nr++)
            cluster.Slots.Free(nr);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
        await Task.Delay(TimeSpan.FromSeconds(1));
        var follower = nodes.First(static node => !node.Node.IsLeading).Node;
        ulong term = follower.Term;
        long heard = 0;

        // Longer than a silent leader is trusted. The pool adds threads far more slowly than they are taken here.
        await Task.Factory.StartNew(
            () =>
            {
                var freed = new TaskCompletionSource();
                for (int i = 0; i < 200; i++)
                    _ = ThreadPool.QueueUserWorkItem(_ => SpinWait.SpinUntil(() => freed.Task.IsCompleted));
                Thread.Sleep(500);
                heard -= follower.Mount.Counters[Counter.QuorumRecvHeartbeat];
                Thread.Sleep(2100);
                heard += follower.Mount.Counters[Counter.QuorumRecvHeartbeat];
                freed.SetResult();
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        Assert.That(heard, Is.GreaterThan(5));
        ulong ino = await nodes[0].CreateAsync("after");
        Assert.That((await nodes[1].LookUpAsync("after"), follower.Term), Is.EqualTo((ino, term)));
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task Leader_ThatHandsOver_StaysMounted()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
        for (int turn = 0; turn < 3; turn++)
        {
            int old = Array.FindIndex(nodes, static node => node.Node.IsLeading);
            int next = (old + 1) % nodes.Length;
            var (leader, obstacle) = await nodes[old].Node.HandOverAsync(next, GrpcCluster.Token);
            Assert.That((leader?.Slot.Nr, obstacle), Is.EqualTo(((int?)next, "")));
            ulong ino = await nodes[old].CreateAsync("f" + turn);
            Assert.That(await nodes[(old + 2) % nodes.Length].LookUpAsync("f" + turn), Is.EqualTo(ino));
        }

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
