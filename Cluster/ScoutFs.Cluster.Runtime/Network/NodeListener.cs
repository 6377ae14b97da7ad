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
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Network;

/// <summary>Accepts the connections of other nodes at the address of a quorum slot.</summary>
internal sealed class NodeListener : IAsyncDisposable
{
    // Marks connections whose close needs no log message.
    private static readonly object CloseLogSuppressed = new();

    private readonly WebApplication _app;

    private NodeListener(WebApplication app) => _app = app;

    /// <summary>Starts listening.</summary>
    /// <param name="slot">The slot whose address to bind.</param>
    /// <param name="credentials">Null disables TLS and allows only loopback.</param>
    /// <param name="service">Serves gRPC calls.</param>
    /// <param name="acceptor">Serves kernel-module nodes.</param>
    /// <param name="errorLog">Receives refusals.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="VolumeException">The address cannot be bound.</exception>
    public static async Task<NodeListener> StartAsync(
        QuorumSlot slot,
        ClusterCredentials? credentials,
        PeersService service,
        KernelPeerAcceptor acceptor,
        NetworkErrorLog errorLog,
        CancellationToken cancellationToken)
    {
        var listener = new NodeListener(Build(slot, credentials, service, acceptor, errorLog));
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

    /// <summary>Marks a connection as a node's, because a call has arrived on it.</summary>
    /// <returns>The peer's address, for messages.</returns>
    public static string MarkAsPeer(HttpContext context)
    {
        if (context.Features.Get<IConnectionItemsFeature>() is { } connection)
            connection.Items[CloseLogSuppressed] = true;
        return context.Connection.RemoteIpAddress?.ToString() ?? "an unknown address";
    }

    /// <summary>Suppresses the generic log message when a connection closes.</summary>
    public static void SuppressCloseLog(ConnectionContext connection) => connection.Items[CloseLogSuppressed] = true;

    /// <summary>Closes all connections immediately.</summary>
    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync(new CancellationToken(canceled: true));
        await _app.DisposeAsync();
    }

    private static WebApplication Build(
        QuorumSlot slot,
        ClusterCredentials? credentials,
        PeersService service,
        KernelPeerAcceptor acceptor,
        NetworkErrorLog errorLog)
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
                listen.Use(next => connection => WatchAsync(next, connection, credentials is not null, errorLog));
                listen.Use(next => connection => acceptor.OpenAsync(next, connection));
                if (credentials is not null)
                    listen.UseHttps(OptionsFor(credentials, errorLog));
            });
        });
        var app = builder.Build();

        // A connection may be older than the revocation.
        app.Use((context, next) =>
        {
            if (credentials?.Revoked is not { Names.Count: > 0 } revoked
                || !revoked.Contains(RevokedHosts.NameOf(context.Connection.ClientCertificate!)))
                return next(context);
            context.Abort();
            return Task.CompletedTask;
        });
        app.UseRouting();
        app.MapGrpcService<PeersService>();
        return app;
    }

    // Given only a certificate, Kestrel would build its chain with network lookups.
    private static TlsHandshakeCallbackOptions OptionsFor(ClusterCredentials credentials, NetworkErrorLog errorLog) =>
        new()
        {
            HandshakeTimeout = NetworkTiming.Connect,
            OnConnection = context => ValueTask.FromResult(credentials.CreateServerOptions((_, certificate, _, _) =>
            {
                // A peer with a valid certificate is a node, even if it times out before its first call.
                SuppressCloseLog(context.Connection);
                if (credentials.FaultOf(certificate, address: null) is not { } fault)
                    return true;
                errorLog.Refuse(AddressOf(context.Connection), fault);
                return false;
            })),
        };

    private static async Task WatchAsync(
        ConnectionDelegate next, ConnectionContext connection, bool isProtected, NetworkErrorLog errorLog)
    {
        await next(connection);
        if (connection.Items.ContainsKey(CloseLogSuppressed))
            return;
        string expected = isProtected ? "TLS" : "HTTP/2";
        errorLog.Refuse(
            AddressOf(connection),
            $"A peer connected but made no call over {expected}, so it may not be a node. A node that timed "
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
                $"Quorum slot {slot.Nr} cannot listen at {where}: the address is in use, perhaps by a node of this "
                + "or another volume. Stop that process, or start this node in another slot. \"scoutfs "
                + "change-quorum-config\" gives the volume other ports.",
            SocketError.AddressNotAvailable =>
                $"Quorum slot {slot.Nr} cannot listen at {where}: this host does not have that address. Start this "
                + "node in the slot that has an address of this host, or correct the slots with "
                + "\"scoutfs change-quorum-config\".",
            SocketError.AccessDenied =>
                $"Quorum slot {slot.Nr} cannot listen at {where}: permission denied. Ports below 1024 "
                + "are often reserved for administrators.",
            _ => $"Quorum slot {slot.Nr} cannot listen at {where}: {exception.GetBaseException().Message}",
        };
    }
}
