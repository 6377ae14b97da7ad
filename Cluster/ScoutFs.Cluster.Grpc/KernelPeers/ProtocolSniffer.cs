using System.Buffers;

namespace ScoutFs.Cluster.Grpc.KernelPeers;

/// <summary>Tells by the first bytes of a connection which language it is in.</summary>
/// <remarks>
/// The Linux module begins with a frame, whose first eight bytes are a number that counts messages (cluster §3.2). Its
/// sixth byte is 0 until there have been 2^40. TLS has a 1 there, the kind of its first message, and HTTP/2 a space:
/// "PRI * HTTP/2.0".
/// </remarks>
internal static class ProtocolSniffer
{
    /// <summary>So many must be there.</summary>
    public const int Count = 6;

    /// <summary>Whether they are of a node that runs the Linux module.</summary>
    /// <param name="bytes">At least <see cref="Count"/>.</param>
    public static bool AreLinux(in ReadOnlySequence<byte> bytes) => bytes.Slice(Count - 1, 1).FirstSpan[0] == 0;
}
