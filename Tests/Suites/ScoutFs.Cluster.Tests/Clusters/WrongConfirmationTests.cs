using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>An administrator declares live mounts dead.</summary>
internal sealed class WrongConfirmationTests
{
    [Test]
    public void Confirmation_OfAllMountsWhenOnlyTheLeaderDied_FencesOnlyTheLeader([Range(1, 3)] int seed)
    {
        var cluster = new SimCluster((ulong)seed);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var nodes = await Task.WhenAll(
                cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2), cluster.MountAsync(null));
            var leader = nodes.Single(node => node.Node.IsLeading);
            leader.Kill();
            while (!nodes.Any(node => !node.IsDead && node.Node.Role == QuorumRole.Leader))
                await Task.Delay(TimeSpan.FromMilliseconds(10), cluster.Time, CancellationToken.None);
            cluster.Confirmed.UnionWith(nodes.Select(node => node.Node.Rid));

            // The client has no vote, and is slow to find the next leader.
            cluster.Stall(nodes[3], TimeSpan.FromSeconds(4));
            await Task.Delay(TimeSpan.FromSeconds(10), cluster.Time, CancellationToken.None);
            Assert.That(cluster.Fences.Select(fence => fence.Rid), Is.EqualTo(new[] { leader.Node.Rid }));
            _ = await nodes[3].CreateAsync("f");
            await cluster.UnmountAsync();
        });
    }
}
