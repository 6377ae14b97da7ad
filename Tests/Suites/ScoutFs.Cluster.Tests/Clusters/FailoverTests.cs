using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>How soon the other nodes continue after a failure, and which nodes must not be fenced early.</summary>
internal sealed class FailoverTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    internal enum Victim
    {
        Leader,
        Voter,
        Client,
    }

    [Test]
    public void Daemon_Killed_OthersContinueWithinThreeSeconds([Values] Victim kind, [SampledRange(1, 4)] int seed) =>
        Run(seed, kind, async (cluster, victim, others) =>
        {
            ulong term = others[0].Node.Term;
            victim.Kill();
            Assert.That(await TimeCreateAsync(cluster, others[^1]), Is.InRange(2, 3));
            Assert.That(cluster.Fences.Select(static fence => fence.Rid), Is.EqualTo(new[] { victim.Node.Rid }));
            await DelayAsync(cluster, 15);
            Assert.That(others[0].Node.Term - term, Is.LessThanOrEqualTo(kind == Victim.Leader ? 2 : 0));
            await cluster.UnmountAsync();
        });

    [Test]
    public void Daemon_KilledTogetherWithTheLeader_IsFencedBeforeTheRecoveryTimeout() =>
        Run(1, Victim.Leader, async (cluster, victim, others) =>
        {
            victim.Kill();
            others[^1].Kill();
            Assert.That(await TimeCreateAsync(cluster, others[0]), Is.LessThan(5.5));
            Assert.That(cluster.Fences, Has.Count.EqualTo(2));
        });

    [TestCase(Victim.Leader, 10)]
    [TestCase(Victim.Voter, 20)]
    public void Daemon_OfAnEarlierReleaseKilled_GetsTheWholeTimeout(Victim kind, int seconds) =>
        Run(1, kind, async (cluster, victim, others) =>
        {
            cluster.Network.HasProbes = false;
            victim.Kill();
            Assert.That(await TimeCreateAsync(cluster, others[0]), Is.InRange(seconds - 0.1, seconds + 1));
        });

    // The simulated connection takes 5 seconds to time out. The host is then up again, but its daemon is not.
    [TestCase(Victim.Leader, 10)]
    [TestCase(Victim.Voter, 25)]
    public void Host_LosesPowerAndBoots_GetsTheWholeTimeout(Victim kind, int seconds) =>
        Run(1, kind, async (cluster, victim, others) =>
        {
            cluster.Network.CutOff(victim.Network);
            var waited = TimeCreateAsync(cluster, others[0]);
            await DelayAsync(cluster, 7);
            victim.Kill();
            cluster.Network.Heal();
            Assert.That(await waited, Is.InRange(seconds - 0.1, seconds + 1));
        });

    [Test]
    public void Connection_ResetWhileHandshakesAreSlow_FencesNoNode([Values] Victim kind) =>
        Run(1, kind, async (cluster, victim, others) =>
        {
            cluster.Network.Handshake = TimeSpan.FromSeconds(4);
            cluster.Network.LossPerMille = 1000;
            cluster.Network.Break(victim.Network);
            await DelayAsync(cluster, 8);
            cluster.Network.LossPerMille = 0;
            await AssertUndisturbedAsync(cluster, victim, others);
        });

    [Test]
    public void Firewall_RejectsAVoterInBothDirections_FencesNoNode(
        [Values(Victim.Leader, Victim.Voter)] Victim kind, [SampledRange(1, 3)] int seed) =>
        Run(seed, kind, async (cluster, victim, others) =>
        {
            cluster.Network.Reject(victim.Network);
            await DelayAsync(cluster, 8);
            cluster.Network.Heal();
            await AssertUndisturbedAsync(cluster, victim, others);
        });

    [Test]
    public void Firewall_RejectsOnlyPacketsToAVoter_FencesNoNode(
        [Values(Victim.Leader, Victim.Voter)] Victim kind, [Values] bool passesDatagrams,
        [SampledRange(1, 2)] int seed) =>
        Run(seed, kind, async (cluster, victim, others) =>
        {
            cluster.Network.RejectInbound(victim.Network, passesDatagrams);
            await DelayAsync(cluster, 8);
            cluster.Network.Heal();
            await AssertUndisturbedAsync(cluster, victim, others);
        });

    [Test]
    public void Voters_LongAfterOneHasUnmounted_WriteNoQuorumBlock([Values(Victim.Leader, Victim.Voter)] Victim kind) =>
        Run(1, kind, async (cluster, victim, _) =>
        {
            Assert.That(await victim.Node.UnmountAsync(), Is.EqualTo(FsError.None));
            await DelayAsync(cluster, 12);
            ulong[] before = await ReadWriteNrsAsync();
            await DelayAsync(cluster, 5);
            Assert.That(await ReadWriteNrsAsync(), Is.EqualTo(before));

            async Task<ulong[]> ReadWriteNrsAsync() =>
                [.. (await cluster.ReadRecordsAsync()).Slots.Select(static one => one.Block.WriteNr.Value)];
        });

    [Test]
    public void Firewall_RejectsAClientRepeatedlyButBriefly_FencesNoNode() =>
        Run(1, Victim.Client, async (cluster, victim, others) =>
        {
            for (int i = 0; i < 5; i++)
            {
                cluster.Network.Reject(victim.Network);
                await DelayAsync(cluster, 1.5);
                cluster.Network.Heal();
                await DelayAsync(cluster, 0.15);
            }

            await AssertUndisturbedAsync(cluster, victim, others);
        });

    [Test]
    public void Node_Unmounts_IsNotFenced([Values] Victim kind) =>
        Run(1, kind, async (cluster, victim, others) =>
        {
            Assert.That(await victim.Node.UnmountAsync(), Is.EqualTo(FsError.None));
            Assert.That(await TimeCreateAsync(cluster, others[0]), Is.LessThan(1));
            await DelayAsync(cluster, 35);
            Assert.That(cluster.Fences, Is.Empty);
        });

    [Test]
    public void Voters_UnmountBeforeAKilledOneIsFenced_AllFinish([Values] bool isLeaderFirst) =>
        Run(1, Victim.Voter, async (cluster, victim, others) =>
        {
            victim.Kill();
            await DelayAsync(cluster, 0.1);
            var unmounts = new List<Task<FsError>>();
            foreach (var member in others.OrderBy(member => member.Node.IsLeading != isLeaderFirst).ToArray())
            {
                unmounts.Add(member.Node.UnmountAsync().AsTask());
                await DelayAsync(cluster, 0.3);
            }

            Assert.That(await Task.WhenAll(unmounts), Is.All.EqualTo(FsError.None));
        });

    [Test]
    public void Daemon_RestartsWithinTheExitTimeout_HostIsNotPoweredOff([Values] Victim kind)
    {
        var world = new ClusterWorld(1, 3, SimLatency.Usual, new ClusterNodeOptions())
        {
            HasFenceReports = true,
            Network = { HasProbes = true },
        };
        world.Scheduler.Run(async () =>
        {
            await world.FormatAsync();
            var members = await Task.WhenAll(new int?[] { 0, 1, 2, null }.Select(slot => world.MountAsync(slot)));
            await Task.Delay(TimeSpan.FromSeconds(3), world.Time);
            var victim = members.First(member => kind == KindOf(member.Node!));
            world.Kill(victim, isHostUp: true);
            await Task.Delay(TimeSpan.FromSeconds(1.5), world.Time);
            _ = await world.MountAsync(victim.Slot, claims: [(victim, DeathClaimKind.Vouch)]);
            await Task.Delay(TimeSpan.FromSeconds(8), world.Time);
            var leader = world.Living.Single(static member => member.Node!.IsLeading);
            Assert.That(leader.Node!.LedMembers, Has.Count.EqualTo(4), "the former mount is reclaimed");
            Assert.That((world.CountFences, world.Violation), Is.EqualTo((0, (string?)null)));
        });
    }

    [Test]
    public void Voter_ReturnsAfterItsLostElections_DeposesNoLeader() =>
        Run(1, Victim.Voter, async (cluster, victim, others) =>
        {
            ulong term = others[0].Node.Term;
            int slot = (await cluster.ReadRecordsAsync()).Slots
                .Single(one => one.Block.Events[0].Rid == victim.Node.Rid).Slot.Nr;
            cluster.Network.CutOff(victim.Network);
            await DelayAsync(cluster, 30);
            Assert.That(victim.Node.CurrentTerm, Is.GreaterThan(term + 3));
            Assert.That(victim.Events.Count(static one => one.Kind == ClusterEventKind.Candidate), Is.LessThan(4));
            victim.Kill();
            cluster.Network.Heal();
            var returned = await cluster.MountAsync(slot);
            await DelayAsync(cluster, 30);
            Assert.That(returned.Node.Term, Is.EqualTo(term));
        });

    // Nodes that start together depose each other in this way.
    [TestCase(8, 0)]
    [TestCase(12, 1)]
    public void Leader_DeposedWhileItStalls_IsFencedOnlyAfterTheHeartbeatTimeout(int seconds, int countFences) =>
        Run(1, Victim.Leader, async (cluster, victim, others) =>
        {
            ulong term = victim.Node.Term;
            cluster.Stall(victim, TimeSpan.FromSeconds(seconds));
            var request = new QuorumMessage(QuorumMessageKind.RequestVote, others[0].Network.Slot!.Value.Nr, term + 1);
            others[0].Network.Send(others[1].Network.Slot!.Value, request);
            await DelayAsync(cluster, 35);
            Assert.That(others[0].Node.Term, Is.GreaterThan(term));
            Assert.That(cluster.Fences, Has.Count.EqualTo(countFences));
        });

    private static Victim KindOf(ClusterNode node) =>
        node.IsLeading ? Victim.Leader : node.Role is null ? Victim.Client : Victim.Voter;

    private static Task DelayAsync(SimCluster cluster, double seconds) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), cluster.Time, None);

    private static async Task<double> TimeCreateAsync(SimCluster cluster, SimMember member)
    {
        long start = cluster.Time.GetTimestamp();
        _ = await member.CreateAsync("after");
        Assert.That(await member.Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
        return cluster.Time.GetElapsedTime(start).TotalSeconds;
    }

    private static async Task AssertUndisturbedAsync(SimCluster cluster, SimMember victim, SimMember[] others)
    {
        await DelayAsync(cluster, 35);
        Assert.That(cluster.Fences, Is.Empty);
        Assert.That(await victim.LookUpAsync("before"), Is.Not.Zero);
        var events = others.Append(victim).SelectMany(static member => member.Events);
        Assert.That(events.Where(static one => one.Kind == ClusterEventKind.SteppedDown), Is.Empty);
    }

    // Three voters and a node without a slot. The victim holds the lock of the root directory.
    private static void Run(int seed, Victim kind, Func<SimCluster, SimMember, SimMember[], Task> test)
    {
        var cluster = new SimCluster((ulong)seed) { Network = { HasProbes = true } };
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var members = await Task.WhenAll(new int?[] { 0, 1, 2, null }.Select(cluster.MountAsync));
            var victim = members.First(member => kind == KindOf(member.Node));
            _ = await victim.CreateAsync("before");
            await DelayAsync(cluster, 3);
            await test(cluster, victim, [.. members.Where(member => member != victim)]);
        });
    }
}
