using System;
using System.Diagnostics;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>What one node's network makes of others, good and bad.</summary>
[CancelAfter(60_000)]
internal sealed class GrpcNodeNetworkTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Messages_ToANodeThatWasNotThere_AreNotKept()
    {
        using var slots = new LoopbackSlots(2);
        await using var sender = await TestPeer.StartAsync(slots.All[0]);
        for (ulong term = 1; term <= 20; term++)
            sender.Network.Send(slots.All[1], new QuorumMessage(QuorumMessageKind.Heartbeat, 0, term));
        await sender.Network.DrainAsync().WaitAsync(TimeSpan.FromSeconds(30));
        await using var receiver = await TestPeer.StartAsync(slots.All[1]);
        await TestPeer.UntilAsync(
            () =>
            {
                sender.Network.Send(slots.All[1], new QuorumMessage(QuorumMessageKind.Vote, 0, 21));
                return receiver.Messages.Count > 0;
            },
            "a message");

        Assert.That(receiver.Messages, Is.All.EqualTo(new QuorumMessage(QuorumMessageKind.Vote, 0, 21)));
        Assert.That(sender.Counters[Counter.QuorumSendHeartbeatDropped], Is.GreaterThan(0));
        Assert.That(slots.ReceiveAll(1), Has.Count.EqualTo(20));
    }

    [Test]
    public async Task StorageReport_Exchanged_ArrivesWholeInBothDirections([Values] bool isVerified)
    {
        using var slots = new LoopbackSlots(2);
        await using var sender = await TestPeer.StartAsync(slots.All[0]);
        var report = new StorageReport("sdb does not respond", isVerified, IsLeader: !isVerified);
        Assert.That(await sender.Network.ExchangeStorageReportsAsync(slots.All[1], report), Is.Null);
        await using var receiver = await TestPeer.StartAsync(slots.All[1]);
        StorageReport? reply = null;
        for (int attempt = 0; reply is null && attempt < 20; attempt++)
            reply = await sender.Network.ExchangeStorageReportsAsync(slots.All[1], report);
        Assert.That(reply, Is.EqualTo(report with { Fault = $"{slots.All[0].AddressText}: sdb does not respond" }));
    }

    [Test]
    public async Task Message_ThatIsDelivered_IsAContactOnBothSides()
    {
        using var slots = new LoopbackSlots(2);
        await using var sender = await TestPeer.StartAsync(slots.All[0]);
        await using var receiver = await TestPeer.StartAsync(slots.All[1]);
        await TestPeer.UntilAsync(
            () =>
            {
                sender.Network.Send(slots.All[1], new QuorumMessage(QuorumMessageKind.Vote, 0, 1));
                return !sender.Contacts.IsEmpty;
            },
            "an acknowledgment");

        Assert.That((sender.Contacts.First(), receiver.Contacts.First()), Is.EqualTo((1, 0)));
    }

    [Test]
    public async Task Session_ClosedByTheLeader_EndsOnceOnBothSides()
    {
        using var slots = new LoopbackSlots(2);
        await using var leader = await TestPeer.StartAsync(slots.All[0]);
        await using var node = await TestPeer.StartAsync(slots.All[1]);
        Assert.That(await node.Network.ConnectAsync(node.Mount, slots.All[0], None), Is.EqualTo(FsError.Io));
        leader.IsLeading = true;
        Assert.That(await node.Network.ConnectAsync(node.Mount, slots.All[0], None), Is.EqualTo(FsError.None));
        Assert.That(leader.Accepted.TryPeek(out var end), Is.True);
        await TestPeer.UntilAsync(() => !end!.Frames.IsEmpty, "a greeting");
        Assert.That(ReliableSession.TryParse(end!.Frames.First(), out _, out _), Is.True);
        Assert.That(end.Peer.Addr.Value, Is.EqualTo(slots.All[1].Address));
        Assert.That((node.Disconnects, end.Disconnects), Is.EqualTo((0, 0)));
        end.Link!.Close();
        await TestPeer.UntilAsync(() => node.Disconnects > 0 && end.Disconnects > 0, "the end of both");
        Assert.That(await node.Network.ConnectAsync(node.Mount, slots.All[0], None), Is.EqualTo(FsError.None));
        await TestPeer.UntilAsync(() => !leader.Accepted.Last().Frames.IsEmpty, "the second greeting");
        Assert.That((node.Disconnects, end.Disconnects), Is.EqualTo((1, 1)));
        node.Network.Close();
        Assert.That(await node.Network.ConnectAsync(node.Mount, slots.All[0], None), Is.EqualTo(FsError.Io));
        await TestPeer.UntilAsync(() => node.Disconnects == 2 && leader.Accepted.Last().Disconnects == 1, "both again");
    }

    [Test]
    [CancelAfter(120_000)]
    [Category(TestCategories.RealTime)]
    public async Task Session_OverACableThatWasPulled_EndsOnBothSides()
    {
        using var slots = new LoopbackSlots(2);
        await using var leader = await TestPeer.StartAsync(slots.All[0]);
        leader.IsLeading = true;
        using var relay = new TestRelay(slots.All[1], slots.All[0]);
        await using var node = await TestPeer.StartAsync(slot: null);
        Assert.That(await node.Network.ConnectAsync(node.Mount, slots.All[1], None), Is.EqualTo(FsError.None));
        Assert.That(leader.Accepted.TryPeek(out var end), Is.True);
        await TestPeer.UntilAsync(() => !end!.Frames.IsEmpty, "a greeting");

        // An idle connection stays, however long. The keepalive timers of HTTP/2 accept no simulated clock.
        await Task.Delay(TimeSpan.FromSeconds(7));
        Assert.That((node.Disconnects, end!.Disconnects), Is.EqualTo((0, 0)));
        var watch = Stopwatch.StartNew();
        relay.Cut();
        await TestPeer.UntilAsync(() => node.Disconnects == 1 && end.Disconnects == 1, "the end of both");

        // Load can only delay the end, so the upper bound is that of UntilAsync, and the settings are checked instead.
        Assert.That(watch.Elapsed, Is.AtLeast(TimeSpan.FromSeconds(2)));
        Assert.That(NetworkTiming.PingDelay + NetworkTiming.PingTimeout, Is.AtMost(TimeSpan.FromSeconds(4)));
        await TestContext.Out.WriteLineAsync($"ended after {watch.Elapsed.TotalSeconds:0.0} s");
    }

    [TestCase("")]
    [TestCase("GET / HTTP/1.1\r\n\r\n")]
    [TestCase("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\nwhatever this may be")]
    public async Task Connection_OfNoNode_IsCountedAndLogged(string sent)
    {
        using var slots = new LoopbackSlots(1);
        await using var node = await TestPeer.StartAsync(slots.All[0]);
        using (var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        {
            await socket.ConnectAsync(new IPEndPoint(IPAddress.Parse(slots.All[0].AddressText), slots.All[0].Port));
            _ = await socket.SendAsync(Encoding.ASCII.GetBytes(sent));
            socket.Shutdown(SocketShutdown.Send);
        }

        await node.UntilLoggedAsync("connected but made no call");
        Assert.That(node.Counters[Counter.NetRecvError], Is.EqualTo(1));
    }

    [TestCase(10, "invalid frame")]
    [TestCase(2_000_000, "oversized")]
    [TestCase(0, "timed out before its first frame")]
    public async Task Session_OfGarbage_IsClosedCountedAndLogged(int lengthBytes, string expected)
    {
        using var slots = new LoopbackSlots(1);
        await using var node = await TestPeer.StartAsync(slots.All[0]);
        node.IsLeading = true;
        using var channel = Open(slots.All[0]);
        using var call = new Peers.PeersClient(channel).Session();
        await call.RequestStream.WriteAsync(new SessionMessage { Hello = new Hello { Version = 99, Features = ~0UL } });
        Assert.That(await call.ResponseStream.MoveNext(None), Is.True);
        Assert.That(call.ResponseStream.Current.Hello.Version, Is.EqualTo(1));
        byte[] garbage = [.. Enumerable.Repeat((byte)0xff, lengthBytes)];
        try
        {
            await call.RequestStream.WriteAsync(new SessionMessage { Frames = ByteString.CopyFrom(garbage) });
            Assert.That(await call.ResponseStream.MoveNext(GrpcCluster.Token), Is.False, "Nothing was asked.");
        }
        catch (Exception exception) when (exception is not AssertionException)
        {
            // The node resets the stream, unless its handler returns first and so ends it normally.
            GrpcCluster.Token.ThrowIfCancellationRequested();
        }

        await node.UntilLoggedAsync(expected);
        Assert.That(node.Counters[Counter.NetRecvInvalidMessage], Is.EqualTo(1));
        Assert.That(node.Accepted.Single().Frames, Is.Empty);
        await TestPeer.UntilAsync(() => node.Accepted.Single().Disconnects == 1, "its end");
    }

    [Test]
    public async Task Datagram_ThatIsNotValid_IsCountedAndLogged()
    {
        using var slots = new LoopbackSlots(1);
        await using var node = await TestPeer.StartAsync(slots.All[0]);
        using var channel = Open(slots.All[0]);
        byte[] datagram = new byte[QuorumMessage.WireBytes];
        new QuorumMessage(QuorumMessageKind.Vote, 3, 7).Write(datagram, TestPeer.Fsid + 1);
        var calls = new Peers.PeersClient(channel);
        foreach (int length in new[] { 0, 31, 32 })
            _ = await calls.DeliverAsync(new QuorumDatagram { Datagram = ByteString.CopyFrom(datagram, 0, length) });
        Assert.That(node.Messages, Is.Empty);
        Assert.That(node.Counters[Counter.QuorumRecvInvalid], Is.EqualTo(3));
        Assert.That(
            node.Log.Lines.Count(line => line.Contains("quorum message", StringComparison.Ordinal)), Is.EqualTo(1));
    }

    [Test]
    public async Task Listen_AtATakenAddress_SaysWhatToDo()
    {
        using var slots = new LoopbackSlots(1);
        await using var first = await TestPeer.StartAsync(slots.All[0]);
        var second = await Assert.ThrowsAsync<VolumeException>(async () => _ = await TestPeer.StartAsync(slots.All[0]));
        Assert.That(second!.Message, Does.Contain("the address is in use"));
        Assert.That(second.Message, Does.Contain("another volume").And.Contain("change-quorum-config"));
        await first.DisposeAsync();
        await using var third = await TestPeer.StartAsync(slots.All[0]);
    }

    [Test]
    public void PlainText_BeyondThisMachine_IsRefused()
    {
        var remote = new QuorumSlot(0, 0x0a000001, 5000);
        var refusal = Assert.Throws<VolumeException>(
            () => _ = new GrpcNodeNetwork(remote, TestPeer.Fsid, credentials: null, NullLogger.Instance));
        Assert.That(refusal!.Message, Does.Contain("10.0.0.1").And.Contain("scoutfs cert"));
        Assert.That(new NodeDialer(own: null, credentials: null).MayReach(remote), Is.False);
    }

    private static GrpcChannel Open(QuorumSlot slot) =>
        GrpcChannel.ForAddress($"http://{slot.AddressText}:{slot.Port}");
}
