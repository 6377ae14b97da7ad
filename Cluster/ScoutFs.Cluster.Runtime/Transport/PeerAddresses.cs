using System.Buffers.Binary;
using System.Net;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>Converts between on-disk addresses and .NET addresses.</summary>
public static class PeerAddresses
{
    /// <summary>Where a slot listens.</summary>
    public static IPEndPoint EndPointOf(in QuorumSlot slot) => new(AddressOf(slot), slot.Port);

    /// <summary>The address of a slot.</summary>
    public static IPAddress AddressOf(in QuorumSlot slot)
    {
        byte[] bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, slot.Address);
        return new IPAddress(bytes);
    }

    /// <summary>True for 127.0.0.0/8, which no other host can reach.</summary>
    public static bool IsLoopback(in QuorumSlot slot) => slot.Address >> 24 == 127;

    /// <summary>Converts a peer's address to its on-disk form.</summary>
    public static InetAddress ToVolume(IPAddress? address, int port)
    {
        if (address?.MapToIPv4().GetAddressBytes() is not { } bytes)
            return default;
        return new InetAddress
        {
            Family = InetAddress.FamilyIPv4,
            Port = (ushort)port,
            Addr = BinaryPrimitives.ReadUInt32BigEndian(bytes),
        };
    }
}
