using System;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>How long nodes wait for each other's network, and how much they take at once (docs/internals/protocol.md).</summary>
internal static class NetworkTiming
{
    /// <summary>Silence after which the other end is asked whether it is still there.</summary>
    public static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(1);

    /// <summary>How long it may take to answer; the connection ends then.</summary>
    public static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(3);

    /// <summary>How long it may take until a connection is there, protected and greeted.</summary>
    public static readonly TimeSpan Connect = TimeSpan.FromSeconds(5);

    /// <summary>Age at which a message between voters is worth nothing any more (cluster §13).</summary>
    /// <remarks>Not as short as heartbeats are apart: a busy machine would lose all of them, and the first request for
    /// a vote would not outlive the making of its connection.</remarks>
    public static readonly TimeSpan MessageLife = TimeSpan.FromSeconds(1);

    /// <summary>Silence after which a node with the Linux module counts as gone, as it does itself (cluster §3.4).
    /// </summary>
    public static readonly TimeSpan LinuxSilence = TimeSpan.FromSeconds(24);

    /// <summary>Greatest message that is taken in bytes; nodes send much less.</summary>
    public const int MaxMessageBytes = 1024 * 1024;
}
