using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>A node stops using its caches before its locks are given away. Fences here leave the disks alone, so
/// nothing but the lease stops a node.</summary>
internal sealed class LeaseTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly NodeTiming Shortest = new()
    {
        Heartbeat = TimeSpan.FromSeconds(2),
        Exit = TimeSpan.FromSeconds(1),
        Reconnect = TimeSpan.FromSeconds(5),
        Recovery = TimeSpan.FromSeconds(15),
    };

    internal enum Victim
    {
        Leader,
        Voter,
        Client,
    }

    [Test]
    public void Node_CutOff_StopsReadingBeforeAnotherNodeWrites([Values] Victim kind, [Values] bool isShortest) =>
        Run(kind, isShortest ? Shortest : null, async scene =>
        {
            scene.Cluster.Network.CutOff(scene.Victim.Network);
            await scene.AssertReplacedAsync(scene.Victim);
        });

    // The leader takes it for dead after one second, while the node itself notices nothing for four.
    [Test]
    public void Client_BehindAFirewallThatRejects_KeepsItsLocksUntilItsLeaseHasExpired() =>
        Run(Victim.Client, Shortest, async scene =>
        {
            scene.Cluster.Network.RejectInbound(scene.Victim.Network, passesDatagrams: false);
            await scene.AssertReplacedAsync(scene.Victim);
        });

    // The successor needs the vote of a node that still follows the leader, so the leader has no reason to stop early.
    [Test]
    public void Leader_CutOffFromOneVoter_StopsReadingBeforeAnotherNodeWrites() =>
        Run(Victim.Leader, Shortest, async scene =>
        {
            var (leader, rival, voter) = (scene.Victim.Network, scene.Others[0].Network, scene.Others[1].Network);
            scene.Cluster.Network.Cut(leader, rival);
            scene.Cluster.Network.Cut(rival, leader);
            while (scene.Others[0].Node.Role != QuorumRole.Leader)
                await scene.DelayAsync(0.001);
            foreach (var other in new[] { voter, scene.Others[2].Network })
            {
                scene.Cluster.Network.Cut(other, leader);
                scene.Cluster.Network.Cut(leader, other);
            }

            scene.Cluster.Network.Break(leader);
            await scene.AssertReplacedAsync(scene.Victim);
        });

    [Test]
    public void Client_ConnectedToADeposedLeader_StopsReadingAndGetsNoFileLock() =>
        Run(Victim.Client, Shortest, async scene =>
        {
            foreach (var (inside, outside) in new[] { scene.Victim, scene.Others[0] }
                .SelectMany(inside => scene.Others[1..].Select(outside => (inside.Network, outside.Network))))
            {
                scene.Cluster.Network.Cut(inside, outside);
                scene.Cluster.Network.Cut(outside, inside);
            }

            await scene.DelayAsync(4.3);
            Assert.That(scene.Victim.Node.LeaderSlot, Is.EqualTo(scene.Others[0].Network.Slot));
            var locking = scene.Victim.Node.FileLocks.LockAsync(Flock(scene.Ino), waits: false, None).AsTask();
            await scene.AssertReplacedAsync(scene.Victim, writer: scene.Others[1]);
            Assert.That((await locking).Result, Is.EqualTo(FileLockResult.Isolated));
        });

    [Test]
    public void TwoSlots_Partitioned_TheLoserStopsReadingBeforeTheWinnerWrites([Values] bool isShortest) =>
        Run(Victim.Leader, isShortest ? Shortest : null, slots: 2, test: async scene =>
        {
            SimMember[] nodes = [scene.Victim, scene.Others[0]];
            Assert.That((await nodes[1].Node.Fs.GetAttributesAsync(scene.Ino, None)).Error, Is.EqualTo(FsError.None));
            scene.Cluster.Network.CutOff(scene.Victim.Network);
            while (scene.Cluster.Fences.Count == 0)
                await scene.DelayAsync(0.01);
            var loser = nodes.Single(node => node.Node.Rid == scene.Cluster.Fences[0].Rid);
            await scene.AssertReplacedAsync(loser, writer: nodes.Single(node => node != loser));
        });

    // A successor of an earlier release would not wait for the lease.
    [Test]
    public void Leader_CutOffFromTheMajority_IsSuspendedBeforeTheElection() =>
        Run(Victim.Leader, null, async scene =>
        {
            scene.Cluster.Network.CutOff(scene.Victim.Network);
            await scene.DelayAsync(9);
            Assert.That(scene.Victim.Node.Suspension, Does.Contain("a majority of the voters cannot reach it"));
        });

    [Test]
    public void Leader_ThatLosesOneVoter_IsNeverSuspended() =>
        Run(Victim.Voter, null, async scene =>
        {
            scene.Cluster.Network.CutOff(scene.Victim.Network);
            await scene.DelayAsync(30);
            var events = scene.Others.SelectMany(static member => member.Events);
            Assert.That(events.Where(static one => one.Kind == ClusterEventKind.Suspended), Is.Empty);
        });

    [Test]
    public void Node_CutOffBriefly_WaitsAndContinuesWithItsChanges([Values(Victim.Voter, Victim.Client)] Victim kind) =>
        Run(kind, null, async scene =>
        {
            var node = scene.Victim.Node;
            Assert.That(await scene.Victim.WriteAsync(scene.Ino, 7), Is.EqualTo(FsError.None));
            long stamp = node.Fs.ChangeStamp;
            scene.Cluster.Network.CutOff(scene.Victim.Network);
            await scene.DelayAsync(2.1);
            Assert.That(node.Suspension, Does.Contain("the leader does not answer"));
            Assert.That(node.Fs.TryRepeatLookup(stamp, scene.Ino, isOpening: false), Is.False);
            Assert.That(scene.Caches.Invalidated, Is.SupersetOf(new[] { FormatConstants.RootIno, scene.Ino }));

            using var signal = new CancellationTokenSource(TimeSpan.FromSeconds(1), scene.Cluster.Time);
            var (error, _) = await node.Fs.GetAttributesAsync(scene.Ino, signal.Token);
            Assert.That(error, Is.EqualTo(FsError.Cancelled));
            var waiting = node.Fs.GetAttributesAsync(scene.Ino, None).AsTask();
            Assert.That(
                await node.Fs.WriteBackAsync(scene.Ino, 0, new byte[] { 8 }, WriteFlags.None, None),
                Is.EqualTo(FsError.None),
                "the OS drops a dirty page only after its writeback");
            await scene.DelayAsync(4);
            Assert.That(waiting.IsCompleted, Is.False);

            scene.Cluster.Network.Heal();
            Assert.That((await waiting).Item.Size.Value, Is.EqualTo(10_000));
            byte[] bytes = new byte[2];
            _ = await scene.Others[0].Node.Fs.ReadAsync(scene.Ino, 0, bytes, None);
            Assert.That(bytes, Is.EqualTo(new byte[] { 8, 7 }));
            Assert.That(
                scene.Victim.Events.Select(static one => one.Kind)
                    .Where(static kind => kind is ClusterEventKind.Suspended or ClusterEventKind.Resumed),
                Is.EqualTo(new[] { ClusterEventKind.Suspended, ClusterEventKind.Resumed }));
            Assert.That(node.Suspension, Is.Empty);
            await scene.AssertAllUnmountAsync();
        });

    [Test]
    public void Node_WhoseLeaderDies_ContinuesUnderTheNextWithItsChanges() =>
        Run(Victim.Client, null, async scene =>
        {
            Assert.That(await scene.Victim.WriteAsync(scene.Ino, 7), Is.EqualTo(FsError.None));
            scene.Cluster.Network.CutOff(scene.Others[0].Network);
            scene.Others[0].Kill();
            await scene.DelayAsync(5);
            Assert.That(scene.Victim.Node.Fs.IsSuspended, Is.True);
            var (_, item) = await scene.Victim.Node.Fs.GetAttributesAsync(scene.Ino, None);
            Assert.That(item.Size.Value, Is.EqualTo(10_000));
            await scene.Cluster.UnmountAsync();
        });

    [Test]
    public void Array_AwayForAMinute_AllWaitAndNobodyIsFenced() =>
        Run(Victim.Client, null, async scene =>
        {
            SimMember[] all = [scene.Victim, .. scene.Others];
            foreach (var member in all)
                scene.Cluster.Stall(member, TimeSpan.FromSeconds(60));
            await scene.DelayAsync(59);
            Assert.That(all.Select(static member => member.Node.Suspension), Is.All.Contains("does not respond"));
            await scene.DelayAsync(2);
            Assert.That(all.Select(static member => member.Node.Suspension), Is.All.Empty);
            await scene.DelayAsync(30);
            await scene.AssertAllUnmountAsync();
        });

    [Test]
    public void FileLock_WhileSuspended_IsGrantedAfterwardUnlessTheCallWasInterrupted() =>
        Run(Victim.Client, null, async scene =>
        {
            var locks = scene.Victim.Node.FileLocks;
            var (kept, interrupted) = (Flock(scene.Ino), Flock(scene.Ino + 1));
            _ = await locks.LockAsync(kept, waits: false, None);
            await locks.UnlockAsync(kept);
            scene.Cluster.Stall(scene.Victim, TimeSpan.FromSeconds(4));
            await scene.DelayAsync(2.1);
            var locking = locks.LockAsync(kept, waits: false, None).AsTask();
            using var signal = new CancellationTokenSource(TimeSpan.FromSeconds(1), scene.Cluster.Time);
            Assert.That(
                (await locks.LockAsync(interrupted, waits: true, signal.Token)).Result,
                Is.EqualTo(FileLockResult.Cancelled));
            Assert.That(locking.IsCompleted, Is.False);
            Assert.That((await locking).Result, Is.EqualTo(FileLockResult.Granted));

            var other = scene.Others[0].Node.FileLocks;
            Assert.That((await other.LockAsync(kept, false, None)).Result, Is.EqualTo(FileLockResult.Conflict));
            Assert.That((await other.LockAsync(interrupted, false, None)).Result, Is.EqualTo(FileLockResult.Granted));
        });

    [Test]
    public void Read_WhoseIoOutlastsTheLease_ReturnsNoData() =>
        Run(Victim.Client, Shortest, async scene =>
        {
            var fs = scene.Victim.Node.Fs;
            Assert.That(await scene.Others[0].WriteAsync(scene.Ino, 7), Is.EqualTo(FsError.None));
            Assert.That((await fs.ReadStagedAsync(scene.Ino, 0, new byte[10], None)).Read, Is.EqualTo(10));
            scene.Victim.Data.StalledUntilTicks = scene.Cluster.Time.GetTimestamp() + TimeSpan.FromSeconds(3).Ticks;
            scene.Cluster.Network.CutOff(scene.Victim.Network);
            Assert.That(await fs.ReadStagedAsync(scene.Ino, 0, new byte[10], None), Is.EqualTo((FsError.Isolated, 0)));
        });

    [Test]
    public void Unmount_WhileSuspended_SaysWhyAndEnds([Values] bool isForced) =>
        Run(Victim.Client, null, async scene =>
        {
            var node = scene.Victim.Node;
            Assert.That(await scene.Victim.WriteAsync(scene.Ino, 7), Is.EqualTo(FsError.None));
            scene.Cluster.Network.CutOff(scene.Victim.Network);
            await scene.DelayAsync(3);
            var unmounting = node.UnmountAsync().AsTask();
            await scene.DelayAsync(1);
            Assert.That(node.UnmountStep, Does.Contain("suspended"));
            if (isForced)
                node.Isolate("It was unmounted by force.");
            else
                scene.Cluster.Network.Heal();
            Assert.That(await unmounting, Is.EqualTo(isForced ? FsError.Isolated : FsError.None));
            await node.DisposeAsync();
        });

    [Test]
    public void Node_Paused_ServesNothingBeforeItsTimersFire([Values] bool isLedByLinux)
    {
        var world = new ClusterWorld(1, slots: 1, SimLatency.Usual, new ClusterNodeOptions());
        world.Scheduler.Run(async () =>
        {
            await world.FormatAsync();
            await world.AllowLinuxAsync();
            _ = await world.MountAsync(0, isLedByLinux);
            var member = await world.MountAsync(null);
            var fs = member.Node!.Fs;
            await Task.Delay(TimeSpan.FromSeconds(5), world.Time);
            Assert.That(fs.TryGetAttributes(FormatConstants.RootIno, out _), Is.True);
            await world.PauseAsync(member, TimeSpan.FromSeconds(2));
            Assert.That(fs.TryGetAttributes(FormatConstants.RootIno, out _), Is.False);
            Assert.That((await fs.GetAttributesAsync(FormatConstants.RootIno, None)).Error, Is.EqualTo(FsError.None));
        });
        Assert.That(world.Violation, Is.Null);
    }

    [Test]
    public void Reads_WhileNodesAndNetworksFail_AreNeverStale([SampledRange(1, 6)] int seed)
    {
        var options = new ClusterOptions
        {
            HasFaults = true,
            CountCallers = 1,
            CountRounds = 2,
            Bystander = new StaleReadBystander((ulong)seed).RunAsync,
        };

        Assert.That(new ClusterMachine(options).Run((ulong)seed).Failure, Is.Null);
    }

    private static FileLock Flock(ulong ino) =>
        new(ino, FileLockKind.Flock, FileLockMode.Write, 0, long.MaxValue, Owner: 1, Pid: 7);

    private static Victim KindOf(ClusterNode node) =>
        node.IsLeading ? Victim.Leader : node.Role is null ? Victim.Client : Victim.Voter;

    // The victim has an empty file open, and holds its lock. Of the others, the leader is first and the client last.
    private static void Run(Victim kind, NodeTiming? timing, Func<Scene, Task> test, int slots = 3)
    {
        var cluster = new SimCluster(1, slots)
        {
            Network = { HasProbes = true },
            FencesDisks = false,
            Options = new ClusterNodeOptions
            {
                Timing = timing ?? new NodeTiming(),
                Mount = new MountOptions { CommitInterval = TimeSpan.FromSeconds(100) },
            },
        };
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var voters = await Task.WhenAll(Enumerable.Range(0, slots).Select(slot => cluster.MountAsync(slot)));
            SimMember[] members = slots < 3 ? voters : [.. voters, await cluster.MountAsync(null)];
            await Task.Delay(TimeSpan.FromSeconds(3), cluster.Time, None);
            var victim = members.First(member => kind == KindOf(member.Node));
            var others = members.Where(member => member != victim).OrderBy(static member => KindOf(member.Node));
            var scene = new Scene(cluster, victim, [.. others], await victim.CreateAsync("f"));
            Assert.That(await victim.Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
            victim.Node.Fs.Open(scene.Ino);
            victim.Node.Fs.SetCaches(scene.Caches);
            await test(scene);
        });
    }

    private sealed record Scene(SimCluster Cluster, SimMember Victim, SimMember[] Others, ulong Ino)
    {
        public RecordedCaches Caches { get; } = new();

        public Task DelayAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), Cluster.Time, None);

        public async Task AssertReplacedAsync(SimMember loser, SimMember? writer = null)
        {
            var fs = loser.Node.Fs;
            Assert.That(await (writer ?? Others[0]).WriteAsync(Ino, 1), Is.EqualTo(FsError.None));
            Assert.That(fs.IsSuspended, Is.True);
            Assert.That(fs.TryGetAttributes(Ino, out _), Is.False, "it still reads from its cache");
            if (loser == Victim)
                Assert.That(Caches.Invalidated, Does.Contain(Ino));
            long start = Cluster.Time.GetTimestamp();
            Assert.That((await fs.GetAttributesAsync(Ino, None)).Error, Is.EqualTo(FsError.Isolated));
            Assert.That(Cluster.Time.GetElapsedTime(start).TotalSeconds, Is.LessThan(1.1));
            Assert.That(loser.Node.IsolationReason, Does.Contain("was fenced"));
        }

        public async Task AssertAllUnmountAsync()
        {
            Assert.That(Cluster.Fences, Is.Empty);
            await Cluster.UnmountAsync();
        }
    }

    private sealed class RecordedCaches : IInodeCaches
    {
        public HashSet<ulong> Invalidated { get; } = [];

        public Task InvalidateAsync(ulong[] inos)
        {
            Invalidated.UnionWith([.. inos]);
            return Task.CompletedTask;
        }

        public Task EvictAsync(ulong[] inos, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
