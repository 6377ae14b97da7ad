using System;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>Timeouts and size limits of the network between nodes (docs/internals/protocol.md).</summary>
internal static class NetworkTiming
{
    /// <summary>Idle time after which a keepalive ping is sent.</summary>
    public static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(1);

    /// <summary>Timeout of a keepalive ping, after which the connection is closed.</summary>
    public static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Timeout for connecting, the TLS handshake and the greeting.</summary>
    public static readonly TimeSpan Connect = TimeSpan.FromSeconds(5);

    /// <summary>Age at which an undelivered quorum message is dropped.</summary>
    /// <remarks>Longer than the heartbeat interval. Otherwise a busy host would lose all heartbeats, and the first vote
    /// request would expire while its connection is being established.</remarks>
    public static readonly TimeSpan MessageTtl = TimeSpan.FromSeconds(1);

    /// <summary>Timeout for an unresponsive kernel-module node; the same as the module's own.</summary>
    public static readonly TimeSpan LinuxTimeout = TimeSpan.FromSeconds(24);

    /// <summary>Maximum size of a received message in bytes; nodes send much less.</summary>
    public const int MaxMessageBytes = 1024 * 1024;

    /// <summary>Timeout of an exchange of storage reports.</summary>
    public static readonly TimeSpan StorageReport = TimeSpan.FromSeconds(2);
}
