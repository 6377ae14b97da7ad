using System;
using System.Net.Http;
using System.Net.Sockets;
using System.Security.Authentication;
using Google.Protobuf;
using Grpc.Core;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>Interprets gRPC exceptions on connections between nodes.</summary>
internal static class GrpcErrorMap
{
    /// <summary>The message for a normal close by the peer.</summary>
    public const string ClosedThere = "The peer closed it.";

    // HTTP/2 error codes (RFC 9113, section 7) with which a stream ends normally.
    private const long NoError = 0;
    private const long InternalError = 2;
    private const long Cancel = 8;

    /// <summary>Whether the peer sent a malformed or oversized message.</summary>
    public static bool IsMalformed(Exception exception) =>
        exception is InvalidProtocolBufferException or RpcException { StatusCode: StatusCode.ResourceExhausted };

    /// <summary>Returns a message that says why a call or stream ended.</summary>
    public static string TextOf(Exception exception)
    {
        var cause = exception is RpcException { Status.DebugException: { } inner } ? inner : exception;
        return cause.GetBaseException() switch
        {
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "Connection refused.",
            SocketException { SocketErrorCode: SocketError.AddressNotAvailable } =>
                "This host does not have the address of its own quorum slot.",
            SocketException socket => EndSentence(socket.Message),
            HttpProtocolException { ErrorCode: NoError or InternalError or Cancel } => ClosedThere,
            AuthenticationException refusal => EndSentence(refusal.Message),
            OperationCanceledException or TimeoutException => "It timed out.",
            RpcException call => EndSentence(call.Status.Detail),
            var other => EndSentence(other.Message),
        };
    }

    private static string EndSentence(string text) => text.EndsWith('.') ? text : text + ".";
}
