using System.Buffers;

namespace ScoutFs.Cluster.Runtime.KernelPeers;

/// <summary>Identifies a connection's protocol from its first bytes.</summary>
/// <remarks>
/// The kernel module starts with a frame, whose first eight bytes are a little-endian seq. Its sixth byte is 0 for the
/// first 2^40 messages. TLS has 1 there (the ClientHello type), and HTTP/2 has a space ("PRI * HTTP/2.0").
/// </remarks>
internal static class ProtocolSniffer
{
    /// <summary>Number of bytes required.</summary>
    public const int Count = 6;

    /// <summary>Whether the bytes come from a kernel-module node.</summary>
    /// <param name="bytes">At least <see cref="Count"/>.</param>
    public static bool AreLinux(in ReadOnlySequence<byte> bytes) => bytes.Slice(Count - 1, 1).FirstSpan[0] == 0;
}
