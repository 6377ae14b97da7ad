using System;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Network;

/// <summary>The gRPC service that other nodes call.</summary>
internal sealed class PeersService(GrpcNodeNetwork network, NetworkErrorLog errorLog) : Peers.PeersBase
{
    /// <summary>Status detail with which a node that is not the leader refuses a session. Peers of all releases compare
    /// this text, so it must not change.</summary>
    public const string NotLeading = "This node does not lead.";

    /// <inheritdoc/>
    public override async Task Session(
        IAsyncStreamReader<SessionMessage> requestStream,
        IServerStreamWriter<SessionMessage> responseStream,
        ServerCallContext context)
    {
        var http = context.GetHttpContext();
        string address = NodeListener.MarkAsPeer(http);
        var link = new GrpcFrameLink(address, errorLog, NetworkTiming.Connect);

        // Unregister before the response ends, because Kestrel then reuses the context.
        using var abort = link.Stopping.UnsafeRegister(static http => ((HttpContext)http!).Abort(), http);
        if (!await TryReadHelloAsync(requestStream, link))
            throw new RpcException(new Status(StatusCode.InvalidArgument, "A session begins with a hello."));
        if (!network.AcceptsFence(address, requestStream.Current.Hello.Fence))
        {
            var refusal = new SessionMessage { Hello = new Hello { Version = 1, Fence = network.Fence } };
            await responseStream.WriteAsync(refusal, context.CancellationToken);
            return;
        }

        link.Features = network.Features & (LinkFeatures)requestStream.Current.Hello.Features;
        var peer = PeerAddresses.ToVolume(http.Connection.RemoteIpAddress, http.Connection.RemotePort);
        if (network.Accept(peer, link) is not { } endpoint)
            throw new RpcException(new Status(StatusCode.Unavailable, NotLeading));
        errorLog.Log.MountConnected(address);
        if (requestStream.Current.Hello.Rid == 0)
            errorLog.Log.MountDisksUnproven(address);
        await network.CarryAsync(link, endpoint, requestStream, responseStream, network.Hello);
    }

    /// <inheritdoc/>
    public override Task<QuorumReceipt> Deliver(QuorumDatagram request, ServerCallContext context)
    {
        string address = NodeListener.MarkAsPeer(context.GetHttpContext());
        if (!network.TryReceive(request.Datagram.Span))
        {
            errorLog.Refuse(address, GrpcNodeNetwork.DamagedMessage, Counter.QuorumRecvInvalid);
        }

        return Task.FromResult(new QuorumReceipt());
    }

    /// <inheritdoc/>
    public override Task<FenceReport> ReportFences(FenceReport request, ServerCallContext context)
    {
        string address = NodeListener.MarkAsPeer(context.GetHttpContext());
        if (network.IsClosed || network.FenceReportHandler is not { } answer)
            throw new RpcException(new Status(StatusCode.Unimplemented, "This node sends no fence reports."));
        if (!network.AcceptsFence(address, request.Fence))
            return Task.FromResult(new FenceReport { Fence = network.Fence });
        network.Probes.Learn(request.Rid, context.GetHttpContext().Connection.RemoteIpAddress, request.ProbePort);
        return Task.FromResult(answer(request));
    }

    /// <inheritdoc/>
    public override Task<StorageState> ReportStorage(StorageState request, ServerCallContext context) =>
        Task.FromResult(network.Respond(request, NodeListener.MarkAsPeer(context.GetHttpContext()))
            ?? throw new RpcException(new Status(StatusCode.FailedPrecondition, "This node is not running.")));

    /// <inheritdoc/>
    public override Task<DiskComparisonResult> CompareDisks(DiskComparison request, ServerCallContext context)
    {
        _ = NodeListener.MarkAsPeer(context.GetHttpContext());
        if (!network.ComparesDisks)
            return base.CompareDisks(request, context);
        return network.Receiver is { } receiver
            ? DiskComparisons.RespondAsync(receiver, request)
            : throw new RpcException(new Status(StatusCode.Unavailable, "This node is starting or stopping."));
    }

    /// <inheritdoc/>
    public override Task<FenceCheckReply> CheckFences(FenceCheckRequest request, ServerCallContext context)
    {
        _ = NodeListener.MarkAsPeer(context.GetHttpContext());
        return network is { IsClosed: false, FenceCheckHandler: { } check }
            ? check(request, context.CancellationToken)
            : throw new RpcException(new Status(StatusCode.Unimplemented, "This node makes no fence checks."));
    }

    /// <inheritdoc/>
    public override async Task<AdminPayload> Administer(AdminPayload request, ServerCallContext context)
    {
        _ = NodeListener.MarkAsPeer(context.GetHttpContext());
        var receiver = network.Receiver
            ?? throw new RpcException(new Status(StatusCode.Unavailable, "This node is starting or stopping."));
        var response = await receiver.AdministerAsync(AdminMessage.Read(request.Payload.Span));
        return new AdminPayload { Payload = ByteString.CopyFrom(response.ToPayload()) };
    }

    private async Task<bool> TryReadHelloAsync(IAsyncStreamReader<SessionMessage> reader, GrpcFrameLink link)
    {
        try
        {
            if (await reader.MoveNext(CancellationToken.None) && reader.Current.Hello is not null)
                return true;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The peer disconnected, timed out or is not a node.
        }

        errorLog.Refuse(link.Peer, "It opened a session but sent no hello.", Counter.NetRecvInvalidMessage);
        return false;
    }
}
