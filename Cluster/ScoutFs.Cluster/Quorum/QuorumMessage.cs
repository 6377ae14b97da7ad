using System;
using System.Buffers.Binary;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Kinds of quorum messages. These are wire values; never renumber them.</summary>
public enum QuorumMessageKind : byte
{
    /// <summary>A candidate asks for a vote.</summary>
    RequestVote = 0,

    /// <summary>The vote.</summary>
    Vote = 1,

    /// <summary>The leader is running.</summary>
    Heartbeat = 2,

    /// <summary>A leader has stopped.</summary>
    Resignation = 3,
}

/// <summary>A message between quorum members.</summary>
/// <param name="Kind">The kind of message.</param>
/// <param name="From">Sender's slot, 0..14.</param>
/// <param name="Term">Sender's term.</param>
public readonly record struct QuorumMessage(QuorumMessageKind Kind, int From, ulong Term)
{
    /// <summary>Size on the wire in bytes.</summary>
    public const int WireBytes = 32;

    private const int TokenAt = 8;
    private const int TermAt = 16;
    private const int KindAt = 24;
    private const int FromAt = 25;
    private const int CrcAt = 28;

    /// <summary>Writes the 32 bytes of a datagram.</summary>
    /// <param name="into">Receives them.</param>
    /// <param name="fsid">Volume.</param>
    /// <param name="token">Identifies the sender to the receiver, in a field that Linux ignores; 0: none.</param>
    public void Write(Span<byte> into, ulong fsid, ulong token = 0)
    {
        into = into[..WireBytes];
        into.Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(into, fsid);
        BinaryPrimitives.WriteUInt64LittleEndian(into[TokenAt..], token);
        BinaryPrimitives.WriteUInt64LittleEndian(into[TermAt..], Term);
        into[KindAt] = (byte)Kind;
        into[FromAt] = (byte)From;
        BinaryPrimitives.WriteUInt32LittleEndian(into[CrcAt..], Crc32C.Compute(into[..CrcAt]));
    }

    /// <summary>The token of a valid datagram.</summary>
    public static ulong TokenOf(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt64LittleEndian(bytes[TokenAt..]);

    /// <summary>Reads a datagram.</summary>
    /// <param name="bytes">The received bytes.</param>
    /// <param name="fsid">Volume.</param>
    /// <param name="slots">Bit n: slot n is configured.</param>
    /// <param name="message">The message.</param>
    /// <returns>False if it is corrupt, for another volume or from an unknown slot; count and ignore it.</returns>
    public static bool TryRead(ReadOnlySpan<byte> bytes, ulong fsid, ushort slots, out QuorumMessage message)
    {
        message = default;
        if (bytes.Length != WireBytes)
            return false;
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[CrcAt..]) != Crc32C.Compute(bytes[..CrcAt]))
            return false;
        if (BinaryPrimitives.ReadUInt64LittleEndian(bytes) != fsid)
            return false;
        if (bytes[KindAt] > (byte)QuorumMessageKind.Resignation || bytes[FromAt] >= 15)
            return false;
        if ((slots & (1 << bytes[FromAt])) == 0)
            return false;
        message = new QuorumMessage(
            (QuorumMessageKind)bytes[KindAt], bytes[FromAt], BinaryPrimitives.ReadUInt64LittleEndian(bytes[TermAt..]));
        return true;
    }
}
