using System;
using System.IO;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using ScoutFs.Cluster.Grpc.KernelPeers;
using ScoutFs.Cluster.Grpc.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>Takes the connections of other nodes at the address of a quorum slot.</summary>
internal sealed class NodeListener : IAsyncDisposable
{
    // Marks connections whose end needs no explanation any more.
    private static readonly object Explained = new();

    private readonly WebApplication _app;

    private NodeListener(WebApplication app) => _app = app;

    /// <summary>Listens.</summary>
    /// <param name="slot">Where.</param>
    /// <param name="credentials">Null: plain text, on this machine only.</param>
    /// <param name="service">Answers.</param>
    /// <param name="door">Takes nodes that run the Linux module.</param>
    /// <param name="journal">Told who was refused, and why.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="VolumeException">That is not possible.</exception>
    public static async Task<NodeListener> StartAsync(
        QuorumSlot slot,
        ClusterCredentials? credentials,
        PeersService service,
        KernelPeerAcceptor door,
        NetworkErrorLog journal,
        CancellationToken cancellationToken)
    {
        var listener = new NodeListener(Build(slot, credentials, service, door, journal));
        try
        {
            await listener._app.StartAsync(cancellationToken);
            return listener;
        }
        catch (Exception exception)
        {
            await listener.DisposeAsync();
            if (exception is IOException or SocketException)
                throw new VolumeException(ExplainBind(slot, exception), exception);
            throw;
        }
    }

    /// <summary>A call came over this connection, so that whoever made it is a node.</summary>
    /// <returns>Its address, for people.</returns>
    public static string Greet(HttpContext context)
    {
        if (context.Features.Get<IConnectionItemsFeature>() is { } connection)
            connection.Items[Explained] = true;
        return context.Connection.RemoteIpAddress?.ToString() ?? "an unknown address";
    }

    /// <summary>Whatever is wrong with a connection has been told already.</summary>
    public static void Explain(ConnectionContext connection) => connection.Items[Explained] = true;

    /// <summary>Ends all connections at once.</summary>
    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync(new CancellationToken(canceled: true));
        await _app.DisposeAsync();
    }

    private static WebApplication Build(
        QuorumSlot slot,
        ClusterCredentials? credentials,
        PeersService service,
        KernelPeerAcceptor door,
        NetworkErrorLog journal)
    {
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton(service);
        builder.Services.AddGrpc(options => options.MaxReceiveMessageSize = NetworkTiming.MaxMessageBytes);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options =>
        {
            options.AddServerHeader = false;
            options.Limits.RequestHeadersTimeout = NetworkTiming.Connect;
            options.Limits.Http2.KeepAlivePingDelay = NetworkTiming.PingDelay;
            options.Limits.Http2.KeepAlivePingTimeout = NetworkTiming.PingTimeout;
            options.Listen(PeerAddresses.EndPointOf(slot), listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                listen.Use(next => connection => WatchAsync(next, connection, credentials is not null, journal));
                listen.Use(next => connection => door.OpenAsync(next, connection));
                if (credentials is not null)
                    listen.UseHttps(OptionsFor(credentials, journal));
            });
        });
        var app = builder.Build();
        app.UseRouting();
        app.MapGrpcService<PeersService>();
        return app;
    }

    // Given only a certificate, Kestrel would build its chain with network lookups.
    private static TlsHandshakeCallbackOptions OptionsFor(ClusterCredentials credentials, NetworkErrorLog journal) =>
        new()
        {
            HandshakeTimeout = NetworkTiming.Connect,
            OnConnection = context => ValueTask.FromResult(credentials.CreateServerOptions((_, certificate, _, _) =>
            {
                // A peer with a valid certificate is a node, even if it times out before its first call.
                Explain(context.Connection);
                if (credentials.FaultOf(certificate, address: null) is not { } fault)
                    return true;
                journal.Refuse(AddressOf(context.Connection), fault);
                return false;
            })),
        };

    private static async Task WatchAsync(
        ConnectionDelegate next, ConnectionContext connection, bool isProtected, NetworkErrorLog journal)
    {
        await next(connection);
        if (connection.Items.ContainsKey(Explained))
            return;
        string expected = isProtected ? "begin with TLS" : "speak HTTP/2";
        journal.Refuse(
            AddressOf(connection),
            $"A peer connected and did not speak as nodes do, which {expected} and call this one. A node that timed "
            + "out while connecting, and the port check of \"scoutfs cluster\", also cause this.");
    }

    private static string AddressOf(ConnectionContext connection) =>
        (connection.RemoteEndPoint as IPEndPoint)?.Address.ToString() ?? "an unknown address";

    private static string ExplainBind(in QuorumSlot slot, Exception exception)
    {
        string where = $"{slot.AddressText}:{slot.Port}";
        return (exception.GetBaseException() as SocketException)?.SocketErrorCode switch
        {
            SocketError.AddressAlreadyInUse =>
                $"Quorum slot {slot.Nr} cannot listen at {where}: another program does, perhaps a node of this volume. "
                + "Stop it, or start this node for another slot.",
            SocketError.AddressNotAvailable =>
                $"Quorum slot {slot.Nr} cannot listen at {where}: this machine does not have that address. Start this "
                + "node for the slot that has an address of this machine, or correct the slots with "
                + "\"scoutfs change-quorum-config\".",
            SocketError.AccessDenied =>
                $"Quorum slot {slot.Nr} cannot listen at {where}: this user may not use that port. Ports below 1024 "
                + "are often kept for administrators.",
            _ => $"Quorum slot {slot.Nr} cannot listen at {where}: {exception.GetBaseException().Message}",
        };
    }
}
