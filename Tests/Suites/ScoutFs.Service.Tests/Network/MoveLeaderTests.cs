using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Hosting;
using ScoutFs.Service.Clusters;

namespace ScoutFs.Service.Tests.Network;

[CancelAfter(120_000)]
internal sealed class MoveLeaderTests
{
    [Test]
    public async Task MoveLeader_OnAFollower_NamesTheLeaderOnlyWhileItIsConnected()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
        var leader = await GrpcCluster.SettleAsync(nodes);
        var follower = nodes.Single(node => node != leader);
        _ = await follower.CreateAsync("connected");
        Assert.That(await GetRefusalAsync(), Does.Contain($"quorum slot {leader.Node.LeaderSlot!.Value.Nr}"));

        // The quorum blocks still show it as the leader, because one vote of three elects no other.
        await cluster.FailAsync(leader);
        while (follower.Node.LeaderSlot is not null)
            await Task.Delay(10, GrpcCluster.Token);

        Assert.That(await GetRefusalAsync(), Does.StartWith("This node has no leader"));
        follower.Node.Isolate("The test has ended.");

        async Task<string> GetRefusalAsync() => (await Assert.ThrowsAsync<NodeException>(
            () => ClusterView.MoveLeaderAsync(follower.Node, null, GrpcCluster.Token)))!.Message;
    }
}
