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

/// <summary>Acceptance scenarios in which one of five nodes is forcibly unmounted.</summary>
public sealed class LostNodeTests
{
    /// <summary>Row quorum-heartbeat-timeout.</summary>
    [Test]
    public void Leader_UnmountedByForce_IsReplacedAfterTheTimeout([SampledValues(3, 10, 29)] int seconds) => Run(
        async world =>
        {
            long start = world.Time.GetTimestamp();
            Force(world, world.Living.Single(static member => member.Node!.IsLeading));
            while (!world.Living.Any(static member => member.Node!.IsLeading))
                await Task.Delay(TimeSpan.FromMilliseconds(50), world.Time);
            Assert.That(world.Time.GetElapsedTime(start).TotalSeconds, Is.InRange(seconds - 1.0, seconds + 5.0));
        },
        seconds);

    /// <summary>Scenario orphan-inodes. The orphan scan must not cause a storm of lock requests.</summary>
    [Test]
    public void Orphans_OfAnotherNode_CostNoLocksAndGoWithIt() => Run(async world =>
    {
        var opener = world.Living.First(static member => !member.Node!.IsLeading);
        var fs = opener.Node!.Fs;
        var inos = new List<ulong>();
        for (int i = 0; i < 200; i++)
        {
            byte[] name = ModelText.ToBytes($"f{i}");
            var (_, ino, _) = await fs.CreateAsync(
                FormatConstants.RootIno, name, FileMode.Regular, 0, default, new Creator(0, 0, fs.Now), default);
            fs.Open(ino);
            inos.Add(ino);
            Assert.That(await fs.UnlinkAsync(FormatConstants.RootIno, name, false, default), Is.EqualTo(FsError.None));
        }

        Assert.That(await fs.SyncAsync(default), Is.EqualTo(FsError.None));
        world.ForceMerge();
        long requests = Count(Counter.LockGrantRequest);
        await Task.Delay(TimeSpan.FromMinutes(2), world.Time);
        Assert.That(Count(Counter.OrphanScanOmapSet), Is.GreaterThanOrEqualTo(inos.Count), "others have seen them");
        Assert.That(Count(Counter.LockGrantRequest), Is.EqualTo(requests));

        Force(world, opener);
        await Task.Delay(TimeSpan.FromMinutes(2), world.Time);
        fs = world.Living.First().Node!.Fs;
        foreach (ulong ino in inos)
            Assert.That((await fs.GetAttributesAsync(ino, default)).Error, Is.EqualTo(FsError.NotFound));

        long Count(Counter counter) => world.Living.Sum(member => member.Node!.Mount.Counters[counter]);
    });

    private static void Force(ClusterWorld world, Testing.Nodes.ClusterMember member)
    {
        member.Node!.Isolate("It was unmounted by force.");
        world.NoteIsolated();
    }

    private static void Run(Func<ClusterWorld, Task> test, int heartbeatSeconds = 10)
    {
        const int nodes = 5;
        var timing = new NodeTiming { Heartbeat = TimeSpan.FromSeconds(heartbeatSeconds) };
        var world = new ClusterWorld(1, nodes, SimLatency.Usual, new ClusterNodeOptions { Timing = timing });
        world.Scheduler.Run(async () =>
        {
            await world.FormatAsync();
            await Task.WhenAll(Enumerable.Range(0, nodes).Select(nr => world.MountAsync(nr)));
            await test(world);
            await Task.WhenAll(world.Living.ToArray().Select(static member => member.UnmountAsync()));
        });
        Assert.That(world.Violation ?? world.Inspect().Damage, Is.Null);
    }
}
