using System;
using System.Collections.Frozen;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.AdminApi;

/// <summary>Invokes admin calls by name, using the protobuf JSON mapping. Thread-safe.</summary>
/// <remarks>That mapping encodes 64-bit integers as strings and bytes as base64. Calls fail like those of
/// <see cref="NodeAdminClient"/>.</remarks>
public sealed class JsonAdminClient
{
    private static readonly FrozenDictionary<string, MethodDescriptor> Methods =
        new[] { AdminReflection.Descriptor, ArchiveReflection.Descriptor }
        .SelectMany(file => file.Services)
        .SelectMany(service => service.Methods)
        .ToFrozenDictionary(method => method.Name, StringComparer.Ordinal);

    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));

    private readonly AdminChannel _channel;

    /// <summary>Called by <see cref="NodeAdminClient"/>.</summary>
    internal JsonAdminClient(AdminChannel channel) => _channel = channel;

    /// <summary>Formats a message in the same way as a response.</summary>
    public static string ToJson(IMessage message) => Formatter.Format(message);

    /// <summary>Makes a call.</summary>
    /// <param name="name">The method name in the proto file, such as "GetStatus".</param>
    /// <param name="request">The request, a JSON object.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The response, or all responses of a stream, each a JSON object.</returns>
    /// <exception cref="NodeAdminException">The call failed or does not exist.</exception>
    public async IAsyncEnumerable<string> CallAsync(
        string name, string request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (!Methods.TryGetValue(name, out var method) || method.IsClientStreaming)
            throw new NodeAdminException(StatusCode.Unimplemented, $"A node has no call {name} that takes JSON.");
        var message = Parse(method, request);
        var call = new Method<IMessage, IMessage>(
            method.IsServerStreaming ? MethodType.ServerStreaming : MethodType.Unary,
            method.Service.FullName,
            method.Name,
            MarshallerOf(method.InputType),
            MarshallerOf(method.OutputType));
        if (!method.IsServerStreaming)
        {
            // An election, a fence device and a file server take their time.
            bool isFromMemory = method.Service.Name == nameof(NodeAdmin)
                && method.Name is not (nameof(NodeAdmin.NodeAdminClient.MoveLeader)
                    or nameof(NodeAdmin.NodeAdminClient.ChangeCluster)
                    or nameof(NodeAdmin.NodeAdminClient.CheckFencing)
                    or nameof(NodeAdmin.NodeAdminClient.CheckDirectory));
            yield return Formatter.Format(await _channel.CallAsync(
                options => _channel.Calls.AsyncUnaryCall(call, null, options, message),
                isFromMemory ? AdminChannel.WaitTimeout : null,
                cancellationToken));
            yield break;
        }

        var answers = _channel.ListAsync(
            options => _channel.Calls.AsyncServerStreamingCall(call, null, options, message), cancellationToken);
        await foreach (var answer in answers)
            yield return Formatter.Format(answer);
    }

    private static IMessage Parse(MethodDescriptor method, string request)
    {
        try
        {
            return JsonParser.Default.Parse(request, method.InputType);
        }
        catch (Exception exception) when (exception is InvalidProtocolBufferException or FormatException)
        {
            throw new NodeAdminException(
                StatusCode.InvalidArgument, $"That is no request of {method.Name}: {exception.Message}", exception);
        }
    }

    private static Marshaller<IMessage> MarshallerOf(MessageDescriptor type) => Marshallers.Create(
        message => message.ToByteArray(), bytes => type.Parser.ParseFrom(bytes));
}
