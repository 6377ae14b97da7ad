using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Net.Client;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Testing;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Nodes that run the Linux module at the port of a slot, and those that only look like them.</summary>
[CancelAfter(60_000)]
internal sealed class KernelPeerAcceptorTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private LoopbackSlots _slots = null!;
    private TestPeer _leader = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _slots = new LoopbackSlots(2);
        _slots.Free(0);
        _leader = await TestPeer.StartAsync(_slots.All[0]);
        _leader.IsLeading = true;
    }

    [TearDown]
    public async Task EndAsync()
    {
        await _leader.DisposeAsync();
        _slots.Dispose();
    }

    [Test]
    public async Task Frames_InPiecesOfAnySize_ArriveWhole([Values(1, 7, 33, 100_000)] int pieceBytes)
    {
        // What a Linux mount has sent, but for its volume.
        byte[][] frames = [.. GoldenTraffic.Read("a")
            .Where(static message => message.From == "10.77.0.2:59346")
            .Select(static message => message.Bytes)];
        Disk.Ref<WireGreeting>(frames[0].AsSpan(ReliableSession.HeaderBytes)).Fsid = TestPeer.Fsid;
        byte[] stream = [.. frames.SelectMany(static frame => frame)];
        using var mount = await ConnectAsync();
        for (int at = 0; at < stream.Length; at += pieceBytes)
            _ = await mount.SendAsync(stream.AsMemory(at, Math.Min(pieceBytes, stream.Length - at)));
        await TestPeer.UntilAsync(() => _leader.Accepted.FirstOrDefault()?.Frames.Count == frames.Length, "all frames");
        var end = _leader.Accepted.Single();
        Assert.That(end.Frames, Is.EqualTo(frames));
        Assert.That(end.Peer.Addr.Value, Is.EqualTo(0x7f000001));
        Assert.That(end.Disconnects, Is.Zero);
        end.Link!.Close();
        Assert.That(await ReadToEndAsync(mount), Is.Empty);
        await TestPeer.UntilAsync(() => end.Disconnects == 1, "its end");
    }

    // Vector "refused" of cluster appendix B.
    [Test]
    public async Task Greeting_OfANodeThatMayNot_IsRefusedAsLinuxRefuses([Values] bool isOtherVolume)
    {
        _leader.LinuxObstacle = isOtherVolume ? "" : "It may not.";
        using var mount = await ConnectAsync();
        _ = await mount.SendAsync(Greeting(isOtherVolume ? TestPeer.Fsid + 1 : TestPeer.Fsid));
        Assert.That(
            Convert.ToHexString(await ReadToEndAsync(mount)),
            Is.EqualTo("0100000000000000000000000000000001000000000000000000000105000000"));
        await _leader.UntilLoggedAsync(isOtherVolume ? "greeting for another volume" : "It may not.");
        Assert.That(_leader.Accepted.Sum(static end => end.Frames.Count), Is.Zero);
    }

    [TestCase(0, "", "connected but made no call")]
    [TestCase(3, "", "connected but made no call")]
    [TestCase(6, "", "no complete frame")]
    [TestCase(71, "", "no complete frame")]
    [TestCase(72, "19", "did not start with a greeting")]
    [TestCase(72, "20", "no complete frame")]
    public async Task Connection_ThatIsNone_ChangesNothing(int lengthBytes, string command, string expected)
    {
        byte[] greeting = Greeting(TestPeer.Fsid);
        if (command.Length > 0)
            greeting[26] = byte.Parse(command, System.Globalization.CultureInfo.InvariantCulture);
        using var scan = await ConnectAsync();
        _ = await scan.SendAsync(greeting.AsMemory(0, lengthBytes));
        scan.Shutdown(SocketShutdown.Send);
        Assert.That(await ReadToEndAsync(scan), Is.Empty);
        await _leader.UntilLoggedAsync(expected);
        Assert.That(_leader.Accepted, Is.Empty);
        Assert.That(
            _leader.Counters[Counter.NetRecvError] + _leader.Counters[Counter.NetRecvInvalidMessage], Is.EqualTo(1));
    }

    [Test]
    public async Task Frame_ThatBreaksTheRules_EndsTheConnection()
    {
        using var mount = await ConnectAsync();
        _ = await mount.SendAsync(Greeting(TestPeer.Fsid));
        await TestPeer.UntilAsync(() => _leader.Accepted.FirstOrDefault()?.Frames.Count == 1, "a greeting");

        // A header alone is enough to see that 65535 bytes will not be a payload.
        _ = await mount.SendAsync(Enumerable.Repeat((byte)0xff, ReliableSession.HeaderBytes).ToArray());
        Assert.That(await ReadToEndAsync(mount), Is.Empty);
        await _leader.UntilLoggedAsync("invalid frame");
        await TestPeer.UntilAsync(() => _leader.Accepted.Single().Disconnects == 1, "its end");
        Assert.That(_leader.Accepted.Single().Frames, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Preface_CutInTwo_IsOfANodeAllTheSame([Values(1, 5, 10)] int firstBytes)
    {
        using var handler = new SocketsHttpHandler
        {
            ConnectCallback = async (_, token) =>
                new HesitantStream(new NetworkStream(await ConnectAsync(token), ownsSocket: true), firstBytes),
        };
        using var channel = GrpcChannel.ForAddress(
            $"http://{_slots.All[0].AddressText}:{_slots.All[0].Port}",
            new GrpcChannelOptions { HttpHandler = handler });
        using var call = new Peers.PeersClient(channel).Session();
        await call.RequestStream.WriteAsync(new SessionMessage { Hello = new Hello { Version = 1 } });
        Assert.That(await call.ResponseStream.MoveNext(None), Is.True);
    }

    [Test]
    public async Task Datagrams_BesideProtectedMessages_AreHeardApart()
    {
        var slot = _slots.All[0];
        byte[] datagram = new byte[QuorumMessage.WireBytes];
        var message = new QuorumMessage(QuorumMessageKind.RequestVote, 1, 7);
        message.Write(datagram, TestPeer.Fsid);
        var to = new IPEndPoint(IPAddress.Parse(slot.AddressText), slot.Port);
        var linux = _slots.SocketOf(1);
        foreach (byte[] damaged in new[] { datagram[1..], [.. datagram, 0], new byte[500], [] })
            _ = await linux.SendToAsync(damaged, to);
        _ = await linux.SendToAsync(datagram, to);
        await TestPeer.UntilAsync(() => !_leader.Unprotected.IsEmpty, "a message");
        Assert.That(_leader.Unprotected, Is.EqualTo(new[] { message }));
        Assert.That(_leader.Messages, Is.Empty);
        Assert.That(_leader.Counters[Counter.QuorumRecvInvalid], Is.EqualTo(4));

        // Linux takes a connection that says nothing for a lost node, so only UDP goes there.
        using var listener = new TcpListener(IPAddress.Parse(_slots.All[1].AddressText), _slots.All[1].Port);
        listener.Start();
        _leader.Network.SendToLinux(_slots.All[1], new QuorumMessage(QuorumMessageKind.Vote, 0, 7));
        await TestPeer.UntilAsync(() => linux.Available > 0, "a vote");
        Assert.That(_slots.ReceiveAll(1).Single()[24], Is.EqualTo((byte)QuorumMessageKind.Vote));
        Assert.That(listener.Pending(), Is.False);
    }

    private static byte[] Greeting(ulong fsid)
    {
        var session = ReliableSession.ForMount();
        session.Greet(fsid, 2, rid: 9, WireGreeting.FlagQuorum);
        byte[] frame = new byte[ReliableSession.MaxFrameBytes];
        return frame[..session.TakeFrame(frame)];
    }

    private static async Task<byte[]> ReadToEndAsync(Socket socket)
    {
        var all = new List<byte>();
        byte[] buffer = new byte[1000];
        while (await socket.ReceiveAsync(buffer) is var count and > 0)
            all.AddRange(buffer[..count]);
        return [.. all];
    }

    private async Task<Socket> ConnectAsync(CancellationToken cancellationToken = default)
    {
        var slot = _slots.All[0];
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Parse(slot.AddressText), slot.Port, cancellationToken);
        return socket;
    }

    /// <summary>Sends its first bytes, and the rest a little later.</summary>
    private sealed class HesitantStream(Stream inner, int firstBytes) : Stream
    {
        private bool _hasBegun;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => Flush(); }

        public override async ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (!_hasBegun)
            {
                _hasBegun = true;
                await inner.WriteAsync(buffer[..firstBytes], cancellationToken);
                await Task.Delay(100, cancellationToken);
                buffer = buffer[firstBytes..];
            }

            await inner.WriteAsync(buffer, cancellationToken);
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            inner.ReadAsync(buffer, cancellationToken);

        public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

        public override void Flush() => inner.Flush();

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            if (disposing)
                inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
