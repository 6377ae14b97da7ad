using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>IPv4 addresses of this machine.</summary>
public static class MachineAddresses
{
    /// <summary>All.</summary>
    public static IReadOnlySet<string> All() => Find(static _ => true);

    /// <summary>Those by which others reach it.</summary>
    public static IReadOnlySet<string> Others() => Find(static address => !IPAddress.IsLoopback(address));

    /// <summary>The one by which leaders know a mount of the Linux module, which lets the system choose where its
    /// connections come from (DEV-27). Nothing is sent.</summary>
    /// <exception cref="VolumeException">There is none, or it depends on who leads.</exception>
    public static uint KnownTo(IReadOnlyList<QuorumSlot> slots)
    {
        var own = All();
        uint[] known = [.. slots.Where(slot => own.Contains(slot.AddressText)).Select(static slot => slot.Address)
            .Union(slots.Select(SourceFor))];
        return known.Length == 1 ? known[0] : throw new VolumeException(
            FsError.Invalid,
            $"Leaders would know this machine as {string.Join(" or ", known.Select(QuorumSlot.TextOf))}, and might not "
            + "cut it off. Give its routes to all quorum slots one source address, that of its slot if it has one.");
    }

    private static uint SourceFor(QuorumSlot slot)
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(PeerAddresses.EndPointOf(slot));
            return PeerAddresses.ToVolume(((IPEndPoint)socket.LocalEndPoint!).Address, 0).Addr;
        }
        catch (SocketException exception)
        {
            throw new VolumeException(
                FsError.Io, $"This machine has no way to quorum slot {slot} ({exception.Message}). See to its routes.");
        }
    }

    private static HashSet<string> Find(Func<IPAddress, bool> isWanted) =>
        NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(card => card.GetIPProperties().UnicastAddresses)
            .Select(address => address.Address)
            .Where(address => address.AddressFamily == AddressFamily.InterNetwork && isWanted(address))
            .Select(address => address.ToString())
            .ToHashSet(StringComparer.Ordinal);
}
