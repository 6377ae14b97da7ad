using System;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>What the network between nodes logs; numbers 5000 to 5999 are its own and stay.</summary>
internal static partial class NetworkMessages
{
    [LoggerMessage(5000, LogLevel.Information, "Other nodes reach this one at {Address}, {Protection}")]
    public static partial void ListeningForNodes(this ILogger log, string address, string protection);

    [LoggerMessage(5001, LogLevel.Information, "Connected with the leader at {Address}")]
    public static partial void LeaderConnected(this ILogger log, string address);

    [LoggerMessage(5002, LogLevel.Information, "A mount has connected from {Address}")]
    public static partial void MountConnected(this ILogger log, string address);

    [LoggerMessage(5003, LogLevel.Information, "The connection with {Address} has ended. {Reason}")]
    public static partial void ConnectionEnded(this ILogger log, string address, string reason);

    [LoggerMessage(
        5004,
        LogLevel.Information,
        "A mount with the Linux module has connected from {Address}, in plain text")]
    public static partial void LinuxMountConnected(this ILogger log, string address);

    [LoggerMessage(
        5005,
        LogLevel.Information,
        "Connected with the leader at {Address}, which runs the Linux module, in plain text")]
    public static partial void LinuxLeaderConnected(this ILogger log, string address);

    [LoggerMessage(5100, LogLevel.Warning, "No connection with the leader at {Address}; trying again. {Reason}")]
    public static partial void LeaderUnreachable(this ILogger log, string address, string reason);

    [LoggerMessage(5101, LogLevel.Warning, "Refused what came from {Address}. {Reason}")]
    public static partial void Refused(this ILogger log, string address, string reason);

    [LoggerMessage(5102, LogLevel.Warning, "{Warning}")]
    public static partial void CertificateEnds(this ILogger log, string warning);

    [LoggerMessage(
        5103,
        LogLevel.Warning,
        "This node cannot send over IPv4, and nodes with the Linux kernel module would not hear that it leads: leave "
        + "leading to others, or give it an IPv4 address and mount again. {Reason}")]
    public static partial void HeartbeatsImpossible(this ILogger log, string reason);

    [LoggerMessage(
        5104,
        LogLevel.Warning,
        "Another program has UDP port {Address}: members with the Linux module cannot be heard")]
    public static partial void DatagramsTaken(this ILogger log, string address);

    [LoggerMessage(5900, LogLevel.Error, "A connection with {Address} met a fault of this program")]
    public static partial void ConnectionFault(this ILogger log, Exception exception, string address);
}
