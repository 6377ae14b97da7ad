using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ClusterMember = ScoutFs.Testing.Nodes.ClusterMember;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Storage failures of one host or of the array, and partitions of two voters.</summary>
internal sealed class SanFaultTests
{
    private readonly List<ClusterEvent> _events = [];

    private IEnumerable<string> Notices =>
        _events.Where(static one => one.Kind == ClusterEventKind.Storage).Select(static one => one.Detail);

    [SetUp]
    public void ClearEvents() => _events.Clear();

    [Test]
    public void Leader_LosesItsStorage_GivesWayAndIsNamed([Values] StorageFault fault, [Values(2, 3)] int slots) =>
        Run(slots, async (world, faults) =>
        {
            var leader = LeaderOf(world);
            Assert.That(await faults.LoseStorageAsync(leader, fault), Is.Null);
            Assert.That(leader.Node!.IsolationReason, Does.StartWith("This host has lost its storage: "));
            Assert.That(Notices, Has.Some.StartWith($"The leader's host 10.0.0.{leader.Slot + 1} has lost its"));
        });

    [Test]
    public void LockHolder_LosesItsStorage_GivesWay(
        [Values] StorageFault fault, [Values] bool hasSlot, [Values] bool isDataOnly) =>
        Run(3, async (world, faults) =>
        {
            var holder = hasSlot ? FollowerOf(world) : await world.MountAsync(null);
            ulong term = LeaderOf(world).Node!.Term;
            Assert.That(await faults.LoseStorageAsync(holder, fault, isDataOnly), Is.Null);
            Assert.That(holder.Node!.IsolationReason, Does.Contain(isDataOnly ? ":data" : holder.Name));
            Assert.That(LeaderOf(world).Node!.Term, Is.EqualTo(term));
        });

    [Test]
    public void Leader_LosesItsStorageWithoutAPossibleSuccessor_Waits() => Run(3, async (world, faults) =>
    {
        await FollowerOf(world).UnmountAsync();
        Assert.That(await faults.LoseStorageAsync(LeaderOf(world), StorageFault.Hang), Is.Null);
        Assert.That(Notices, Has.Some.Contains("Too few of the other nodes could elect a leader"));
    });

    [Test]
    public void Host_LosesItsStorageForLessThanTheTimeout_Continues([Values] StorageFault fault) =>
        Run(3, async (world, faults) =>
        {
            var leader = LeaderOf(world);
            var failing = faults.FailAsync(leader, fault, TimeSpan.FromSeconds(35));
            Assert.That(await faults.WriteAsync(FollowerOf(world), isSynced: true), Is.Null);
            await failing;
            await Task.Delay(TimeSpan.FromSeconds(60), world.Time);
            Assert.That(world.Living.Select(static one => one.Node!.StorageNotice), Is.All.Empty);
            Assert.That((leader.Node!.IsolationReason, leader.Node.IsLeading), Is.EqualTo(("", true)));
        });

    // With the default timeouts of Windows. A switch that carries both networks also breaks the host's connections.
    [Test, Pairwise]
    public void Host_WaitsForAPathFailover_NoNodeIsLost(
        [Values(StorageFault.Hang, StorageFault.Errors)] StorageFault fault,
        [Values(2, 3)] int slots,
        [Values("leader", "follower", "no slot")] string role,
        [Values] bool isDataOnly,
        [Values] bool isDisconnected) => Run(
        slots,
        async (world, faults) =>
        {
            var host = role == "leader" ? LeaderOf(world)
                : role == "follower" ? FollowerOf(world)
                : await world.MountAsync(null);
            var members = world.Living.ToArray();
            Assert.That(await faults.WriteAsync(host, isSynced: false), Is.Null);
            var failing = faults.FailAsync(host, fault, TimeSpan.FromSeconds(140), isDataOnly);
            var writing = members.Select(member => faults.WriteAsync(member, isSynced: true)).ToArray();
            await Task.Delay(TimeSpan.FromSeconds(10), world.Time);
            if (isDisconnected)
                world.Network.Break(host.Network);
            await failing;
            await Task.Delay(TimeSpan.FromSeconds(40), world.Time);
            Assert.That(members.Select(static one => one.Node?.IsolationReason), Is.All.Empty);
            Assert.That(world.CountFences, Is.Zero);
            Assert.That(await Task.WhenAll(writing), Is.All.Null);
        },
        new NodeTiming { Storage = TimeSpan.FromSeconds(150) });

    [Test]
    public void Host_WaitsForAPathFailoverWhileTheLeaderChanges_IsNotFenced([Values] bool hasSlot) => Run(
        hasSlot ? 5 : 3,
        async (world, faults) =>
        {
            var host = hasSlot ? FollowerOf(world) : await world.MountAsync(null);
            var failing = faults.FailAsync(host, StorageFault.Hang, TimeSpan.FromSeconds(140));
            await Task.Delay(TimeSpan.FromSeconds(10), world.Time);
            var leaving = LeaderOf(world).UnmountAsync();
            await failing;
            await leaving;
            Assert.That(await faults.WriteAsync(host, isSynced: true), Is.Null);
            Assert.That(world.CountFences, Is.Zero);
        },
        new NodeTiming { Storage = TimeSpan.FromSeconds(150) });

