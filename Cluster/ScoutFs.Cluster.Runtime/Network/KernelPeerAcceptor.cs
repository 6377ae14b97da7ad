using System;
using System.Net;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using ScoutFs.Cluster.Runtime.KernelPeers;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Network;

/// <summary>Separates the connections of kernel-module nodes from the others on a slot's port.</summary>
/// <remarks>
/// A connection whose greeting is late or invalid is simply closed. It never causes fencing or blocks other nodes.
/// </remarks>
internal sealed class KernelPeerAcceptor(GrpcNodeNetwork network, ulong fsid, NetworkErrorLog errorLog)
{
    /// <summary>Serves a kernel-module connection, or passes any other on unread.</summary>
    /// <param name="next">The handler for TLS or HTTP/2.</param>
    /// <param name="connection">The connection.</param>
    public async Task OpenAsync(ConnectionDelegate next, ConnectionContext connection)
    {
        bool? isLinux = await IsLinuxAsync(connection);
        if (isLinux == false)
        {
            await next(connection);
            return;
        }

        if (isLinux == true)
        {
            NodeListener.SuppressCloseLog(connection);
            await ServeAsync(connection);
        }
    }

    // Returns null if the peer sent too few bytes before the timeout or before it disconnected, or is a probe.
    private static async ValueTask<bool?> IsLinuxAsync(ConnectionContext connection)
    {
        using var timeout = new CancellationTokenSource(NetworkTiming.Connect);
        var input = connection.Transport.Input;
        try
        {
            while (true)
            {
                var result = await input.ReadAsync(timeout.Token);
                if (PortProbes.IsProbe(result.Buffer))
                {
                    NodeListener.SuppressCloseLog(connection);
                    input.AdvanceTo(result.Buffer.End);
                    return null;
                }

                bool isEnough = result.Buffer.Length >= ProtocolSniffer.Count;
                bool isLinux = isEnough && ProtocolSniffer.AreLinux(result.Buffer);
                input.AdvanceTo(result.Buffer.Start, isEnough ? result.Buffer.Start : result.Buffer.End);
                if (isEnough)
                    return isLinux;
                if (result.IsCompleted)
                    return null;
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or ConnectionResetException
            or ConnectionAbortedException)
        {
            return null;
        }
    }

    private static async Task RefuseAsync(LinuxFrameLink link, ulong greetingId)
    {
        byte[] refusal = new byte[ReliableSession.HeaderBytes];
        Disk.Ref<FrameHeader>(refusal.AsSpan()) = new FrameHeader
        {
            Seq = 1,
            Id = greetingId,
            Command = (byte)WireCommand.Greeting,
            Flags = FrameHeader.FlagResponse,
            Error = WireErrors.ToWire(FsError.Invalid),
        };
        await link.SendAsync(refusal);
    }

    private async Task ServeAsync(ConnectionContext connection)
    {
        if (connection.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket)
            LinuxSockets.Prepare(socket);
        var end = connection.RemoteEndPoint as IPEndPoint;
        var peer = PeerAddresses.ToVolume(end?.Address, end?.Port ?? 0);
        string address = end?.Address.ToString() ?? "an unknown address";
        var link = new LinuxFrameLink(address, connection.Transport, errorLog);
        if (!network.TryAdd(link))
            return;
        try
        {
            if (await link.PeekAsync(NetworkTiming.Connect) is { } first)
                await ServeAsync(link, peer, first);
        }
        finally
        {
            network.Remove(link);
        }
    }

    private async Task ServeAsync(LinuxFrameLink link, InetAddress peer, byte[] first)
    {
        var header = Disk.Ref<FrameHeader>(first.AsSpan());
        bool isGreeting = header.Command == (byte)WireCommand.Greeting && header.Flags == 0
            && header.DataLen == Disk.SizeOf<WireGreeting>();
        if (!isGreeting)
        {
            errorLog.Refuse(
                link.Peer,
                "It used the kernel module's protocol but did not start with a greeting.",
                Counter.NetRecvInvalidMessage);
            return;
        }

        var greeting = Disk.Ref<WireGreeting>(first.AsSpan(ReliableSession.HeaderBytes));
        if (greeting.Fsid != fsid)
        {
            errorLog.Refuse(link.Peer, "A kernel-module node sent a greeting for another volume.");
            await RefuseAsync(link, header.Id);
            return;
        }

        // The peer finds the leader in the quorum blocks, so it may connect just before or after the term.
        if (network.Accept(peer) is not { } endpoint)
            return;
        string obstacle = await network.FindLinuxObstacleAsync(greeting.Rid, peer.Addr);
        if (obstacle.Length > 0)
        {
            errorLog.Refuse(link.Peer, obstacle);
            await RefuseAsync(link, header.Id);
            return;
        }

        errorLog.Log.LinuxMountConnected(link.Peer);
        errorLog.Log.MountDisksUnproven(link.Peer);
        string reason = await link.RunAsync(endpoint);
        errorLog.Log.ConnectionEnded(link.Peer, reason);
    }
}
