using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Simulated clusters with administrators' mistakes and power failures of all hosts.</summary>
internal sealed class AdministratorTests
{
    [Test]
    public void Cluster_WithMistakesAndPowerFailures_ReclaimsOnlyDeadMounts([SampledRange(1, 4)] int seed)
    {
        var options = new ClusterOptions
        {
            HasFaults = true,
            HasAdministrator = true,
            HasLinux = seed % 4 == 0,
            CountCallers = 2,
            CountOperations = 15,
            CountRounds = 2,
        };

        Assert.That(new ClusterMachine(options).Run((ulong)seed).Failure, Is.Null);
    }

    [Test]
    public void Confirmation_OfALiveMountThatLaterLosesItsNetwork_DoesNotReplaceTheFence()
    {
        var world = CreateWorld();
        string? violation = world.Scheduler.Run(async () =>
        {
            await world.FormatAsync();
            var nodes = await Task.WhenAll(world.MountAsync(0), world.MountAsync(1), world.MountAsync(2));
            var follower = nodes.First(static node => !node.Node!.IsLeading);
            foreach (var node in nodes)
                world.DeclareDead(node, follower, DeathClaimKind.Confirmation);
            await Task.Delay(TimeSpan.FromSeconds(3), world.Time);
            await world.PauseAsync(follower, TimeSpan.FromSeconds(40));
            return world.Violation;
        });

        Assert.That(violation, Is.Null);
        Assert.That(world.CountFences, Is.EqualTo(1));
    }

    [TestCase(50, 0)]
    [TestCase(150, 1)]
    public void PowerFailure_FormerLeaderBootsLast_IsFencedOnlyAfterTheBootWait(int seconds, int countFences)
    {
        var world = CreateWorld();
        string? violation = world.Scheduler.Run(async () =>
        {
            await world.FormatAsync();
            var nodes = await Task.WhenAll(world.MountAsync(0), world.MountAsync(1), world.MountAsync(2));
            var leader = nodes.Single(static node => node.Node!.IsLeading);
            Array.ForEach(nodes, world.Kill);
            await Task.WhenAll(nodes.Select(async node =>
            {
                await Task.Delay(TimeSpan.FromSeconds(node == leader ? seconds : 1), world.Time);
                _ = await world.MountAsync(node.Slot, claims: [(node, DeathClaimKind.Vouch)]);
            }).ToArray());
            await Task.Delay(TimeSpan.FromSeconds(40), world.Time);
            return world.Violation;
        });

        Assert.That(violation, Is.Null);
        Assert.That(world.CountFences, Is.EqualTo(countFences));
    }

    private static ClusterWorld CreateWorld() =>
        new(seed: 1, slots: 3, SimLatency.Usual, new ClusterNodeOptions()) { HasFenceReports = true };
}