    [Test]
    public void Array_IsAwayForAMinute_AllNodesWait(
        [Values(StorageFault.Hang, StorageFault.Errors)] StorageFault fault, [Values(2, 3)] int slots) =>
        Run(slots, async (world, faults) =>
        {
            _ = await world.MountAsync(null);
            Assert.That(await faults.LoseArrayAsync(fault), Is.Null);
            Assert.That(world.CountFences, Is.Zero);
            Assert.That(Notices, Has.Some.StartWith("The array is unavailable: "));
        });

    // The idle nodes can still read, which must not count as proof that their storage works.
    [Test]
    public void Array_RefusesAllWrites_NoNodeGivesWay([Values] bool isDataOnly) => Run(3, async (world, faults) =>
    {
        var length = TimeSpan.FromSeconds(90);
        Assert.That(await faults.WriteAsync(FollowerOf(world), isSynced: false), Is.Null);
        await Task.WhenAll(
            world.Living.Select(member => faults.FailAsync(member, StorageFault.ReadOnly, length, isDataOnly)));
        Assert.That(world.Living.Select(static one => one.Node!.IsolationReason), Is.All.Empty);
        Assert.That(await faults.WriteAsync(LeaderOf(world), isSynced: true), Is.Null);
        Assert.That(world.CountFences, Is.Zero);
    });

    [Test]
    public void TwoVoters_Partitioned_ExactlyOneContinues([Range(0, 2)] int direction, [Values] bool canLeaderFence) =>
        Run(2, async (world, faults) =>
        {
            Assert.That(await faults.PartitionAsync(direction, canLeaderFence), Is.Null);
            Assert.That(world.CountFences, Is.EqualTo(1));
        });

    [Test]
    public void TwoVoters_SecondStartsBehindAPartition_LeavesTheLeaderAlone() => Run(2, async (world, _) =>
    {
        var leader = LeaderOf(world);
        var follower = FollowerOf(world);
        await follower.UnmountAsync();
        await Task.Delay(TimeSpan.FromMinutes(1), world.Time);
        var mounting = world.MountAsync(follower.Slot);
        world.Network.CutOff(leader.Network);
        await Task.Delay(TimeSpan.FromMinutes(1), world.Time);
        Assert.That((leader.IsGone, leader.Node!.IsLeading, mounting.IsCompleted), Is.EqualTo((false, true, false)));
        world.Network.Heal();
        Assert.That((await mounting).IsUsable);
    });

    [Test]
    public void TwoVoters_PartitionedLeaderLosesItsDataDisk_TheOtherContinues() => Run(2, async (world, faults) =>
    {
        var leader = LeaderOf(world);
        var follower = FollowerOf(world);
        Assert.That(await faults.WriteAsync(leader, isSynced: false), Is.Null);
        world.Network.CutOff(leader.Network);
        await faults.FailAsync(leader, StorageFault.Hang, TimeSpan.FromSeconds(75), isDataOnly: true);
        Assert.That((leader.IsGone, follower.IsGone, follower.Node!.IsLeading), Is.EqualTo((true, false, true)));
    });

    [Test]
    public void TwoVoters_LeaderLosesItsStorageWhileItFences_GivesUpBeforeTheOtherFences() =>
        Run(2, async (world, faults) =>
        {
            var leader = LeaderOf(world);
            var follower = FollowerOf(world);
            world.FenceDelay = TimeSpan.FromSeconds(12);
            world.Network.CutOff(leader.Network);
            await Task.Delay(TimeSpan.FromSeconds(27), world.Time);
            await faults.FailAsync(leader, StorageFault.Hang, TimeSpan.FromSeconds(90));
            Assert.That((leader.IsGone, follower.IsGone), Is.EqualTo((true, false)));
        });

    [Test]
    public void TwoVoters_LeaderLosesPower_TheOtherContinuesAfterTheTimeout() => Run(2, async (world, faults) =>
    {
        var follower = FollowerOf(world);
        world.Kill(LeaderOf(world));
        long start = world.Time.GetTimestamp();
        Assert.That(await faults.WriteAsync(follower, isSynced: true), Is.Null);
        Assert.That(world.Time.GetElapsedTime(start).TotalSeconds, Is.InRange(9.9, 12));
    });

    private static ClusterMember LeaderOf(ClusterWorld world) => world.Living.First(static one => one.Node!.IsLeading);

    private static ClusterMember FollowerOf(ClusterWorld world) =>
        world.Living.First(static one => one.Slot is not null && !one.Node!.IsLeading);

    private void Run(int slots, Func<ClusterWorld, SanFaults, Task> test, NodeTiming? timing = null)
    {
        var options = new ClusterNodeOptions { Report = _events.Add, Timing = timing ?? new() };
        var world = new ClusterWorld(1, slots, SimLatency.Usual, options)
        {
            Network = { HasProbes = true },
        };
        try
        {
            world.Scheduler.Run(async () =>
            {
                await world.FormatAsync();
                _ = await Task.WhenAll(Enumerable.Range(0, slots).Select(slot => world.MountAsync(slot)));
                await Task.Delay(TimeSpan.FromSeconds(5), world.Time);
                await test(world, new SanFaults(world, new(1)));
            });
        }
        catch (AssertionException)
        {
            TestContext.Out.WriteLine($"{world.Describe()}\n{string.Join('\n', _events)}");
            throw;
        }

        Assert.That(world.Violation, Is.Null);
        Assert.That(world.Inspect().Damage, Is.Null);
    }
}
