using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>IPv4 addresses of this host.</summary>
public static class HostAddresses
{
    /// <summary>All addresses.</summary>
    public static IReadOnlySet<string> All() => Find(static _ => true);

    /// <summary>All addresses except loopback.</summary>
    public static IReadOnlySet<string> Others() => Find(static address => !IPAddress.IsLoopback(address));

    /// <summary>The address under which leaders record a kernel-module mount on this host. The module lets routing
    /// choose its source address. Sends no packets.</summary>
    /// <exception cref="VolumeException">There is no route, or the address depends on which slot is the
    /// leader.</exception>
    public static uint KnownTo(IReadOnlyList<QuorumSlot> slots)
    {
        var own = All();
        uint[] known = [.. slots.Where(slot => own.Contains(slot.AddressText)).Select(static slot => slot.Address)
            .Union(slots.Select(SourceFor))];
        return known.Length == 1 ? known[0] : throw new VolumeException(
            FsError.Invalid,
            $"Leaders would know this host as {string.Join(" or ", known.Select(QuorumSlot.TextOf))} and might fail to "
            + "fence it. Give its routes to all quorum slots one source address, that of its slot if it has one.");
    }

    /// <summary>Returns why a node on this host could not exchange votes with a slot; null if no reason is known.
    /// Sends no packets.</summary>
    /// <param name="slot">The slot.</param>
    /// <param name="own">The node's own slot; null: none.</param>
    public static string? FindFault(QuorumSlot slot, QuorumSlot? own)
    {
        foreach (var card in ListUnicast())
        {
            uint address = PeerAddresses.ToVolume(card.Address, 0).Addr;
            uint hosts = (uint)(uint.MaxValue / (1UL << card.PrefixLength));
            if (hosts > 1 && (slot.Address == (address | hosts) || slot.Address == (address & ~hosts)))
            {
                return $"{slot.AddressText} is the broadcast or network address of its subnet "
                    + $"{QuorumSlot.TextOf(address & ~hosts)}/{card.PrefixLength}. Give the address of a host.";
            }
        }

        if (PeerAddresses.IsLoopback(slot) || All().Contains(slot.AddressText))
            return null;
        if (own is { } local && PeerAddresses.IsLoopback(local))
        {
            return $"It listens at {local.AddressText}, which {slot.AddressText} cannot reach. Move its slot to an "
                + "address in the network first.";
        }

        try
        {
            _ = SourceFor(slot);
            return null;
        }
        catch (VolumeException)
        {
            return $"Its host has no route to {slot.AddressText}. Check the address, and the routes.";
        }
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
                FsError.Io, $"This host has no route to quorum slot {slot} ({exception.Message}). Check its routes.");
        }
    }

    private static HashSet<string> Find(Func<IPAddress, bool> isWanted) =>
        ListUnicast().Select(card => card.Address).Where(isWanted).Select(address => address.ToString())
            .ToHashSet(StringComparer.Ordinal);

    private static IEnumerable<UnicastIPAddressInformation> ListUnicast() =>
        NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(card => card.GetIPProperties().UnicastAddresses)
            .Where(card => card.Address.AddressFamily == AddressFamily.InterNetwork);
}
