using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Quorum slots at addresses of this machine that nobody else uses.</summary>
/// <remarks>The UDP port of each stays taken, as by a member that runs the Linux module, until it is
/// <see cref="Free"/>.</remarks>
internal sealed class LoopbackSlots : IDisposable
{
    private readonly List<Socket> _members = [];

    public LoopbackSlots(int count)
    {
        // 127.0.0.0/8 is all this machine's; whoever else tests here has other addresses.
        uint network = 0x7f000000 | ((uint)Random.Shared.Next(1 << 8, 1 << 16) << 8);
        All = [.. Enumerable.Range(0, count).Select(nr => Take(nr, network + 1 + (uint)nr))];
    }

    public IReadOnlyList<QuorumSlot> All { get; }

    /// <summary>An address for any other server. Unlike a free port of 127.0.0.1, it stays free until it is used.
    /// </summary>
    public static IPEndPoint FindEndPoint()
    {
        using var slots = new LoopbackSlots(1);
        return PeerAddresses.EndPointOf(slots.All[0]);
    }

    /// <summary>The socket of a member that runs the Linux module.</summary>
    public Socket SocketOf(int nr) => _members[nr];

    /// <summary>Leaves the UDP port of a slot to a node.</summary>
    public void Free(int nr) => _members[nr].Dispose();

    /// <summary>What has come to the UDP port of a slot.</summary>
    public List<byte[]> ReceiveAll(int nr)
    {
        var received = new List<byte[]>();
        byte[] buffer = new byte[100];
        while (_members[nr].Available > 0)
            received.Add(buffer[.._members[nr].Receive(buffer)]);
        return received;
    }

    public void Dispose()
    {
        foreach (var member in _members)
            member.Dispose();
    }

    private QuorumSlot Take(int nr, uint address)
    {
        // Ports that the system gives to nobody by itself.
        ushort port = (ushort)Random.Shared.Next(20_000, 30_000);
        while (!IsFree(port))
            port++;
        var slot = new QuorumSlot(nr, address, port);
        var member = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        _members.Add(member);
        member.Bind(new IPEndPoint(IPAddress.Parse(slot.AddressText), port));
        return slot;
    }

    // Nobody listens there, not even at all addresses at once.
    private static bool IsFree(ushort port) => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
        .All(listener => listener.Port != port);
}
