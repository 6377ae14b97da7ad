using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Simulation.Clusters;

/// <summary>How long programs wait when the leader is gone.</summary>
public sealed class TakeoverTests
{
    private static readonly NodeTiming Timing = new();

    [Test]
    public void Leader_ThatDies_IsReplacedOnceItIsSilentAndFenced()
    {
        var waits = new List<TimeSpan>();
        for (ulong seed = 1; seed <= (ulong)TestSize.Of(5, 20); seed++)
        {
            var world = new ClusterWorld(seed, slots: 3, SimLatency.Usual, new ClusterNodeOptions { Timing = Timing });
            waits.Add(world.Scheduler.Run(() => KillLeaderAsync(world)) - Timing.Heartbeat);
            Assert.That(world.Violation, Is.Null, $"seed {seed}");
        }

        // Half of it is the fence of the simulated world, which takes up to a second.
        waits.Sort();
        var median = waits[waits.Count / 2];
        TestContext.Out.WriteLine($"Beside the heartbeat timeout: median {median}, longest {waits[^1]}");
        Assert.That(median, Is.LessThan(TimeSpan.FromSeconds(1.2)));
        Assert.That(waits[^1], Is.LessThan(TimeSpan.FromSeconds(2)));
    }

    [Test]
    public void Follower_ThatStoodStill_ListensBeforeItStands()
    {
        var world = new ClusterWorld(1, slots: 3, SimLatency.Usual, new ClusterNodeOptions { Timing = Timing });
        world.Scheduler.Run(async () =>
        {
            await world.FormatAsync();
            await Task.WhenAll(Enumerable.Range(0, 3).Select(nr => world.MountAsync(nr)));
            var follower = world.Living.First(static member => !member.Node!.IsLeading);
            ulong term = follower.Node!.Term;
            await world.PauseAsync(follower, Timing.Heartbeat * 1.5);
            await Task.Delay(Timing.Heartbeat, world.Time);
            Assert.That(world.Living.Select(static member => member.Node!.Term), Is.All.EqualTo(term));
        });
    }

    [Test]
    public void Leader_ThatStoodStill_DoesNotCallTheLinuxNodeThatLeadsNow()
    {
        var world = new ClusterWorld(1, slots: 2, SimLatency.Usual, new ClusterNodeOptions { Timing = Timing });
        world.Scheduler.Run(async () =>
        {
            await world.FormatAsync();
            await world.AllowLinuxAsync();
            var pause = world.PauseAsync(await world.MountAsync(0), TimeSpan.FromSeconds(30));
            await Task.Delay(TimeSpan.FromMilliseconds(10), world.Time);
            var linux = await world.MountAsync(1, isLinux: true);
            await pause;
            await Task.Delay(Timing.Heartbeat, world.Time);
            Assert.That(linux.Node!.IsLeading, Is.True);
        });
        Assert.That(world.Violation, Is.Null);
    }

    // The time until another node has made a file that lasts.
    private static async Task<TimeSpan> KillLeaderAsync(ClusterWorld world)
    {
        await world.FormatAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(nr => world.MountAsync(nr)));
        var leader = world.Living.First(static member => member.Node!.IsLeading);
        await CreateAsync(world, "before");
        await Task.Delay(TimeSpan.FromSeconds(20), world.Time);
        long start = world.Time.GetTimestamp();
        world.Kill(leader);
        await CreateAsync(world, "after");
        return world.Time.GetElapsedTime(start);
    }

    private static async Task CreateAsync(ClusterWorld world, string name)
    {
        var fs = world.Living.First(static member => !member.Node!.IsLeading).Node!.Fs;
        var (error, _, _) = await fs.CreateAsync(
            FormatConstants.RootIno, ModelText.ToBytes(name), FileMode.Regular | 0x180, 0, default,
            new Creator(0, 0, fs.Now), default);
        Assert.That(error, Is.EqualTo(FsError.None), name);
        Assert.That(await fs.SyncAsync(default), Is.EqualTo(FsError.None), name);
    }
}
