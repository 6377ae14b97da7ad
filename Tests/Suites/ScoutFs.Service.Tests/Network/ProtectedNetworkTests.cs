using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Who may talk to a node that has a certificate.</summary>
[CancelAfter(120_000)]
internal sealed class ProtectedNetworkTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Nodes_OfOneAuthority_UseTheVolumeTogether()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 2);
        using var authority = new TestAuthority(cluster.Fsid);
        var nodes = await Task.WhenAll(
            cluster.MountAsync(0, authority.Admit("n0", cluster.Slots.All[0])),
            cluster.MountAsync(1, authority.Admit("n1", cluster.Slots.All[1])),
            cluster.MountAsync(null, authority.Admit("reader")));
        ulong ino = await nodes[0].CreateAsync("f");
        foreach (var node in nodes)
            Assert.That(await node.LookUpAsync("f"), Is.EqualTo(ino));
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task Node_OfAnotherAuthority_IsRefusedByBothSides()
    {
        using var authority = new TestAuthority(TestPeer.Fsid);
        using var foreign = new TestAuthority(TestPeer.Fsid);
        using var slots = new LoopbackSlots(1);
        await using var leader = await TestPeer.StartAsync(slots.All[0], authority.Admit("leader", slots.All[0]));
        leader.IsLeading = true;
        await using var stranger = await TestPeer.StartAsync(slot: null, foreign.Admit("stranger"));
        Assert.That(await stranger.Network.ConnectAsync(stranger.Mount, slots.All[0], None), Is.EqualTo(FsError.Io));
        await stranger.UntilLoggedAsync("CN=leader was not signed by this volume's CA");
        Assert.That(leader.Accepted, Is.Empty);

        // One that trusts the leader, but cannot prove itself.
        using var half = ClusterCredentials.Load(
            TestPeer.Fsid, foreign.Folder.AuthorityPath, foreign.MakeFiles("half"), foreign.Folder.KeyPathOf("half"));
        using var client = TlsClient.Connect(slots.All[0], half.Certificate);
        Assert.That(await client.IsRefusedAsync(), Is.True);
        await leader.UntilLoggedAsync("CN=half was not signed by this volume's CA");
        Assert.That(leader.Counters[Counter.NetRecvError], Is.GreaterThan(0));
    }

    [Test]
    public async Task Node_DisconnectsBeforeItsFirstCall_IsNotLoggedAsAStranger()
    {
        using var authority = new TestAuthority(TestPeer.Fsid);
        using var slots = new LoopbackSlots(1);
        await using var leader = await TestPeer.StartAsync(slots.All[0], authority.Admit("leader", slots.All[0]));
        using var credentials = authority.Admit("slow");
        using (var client = TlsClient.Connect(slots.All[0], credentials.Certificate))
            await client.ShakeHandsAsync();
        using (var client = TlsClient.Connect(slots.All[0], certificate: null))
            Assert.That(await client.IsRefusedAsync(), Is.True);
        await leader.UntilLoggedAsync("It presented no certificate");
        Assert.That(leader.Log.Lines, Has.None.Contains("made no call"));
    }

    [Test]
    public async Task Node_WithoutCertificate_IsRefused()
    {
        using var authority = new TestAuthority(TestPeer.Fsid);
        using var slots = new LoopbackSlots(1);
        await using var leader = await TestPeer.StartAsync(slots.All[0], authority.Admit("leader", slots.All[0]));
        leader.IsLeading = true;
        using (var client = TlsClient.Connect(slots.All[0], certificate: null))
            Assert.That(await client.IsRefusedAsync(), Is.True);
        await leader.UntilLoggedAsync("It presented no certificate");
        await using var plain = await TestPeer.StartAsync(slot: null);
        Assert.That(await plain.Network.ConnectAsync(plain.Mount, slots.All[0], None), Is.EqualTo(FsError.Io));
        await leader.UntilLoggedAsync("connected but made no call");
        Assert.That(leader.Accepted, Is.Empty);
    }

    [Test]
    public async Task Address_ThatTheCertificateDoesNotName_IsRefused()
    {
        using var authority = new TestAuthority(TestPeer.Fsid);
        using var slots = new LoopbackSlots(2);
        await using var leader = await TestPeer.StartAsync(slots.All[0], authority.Admit("leader", slots.All[1]));
        leader.IsLeading = true;
        await using var node = await TestPeer.StartAsync(slot: null, authority.Admit("node"));
        Assert.That(await node.Network.ConnectAsync(node.Mount, slots.All[0], None), Is.EqualTo(FsError.Io));
        await node.UntilLoggedAsync($"is not for address {slots.All[0].AddressText}");
    }

    [Test]
    public async Task Messages_BetweenVoters_AreProtectedToo()
    {
        using var authority = new TestAuthority(TestPeer.Fsid);
        using var slots = new LoopbackSlots(2);
        await using var one = await TestPeer.StartAsync(slots.All[0], authority.Admit("one", slots.All[0]));
        await using var two = await TestPeer.StartAsync(slots.All[1], authority.Admit("two", slots.All[1]));
        await TestPeer.UntilAsync(
            () =>
            {
                one.Network.Send(slots.All[1], new QuorumMessage(QuorumMessageKind.RequestVote, 0, 4));
                return two.Messages.Count > 0;
            },
            "a message");

        Assert.That(two.Messages, Is.All.EqualTo(new QuorumMessage(QuorumMessageKind.RequestVote, 0, 4)));
    }
}
