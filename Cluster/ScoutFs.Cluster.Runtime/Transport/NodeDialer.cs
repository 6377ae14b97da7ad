using System;
using System.IO;
using System.Net;
using System.Net.Http;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Net.Client;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>Opens connections to the addresses of quorum slots.</summary>
/// <param name="own">This node's slot, whose address is the source of all connections; null: the OS chooses.</param>
/// <param name="credentials">Null disables TLS and allows only loopback.</param>
internal sealed class NodeDialer(QuorumSlot? own, ClusterCredentials? credentials)
{
    /// <summary>False if the slot is on another host and there are no TLS credentials.</summary>
    public bool MayReach(in QuorumSlot slot) => credentials is not null || PeerAddresses.IsLoopback(slot);

    /// <summary>Whether the host has lost the address of this node's slot, as Windows and some Linux network managers
    /// make it do while the link is down.</summary>
    public bool LacksOwnAddress()
    {
        if (own is not { } slot)
            return false;
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(PeerAddresses.AddressOf(slot), 0));
            socket.Connect(PeerAddresses.EndPointOf(slot));
            return false;
        }
        catch (SocketException)
        {
            return true;
        }
    }

    /// <summary>Creates a channel with its own connection, which opens on the first call and reopens as
    /// needed.</summary>
    public GrpcChannel Open(in QuorumSlot to)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = NetworkTiming.Connect,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.Always,
            KeepAlivePingDelay = NetworkTiming.PingDelay,
            KeepAlivePingTimeout = NetworkTiming.PingTimeout,
            ConnectCallback = ConnectAsync,
        };
        string scheme = credentials is null ? "http" : "https";
        return GrpcChannel.ForAddress($"{scheme}://{PeerAddresses.EndPointOf(to)}", new GrpcChannelOptions
        {
            HttpHandler = handler,
            DisposeHttpClient = true,
            MaxReceiveMessageSize = NetworkTiming.MaxMessageBytes,
        });
    }

    private static SslClientAuthenticationOptions OptionsFor(string address, ClusterCredentials credentials) =>
        credentials.CreateClientOptions((_, certificate, _, _) =>
            credentials.FaultOf(certificate, address) is not { } fault
                ? true
                : throw new AuthenticationException(fault));

    private async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var to = new IPEndPoint(IPAddress.Parse(context.DnsEndPoint.Host), context.DnsEndPoint.Port);
        var plain = await ConnectAsync(to, cancellationToken);
        if (credentials is null)
            return plain;

        // The handler's own handshake would keep using the certificate with which the channel was opened.
        var options = OptionsFor(context.DnsEndPoint.Host, credentials);
        (options.TargetHost, options.ApplicationProtocols) = (context.DnsEndPoint.Host, [SslApplicationProtocol.Http2]);
        var secure = new SslStream(plain);
        try
        {
            await secure.AuthenticateAsClientAsync(options, cancellationToken);
            return secure;
        }
        catch
        {
            await secure.DisposeAsync();
            throw;
        }
    }

    /// <summary>Connects, from the address of this node's slot.</summary>
    public ValueTask<NetworkStream> ConnectAsync(IPEndPoint to, CancellationToken cancellationToken) =>
        ConnectAsync(to, configure: null, cancellationToken);

    /// <summary>Connects, after <paramref name="configure"/> has set options of the socket.</summary>
    public async ValueTask<NetworkStream> ConnectAsync(
        IPEndPoint to, Action<Socket>? configure, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // Leaders record a mount's source address, and fencing relies on it.
            if (own is { } slot)
                socket.Bind(new IPEndPoint(PeerAddresses.AddressOf(slot), 0));
            configure?.Invoke(socket);
            await socket.ConnectAsync(to, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
