using System;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Members that run the Linux module come to no harm beside nodes of this product.</summary>
[CancelAfter(120_000)]
internal sealed class LinuxMemberTests
{
    [Test]
    public async Task LinuxMember_BesideOurLeaders_FollowsThem()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
        var leader = await GrpcCluster.SettleAsync(nodes);
        await using var linux = new LinuxMember(cluster.Meta, cluster.Slots, 2, cluster.Fsid, leader.Node.Term);
        await linux.FollowAsync(heartbeats: 20);

        // Until somebody leads again it stands, and its term runs away from the others'.
        await cluster.FailAsync(leader);
        cluster.ConfirmDead(leader);
        await linux.StandAsync(terms: 1000);
        var again = await cluster.MountAsync(Array.IndexOf(nodes, leader));
        var other = nodes.Single(node => node != leader);
        _ = await GrpcCluster.SettleAsync(other, again);
        _ = await other.CreateAsync("after");
        await linux.FollowAsync(heartbeats: 20);
        Assert.That(linux.Term, Is.EqualTo(other.Node.Term));
        await linux.DisposeAsync();
        await cluster.UnmountAsync();
    }

    // Also where it may have no session: its vote is worth as much as any other, but it gets none.
    [Test]
    public async Task LinuxMember_WhenALeaderDies_VotesForTheNextOfOurs()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        cluster.Slots.Free(0);
        cluster.Slots.Free(1);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
        var leader = await GrpcCluster.SettleAsync(nodes);
        await using var linux = new LinuxMember(cluster.Meta, cluster.Slots, 2, cluster.Fsid, leader.Node.Term);
        await cluster.FailAsync(leader);
        cluster.ConfirmDead(leader);
        await linux.StandAsync(terms: 1);
        var other = nodes.Single(node => node != leader);
        _ = await other.CreateAsync("after");
        await linux.FollowAsync(heartbeats: 2);
        await TestPeer.UntilAsync(() => other.Node.IsLeading, "the next leader");
        await linux.DisposeAsync();
        await LinuxRecords.WriteAsync(cluster.Meta, 2, 1, QuorumEventKind.End, other.Node.Term);
        await cluster.UnmountAsync();
    }

    // A connection without a greeting would make the kernel leader attempt to fence a node.
    [Test]
    public async Task LinuxLeader_FoundByAMount_IsNotCalled()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 2);
        await LinuxRecords.WriteAsync(cluster.Meta, 1, 7, QuorumEventKind.Begin, 0);
        await LinuxRecords.WriteAsync(cluster.Meta, 1, 7, QuorumEventKind.Elect, 1);
        using var server = new TcpListener(
            IPAddress.Parse(cluster.Slots.All[1].AddressText), cluster.Slots.All[1].Port);
        server.Start();
        var (error, _, message) = await cluster.TryMountAsync(0, 0);
        Assert.That(error, Is.EqualTo(FsError.VolumeInUse));
        Assert.That(message, Does.Contain("The leader is a Linux scoutfs node").And.Contain("Unmount"));
        Assert.That(server.Pending(), Is.False);
        Assert.That(cluster.Slots.ReceiveAll(1), Is.Empty);
    }
}
