using System.Net;
using System.Net.Sockets;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.KernelPeers;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Heartbeats for members with the Linux module, where they can be sent and where not.</summary>
internal sealed class QuorumUdpTransportTests
{
    private const uint Loopback = 0x7f000001;

    // A machine without IPv4 could not mount at all.
    [Test]
    public void Send_WithoutIPv4_IsLoggedOnceAndLeftOut()
    {
        var log = new ListLog();
        int tries = 0;
        using var heartbeats = new QuorumUdpTransport(log, () =>
        {
            tries++;
            throw new SocketException((int)SocketError.AddressFamilyNotSupported);
        });
        Assert.That(tries, Is.Zero, "nothing is opened before it is needed");

        heartbeats.Send(new QuorumSlot(0, Loopback, 9), default, fsid: 1);
        heartbeats.Send(new QuorumSlot(0, Loopback, 9), default, fsid: 1);

        Assert.That(tries, Is.EqualTo(1));
        Assert.That(log.Lines, Has.One.Contains("IPv4"));
    }

    [Test]
    public void Send_OnThisMachine_Arrives()
    {
        using var receiver = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        receiver.Client.ReceiveTimeout = 10_000;
        ushort port = (ushort)((IPEndPoint)receiver.Client.LocalEndPoint!).Port;
        using var heartbeats = new QuorumUdpTransport(new ListLog());

        heartbeats.Send(new QuorumSlot(0, Loopback, port), default, fsid: 1);

        IPEndPoint? from = null;
        Assert.That(receiver.Receive(ref from), Has.Length.EqualTo(QuorumMessage.WireBytes));
    }
}
