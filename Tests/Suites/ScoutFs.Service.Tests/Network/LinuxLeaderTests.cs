using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Service.Clusters;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Nodes of ours in a cluster that a node with the Linux module leads, and the way there and back.</summary>
[CancelAfter(120_000)]
internal sealed class LinuxLeaderTests
{
    [Test]
    public async Task Leader_OfEitherKind_IsFollowedByTheOther()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        for (int nr = 0; nr < 3; nr++)
            cluster.Slots.Free(nr);
        var ours = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
        _ = await GrpcCluster.SettleAsync(ours);
        await ours[0].AllowLinuxAsync(cluster.Slots.All);
        var third = await cluster.MountLinuxAsync(2);
        _ = await third.CreateAsync("linux, led by ours");
        Assert.That(third.Node.IsLeading, Is.False);

        // Ours leave one after the other, and Linux goes on; then one of ours is back, and led.
        await LeaveAsync(ours[1], ours[0], third);
        GrpcMember[] linux = [await cluster.MountLinuxAsync(1), third];
        await LeaveAsync(ours[0], linux);
        _ = await linux[0].CreateAsync("linux, alone");
        var leader = await GrpcCluster.SettleAsync(linux);
        var second = await cluster.MountAsync(0);
        Assert.That(second.Node.IsLeading, Is.False);
        Assert.That(await second.LookUpAsync("linux, alone"), Is.Not.Zero);
        Assert.That(await second.ClaimAsync(1), Is.EqualTo(FsError.None));
        Assert.That(ClusterStatusText.LimitsOf(second.Node), Has.One.Match("^Windows share.*node only.*Linux module"));
        await Assert.ThatAsync(
            () => ClusterView.MoveLeaderAsync(second.Node, null, GrpcCluster.Token),
            Throws.Exception.With.Message.Contains("cannot transfer leadership"));
        for (int i = 0; i < 10; i++)
        {
            _ = await second.CreateAsync($"ours {i}");
            Assert.That(await linux[i % 2].LookUpAsync($"ours {i}"), Is.Not.Zero);
        }

        // The Linux leader dies: the next one is of either kind.
        Assert.That(leader.Node.IsLeading, Is.True);
        await cluster.FailAsync(leader);
        _ = await second.CreateAsync("after");
        var rest = linux.Single(node => node != leader);
        Assert.That(await rest.LookUpAsync("after"), Is.Not.Zero);
        Assert.That(linux.Select(static node => ((LinuxNetwork)node.Network).Fault), Is.All.Null);
        await cluster.UnmountAsync();
    }

    private static async Task LeaveAsync(GrpcMember node, params GrpcMember[] others)
    {
        // A leader rereads the slots once a second. Until then, a new Linux member would miss its resignation.
        node.Time.Advance(TimeSpan.FromSeconds(1));
        _ = await GrpcCluster.SettleAsync([node, .. others]);
        Assert.That(await node.Node.UnmountAsync(), Is.EqualTo(FsError.None));
        await node.Network.DisposeAsync();
    }
}
