using System;
using System.Net.Http;
using System.Net.Sockets;
using System.Security.Authentication;
using Google.Protobuf;
using Grpc.Core;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>What the exceptions of gRPC mean between nodes.</summary>
internal static class GrpcErrorMap
{
    /// <summary>Why most connections end.</summary>
    public const string ClosedThere = "The other end has closed it.";

    // Codes of HTTP/2 (RFC 9113, 7) that a stream ends with when nothing is wrong.
    private const long NoError = 0;
    private const long InternalError = 2;
    private const long Cancel = 8;

    /// <summary>The other end sent what no node sends.</summary>
    public static bool IsMalformed(Exception exception) =>
        exception is InvalidProtocolBufferException or RpcException { StatusCode: StatusCode.ResourceExhausted };

    /// <summary>Why a call or stream has ended, as a sentence.</summary>
    public static string TextOf(Exception exception)
    {
        var cause = exception is RpcException { Status.DebugException: { } inner } ? inner : exception;
        return cause.GetBaseException() switch
        {
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "Nobody listens there.",
            SocketException { SocketErrorCode: SocketError.AddressNotAvailable } =>
                "This machine does not have the address of its own quorum slot.",
            SocketException socket => EndSentence(socket.Message),
            HttpProtocolException { ErrorCode: NoError or InternalError or Cancel } => ClosedThere,
            AuthenticationException refusal => EndSentence(refusal.Message),
            OperationCanceledException or TimeoutException => "It did not answer in time.",
            RpcException call => EndSentence(call.Status.Detail),
            var other => EndSentence(other.Message),
        };
    }

    private static string EndSentence(string text) => text.EndsWith('.') ? text : text + ".";
}
