using System;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>Log messages of the cluster network. It owns the event IDs 5000 to 5999, which must stay stable.</summary>
internal static partial class NetworkMessages
{
    [LoggerMessage(5000, LogLevel.Information, "Listening for other nodes at {Address}, {Protection}")]
    public static partial void ListeningForNodes(this ILogger log, string address, string protection);

    [LoggerMessage(5001, LogLevel.Information, "Connected to the leader at {Address}")]
    public static partial void LeaderConnected(this ILogger log, string address);

    [LoggerMessage(5002, LogLevel.Information, "A mount has connected from {Address}")]
    public static partial void MountConnected(this ILogger log, string address);

    [LoggerMessage(5003, LogLevel.Information, "The connection with {Address} has closed. {Reason}")]
    public static partial void ConnectionEnded(this ILogger log, string address, string reason);

    [LoggerMessage(
        5004,
        LogLevel.Information,
        "A kernel-module mount has connected from {Address}, without TLS")]
    public static partial void LinuxMountConnected(this ILogger log, string address);

    [LoggerMessage(
        5005,
        LogLevel.Information,
        "Connected to the kernel-module leader at {Address}, without TLS")]
    public static partial void LinuxLeaderConnected(this ILogger log, string address);

    [LoggerMessage(
        5010,
        LogLevel.Information,
        "The mount at {Address} runs the kernel module or lacks the disk identity check, so it is not proven that it "
        + "has the same disks as this node")]
    public static partial void MountDisksUnproven(this ILogger log, string address);

    [LoggerMessage(5100, LogLevel.Warning, "Cannot connect to the leader at {Address}; retrying. {Reason}")]
    public static partial void LeaderUnreachable(this ILogger log, string address, string reason);

    [LoggerMessage(5101, LogLevel.Warning, "Refused traffic from {Address}. {Reason}")]
    public static partial void Refused(this ILogger log, string address, string reason);

    [LoggerMessage(5102, LogLevel.Warning, "{Warning}")]
    public static partial void CertificateEnds(this ILogger log, string warning);

    [LoggerMessage(
        5103,
        LogLevel.Warning,
        "This node cannot send over IPv4, so kernel-module nodes would not receive its heartbeats. Let another node "
        + "be the leader, or give this host an IPv4 address and mount again. {Reason}")]
    public static partial void HeartbeatsImpossible(this ILogger log, string reason);

    [LoggerMessage(
        5104,
        LogLevel.Warning,
        "UDP port {Address} is in use or unavailable, so election messages and heartbeats from kernel-module nodes "
        + "cannot be received")]
    public static partial void DatagramsTaken(this ILogger log, string address);

    [LoggerMessage(
        5105,
        LogLevel.Warning,
        "This host has lost the address of its quorum slot, {Address}. This node is the leader and serves its own "
        + "mount, but other nodes cannot reach it. Check the network link")]
    public static partial void OwnAddressLost(this ILogger log, string address);

    [LoggerMessage(5900, LogLevel.Error, "Internal error on the connection with {Address}")]
    public static partial void ConnectionFault(this ILogger log, Exception exception, string address);
}
