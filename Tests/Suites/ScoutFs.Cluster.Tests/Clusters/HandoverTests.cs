using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Transfers of leadership while nodes, disks and links are slow or fail.</summary>
internal sealed class HandoverTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>How a successor fails.</summary>
    internal enum Loss
    {
        Exit,
        PowerOff,
        Partition,
    }

    [Test]
    public void HandOver_WhileAnythingStalls_ElectsOnlyTheSuccessor([SampledRange(1, 120, Usual = 9)] int seed) =>
        Run((ulong)seed, slots: (seed % 3) switch { 0 => 2, 1 => 3, _ => 5 }, async (cluster, all) =>
        {
            var prng = new Prng((ulong)seed);
            for (int round = 0; round < 3; round++)
            {
                var leader = all.Single(static one => one.Node.IsLeading);
                var successor = PickOther(all, leader, prng);
                foreach (var member in all)
                    member.Events.Clear();
                cluster.Network.LossPerMille = prng.NextInt32(200);
                cluster.Network.LatePerMille = prng.NextInt32(500);
                Task[] faults =
                [
                    DisturbAsync(cluster, successor, all, prng),
                    DisturbAsync(cluster, all[prng.NextInt32(all.Length)], all, prng),
                    DisturbAsync(cluster, all[prng.NextInt32(all.Length)], all, prng),
                ];

                var moving = leader.Node.HandOverAsync(SlotOf(successor), None);
                await Task.WhenAll(faults);
                cluster.Network.Heal();
                var (next, obstacle) = await moving;

                Assert.That((next?.Rid, obstacle), Is.EqualTo(((ulong?)successor.Node.Rid, "")), Describe(all));
                cluster.Network.LossPerMille = cluster.Network.LatePerMille = 0;
                _ = await leader.CreateAsync($"after {round}");
                await Task.Delay(TimeSpan.FromSeconds(2), cluster.Time);
                Assert.That(Candidates(all), Is.EqualTo(new[] { successor }), Describe(all));
                Assert.That(successor.Node.IsLeading, Describe(all));
            }

            Assert.That(cluster.Fences, Is.Empty);
        });

    [TestCase(Loss.Exit, "has exited", 4)]
    [TestCase(Loss.PowerOff, "was unresponsive for 10 s", 12)]
    [TestCase(Loss.Partition, "got no majority within 20 s", 22)]
    public void HandOver_ToASuccessorThatFails_ElectsAnotherAndSaysWhy(Loss loss, string reason, int seconds) =>
        Run(1, slots: 3, async (cluster, all) =>
        {
            var (leader, successor) = (all[0], all[1]);
            long start = cluster.Time.GetTimestamp();
            var moving = await BeginAsync(cluster, leader, successor);
            if (loss != Loss.Exit)
                cluster.Network.CutOff(successor.Network);
            if (loss != Loss.Partition)
                successor.Kill();

            var (next, obstacle) = await moving;

            Assert.That(obstacle, Does.EndWith($"failed: the successor in slot {SlotOf(successor)} {reason}."));
            Assert.That(next?.Rid, Is.EqualTo(leader.Node.Rid).Or.EqualTo(all[2].Node.Rid));
            Assert.That(cluster.Time.GetElapsedTime(start).TotalSeconds, Is.LessThan(seconds));
            successor.Kill();
            _ = await leader.CreateAsync("after");
        });

    // The successor keeps reporting its fault, which stops the clocks that count only the time of healthy storage.
    [Test]
    public void HandOver_ToASuccessorWithoutStorage_EndsInTimeAndIsNamed([Values(2, 3)] int slots)
    {
        HashSet<string> reasons = [];
        Run(1, slots, waiting: reason => reasons.Add(reason), test: async (cluster, all) =>
        {
            var (leader, successor) = (all[0], all[1]);
            long start = cluster.Time.GetTimestamp();
            var moving = await BeginAsync(cluster, leader, successor);
            successor.Meta.HasNoPaths = successor.Data.HasNoPaths = true;

            while (!Array.Exists(all, static one => one.Node.IsLeading))
            {
                Assert.That(cluster.Time.GetElapsedTime(start).TotalSeconds, Is.LessThan(23), Describe(all));
                await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time);
            }

            Assert.That(reasons, Has.Some.Contains($"leadership to quorum slot {SlotOf(successor)}."));
            successor.Meta.HasNoPaths = successor.Data.HasNoPaths = false;
            Assert.That((await moving).Obstacle, Does.Contain($"the successor in slot {SlotOf(successor)} "));
            _ = await leader.CreateAsync("after");
        });
    }

    [Test]
    public void HandOver_ToAnyNodeThatFails_DoesNotReportTheFormerLeaderAsASuccess() =>
        Run(1, slots: 2, static async (cluster, all) =>
        {
            var moving = all[0].Node.HandOverAsync(null, None);
            all[1].Meta.Writing = (_, _) => all[1].Kill();

            var (next, obstacle) = await moving;

            Assert.That(next, Is.Null);
            Assert.That(obstacle, Does.EndWith("has exited. This node is the leader again."));
            _ = await all[0].CreateAsync("after");
        });

    [Test]
    public void HandOver_WhoseFormerLeaderFails_IsCompletedOrEndedByTheOthers([Values] bool successorFails) =>
        Run(1, slots: 5, async (cluster, all) =>
        {
            var (leader, successor) = (all[0], all[^1]);
            _ = await BeginAsync(cluster, leader, successor);
            cluster.Network.Cut(leader.Network, successor.Network);
            while ((await cluster.ReadRecordsAsync()).TryFindLeader(out _))
                await Task.Delay(TimeSpan.FromMilliseconds(10), cluster.Time);
            leader.Kill();
            if (successorFails)
                successor.Kill();

            _ = await all[1].CreateAsync("after");

            Assert.That(Candidates(all[1..]), successorFails ? Is.Not.Empty : Is.EqualTo(new[] { successor }));
        });

    // A kernel-module node or an earlier release would send this request.
    [Test]
    public void HandOver_WhileAnotherVoterStands_GivesThatNoVote() => Run(1, slots: 3, static async (cluster, all) =>
    {
        var (leader, successor, rival) = (all[0], all[1], all[2]);
        ulong term = leader.Node.Term;
        var moving = await BeginAsync(cluster, leader, successor);
        cluster.Stall(successor, TimeSpan.FromSeconds(3));
        await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
        var counters = ((INodeReceiver)leader.Node).Counters;
        long votes = counters[Counter.QuorumSendVote];

        rival.Network.Send(leader.Network.Slot!.Value, new(QuorumMessageKind.RequestVote, SlotOf(rival), term + 1));
        await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);

        Assert.That(counters[Counter.QuorumSendVote], Is.EqualTo(votes));
        Assert.That((await moving).Leader?.Rid, Is.EqualTo(successor.Node.Rid));
    });

    [Test]
    public void HandOver_TwiceAtOnce_FollowsOneCommandAndRefusesTheOther([SampledRange(1, 10, Usual = 3)] int seed) =>
        Run((ulong)seed, slots: 3, static async (_, all) =>
        {
            var results = await Task.WhenAll(
                all[1..].Select(other => all[0].Node.HandOverAsync(SlotOf(other), None).AsTask()));

            int won = Array.FindIndex(results, static result => result.Leader is not null);
            var successor = all[1 + won];
            Assert.That(results[won].Leader?.Rid, Is.EqualTo(successor.Node.Rid));
            Assert.That(
                results[1 - won].Obstacle,
                Does.EndWith($"leadership to quorum slot {SlotOf(successor)}.").Or.EndWith("no longer the leader."));
            Assert.That(Candidates(all), Is.EqualTo(new[] { successor }));
        });

    [Test]
    public void HandOver_BesideADisconnectedVoter_RefusesThatAndChoosesAnother() =>
        Run(1, slots: 3, static async (cluster, all) =>
        {
            var (leader, missing) = (all[0], all[1]);
            cluster.Network.Reject(missing.Network);
            cluster.Pause(missing, TimeSpan.FromSeconds(12));
            await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time);

            var (_, obstacle) = await leader.Node.HandOverAsync(SlotOf(missing), None);
            Assert.That(obstacle, Does.Contain("is not connected, so this node remains the leader"));
            Assert.That(Candidates(all), Is.Empty);

            var (next, _) = await leader.Node.HandOverAsync(null, None);
            Assert.That(next?.Rid, Is.EqualTo(all[2].Node.Rid));
            cluster.Network.Heal();
        }, hasProbes: false);

    private static int SlotOf(SimMember member) => member.Network.Slot!.Value.Nr;

    private static SimMember PickOther(SimMember[] all, SimMember member, Prng prng) =>
        all.Where(one => one != member).ElementAt(prng.NextInt32(all.Length - 1));

    private static SimMember[] Candidates(SimMember[] members) => Array.FindAll(
        members,
        static one => one.Events.Exists(
            static change => change.Kind is ClusterEventKind.Candidate or ClusterEventKind.Elected));

    private static string Describe(SimMember[] members) =>
        string.Join('\n', members.SelectMany(static one => one.Events.Select(change => $"{SlotOf(one)}: {change}")));

    // Returns the command once the leader has stopped serving, and before it has recorded that.
    private static async Task<Task<(QuorumLeader? Leader, string Obstacle)>> BeginAsync(
        SimCluster cluster, SimMember leader, SimMember successor)
    {
        var moving = leader.Node.HandOverAsync(SlotOf(successor), None).AsTask();
        while (leader.Node.IsLeading)
        {
            var stepped = new TaskCompletionSource();
            cluster.AfterSteps(3, stepped.SetResult);
            await stepped.Task;
        }

        return moving;
    }

    // Begins at any step of the handover, and ends well within the heartbeat timeout.
    private static async Task DisturbAsync(SimCluster cluster, SimMember victim, SimMember[] all, Prng prng)
    {
        var begun = new TaskCompletionSource();
        cluster.AfterSteps(1 + prng.NextInt32(prng.NextInt32(2) == 0 ? 150 : 600), begun.SetResult);
        await begun.Task;
        var length = TimeSpan.FromMilliseconds(300 + prng.NextInt32(3700));
        int kind = prng.NextInt32(5);
        if (kind is 0 or 1)
            cluster.Stall(victim, length);
        if (kind is 1 or 2)
            cluster.Pause(victim, length);
        if (kind is 1 or 3)
            cluster.Network.CutOff(victim.Network);
        if (kind == 4)
            cluster.Network.Cut(PickOther(all, victim, prng).Network, victim.Network);
        await Task.Delay(length, cluster.Time);
    }

    // The test receives the leader first, and then the other voters in slot order.
    private static void Run(
        ulong seed,
        int slots,
        Func<SimCluster, SimMember[], Task> test,
        bool hasProbes = true,
        Action<string>? waiting = null)
    {
        var cluster = new SimCluster(seed, slots) { Network = { HasProbes = hasProbes } };
        cluster.Options = cluster.Options with { Waiting = waiting ?? cluster.Options.Waiting };
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var all = await Task.WhenAll(Enumerable.Range(0, slots).Select(slot => cluster.MountAsync(slot)));
            await Task.Delay(TimeSpan.FromSeconds(2), cluster.Time);
            foreach (var member in all)
                member.Events.Clear();
            await test(cluster, [.. all.OrderByDescending(static one => one.Node.IsLeading)]);
            await cluster.UnmountAsync();
        });
    }
}
