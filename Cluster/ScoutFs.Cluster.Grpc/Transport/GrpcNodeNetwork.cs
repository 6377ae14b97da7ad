using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc.Fencing;
using ScoutFs.Cluster.Grpc.KernelPeers;
using ScoutFs.Cluster.Grpc.Quorum;
using ScoutFs.Cluster.Grpc.Security;
using ScoutFs.Cluster.Grpc.Wire;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>The network between the nodes of a volume: gRPC over HTTP/2, protected by TLS (docs/internals/protocol.md).</summary>
/// <remarks>
/// Order: constructor, <see cref="ListenAsync"/>, then it is handed to a <see cref="ClusterNode"/>, which opens and
/// ends it. Whoever does not get that far disposes of it. Both free the address of the slot.
/// </remarks>
public sealed class GrpcNodeNetwork : INodeNetwork
{
    private readonly QuorumSlot? _own;
    private readonly ulong _fsid;
    private readonly ClusterCredentials? _credentials;
    private readonly NetworkErrorLog _journal;
    private readonly NodeDialer _dialer;
    private readonly QuorumUdpTransport _datagrams;
    private readonly HeartbeatTokens _tokens;
    private readonly FenceLines _fenceLines;
    private readonly Lock _latch = new();

    // Guarded by _latch.
    private readonly Dictionary<QuorumSlot, QuorumPeerSender> _lines = [];
    private readonly HashSet<IFrameLink> _links = [];
    private NodeListener? _listener;
    private Task _ending = Task.CompletedTask;

    private volatile INodeReceiver? _receiver;
    private volatile bool _isClosed;
    private volatile bool _hasHadSession;
    private int _overheardSlots;

    /// <summary>Creates a network that does nothing yet.</summary>
    /// <param name="own">Quorum slot that this node runs; null: it has none, and only connects.</param>
    /// <param name="fsid">Volume.</param>
    /// <param name="credentials">Certificates for this volume, which stay the caller's; null: plain text, for nodes
    /// that are all on this machine.</param>
    /// <param name="log">Told of connections and of whoever was refused.</param>
    /// <exception cref="VolumeException">The slot needs credentials, or has those of another volume.</exception>
    public GrpcNodeNetwork(QuorumSlot? own, ulong fsid, ClusterCredentials? credentials, ILogger log)
    {
        if (credentials is null && own is { } slot && !PeerAddresses.IsLoopback(slot))
        {
            throw new VolumeException(
                FsError.Invalid,
                $"Quorum slot {slot.Nr} has address {slot.AddressText}, which other machines reach: this node needs a "
                + "certificate. Make one with \"scoutfs cert\".");
        }

        if (credentials is not null && credentials.Fsid != fsid)
        {
            throw new VolumeException(
                FsError.Invalid,
                $"The certificate of this node is for volume {credentials.Fsid:x16}; this one is {fsid:x16}.");
        }

        _own = own;
        _fsid = fsid;
        _credentials = credentials;
        _journal = new NetworkErrorLog(log);
        _dialer = new NodeDialer(own, credentials);
        _fenceLines = new FenceLines(_dialer);
        _datagrams = new QuorumUdpTransport(log);
        _tokens = new HeartbeatTokens(TimeProvider.System, message => _receiver!.OnMessage(message));
    }

    /// <summary>What is wrong with messages between voters that are not valid.</summary>
    internal const string DamagedMessage =
        "A message to the voter was damaged, for another volume or from a quorum slot that is not configured.";

    /// <summary>What this node says first in a session.</summary>
    internal SessionMessage Hello => new() { Hello = new Hello { Version = 1, Features = (ulong)Features } };

    /// <summary>What this node offers to others; with less than all it speaks as an earlier release does.</summary>
    public LinkFeatures Features { get; init; } = LinkFeatures.All;

    /// <summary>The mount option <c>fence</c>, which all nodes must share; empty: not announced or checked.</summary>
    public string Fence { get; init; } = "";

    /// <summary>Receives an error message when a leader refuses this node for its <see cref="Fence"/>.</summary>
    public Action<string> FenceRefused { get; set; } = static _ => { };

    /// <summary>Takes the fence report of another node and returns this node's; null: it sends none.</summary>
    public Func<FenceReport, FenceReport>? AnswerFenceReport { get; set; }

    /// <summary>The quorum slot of this node; null: none.</summary>
    public QuorumSlot? OwnSlot => _own;

    /// <summary>True once nothing is sent or received any more.</summary>
    public bool IsClosed => _isClosed;

    /// <inheritdoc/>
    public bool HearsLinux { get; private set; } = true;

    /// <inheritdoc/>
    public IVoterThread VoterThread { get; } = new VoterThread();

    /// <summary>Listens at the address of the slot; without one there is nothing to do.</summary>
    /// <remarks>Other nodes are refused until there is a node that has opened the network.</remarks>
    /// <exception cref="VolumeException">That is not possible; the message says why and what to do.</exception>
    public async Task ListenAsync(CancellationToken cancellationToken)
    {
        if (_own is not { } slot)
            return;
        _listener = await NodeListener.StartAsync(
            slot,
            _credentials,
            new PeersService(this, _journal),
            new KernelPeerAcceptor(this, _fsid, _journal),
            _journal,
            cancellationToken);
        HearsLinux = _datagrams.TryListen(slot, HearDatagram);
        _journal.Log.ListeningForNodes(
            $"{slot.AddressText}:{slot.Port}", _credentials is null ? "in plain text" : "protected by TLS");
        if (_credentials?.Warning is { Length: > 0 } warning)
            _journal.Log.CertificateEnds(warning);
    }

    /// <inheritdoc/>
    public void Open(INodeReceiver receiver)
    {
        Invariant.Require(_receiver is null && (_own is null || _listener is not null));
        _journal.Counters = receiver.Counters;
        _receiver = receiver;
    }

    /// <inheritdoc/>
    public void Send(QuorumSlot to, in QuorumMessage message)
    {
        if (_isClosed || !_dialer.MayReach(to))
            return;
        QuorumPeerSender? line;
        lock (_latch)
        {
            if (_isClosed)
                return;
            if (!_lines.TryGetValue(to, out line))
            {
                line = new QuorumPeerSender(_dialer.Open(to), _fsid, _journal);
                _lines.Add(to, line);
            }
        }

        line.Send(message);
        if (message.Kind == QuorumMessageKind.Heartbeat)
            _datagrams.Send(to, message, _fsid, line.Token);
    }

    /// <inheritdoc/>
    public void SendToLinux(QuorumSlot to, in QuorumMessage message)
    {
        if (!_isClosed)
            _datagrams.Send(to, message, _fsid);
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> ConnectAsync(
        LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken)
    {
        string address = $"{leader.AddressText}:{leader.Port}";
        if (!_dialer.MayReach(leader))
        {
            _journal.MissLeader(
                address,
                "It is on another machine, and this node has no certificate. Make one with \"scoutfs cert\".");
            return FsError.Io;
        }

        // Known from the start, so that closing the network ends the attempt, too.
        var link = new GrpcFrameLink(address, _journal, Timeout.InfiniteTimeSpan);
        if (!TryAdd(link))
            return FsError.Io;
        var channel = _dialer.Open(leader);
        var call = new Peers.PeersClient(channel).Session(new CallOptions(cancellationToken: link.Stopping));
        bool isAccepted;
        using (cancellationToken.UnsafeRegister(static link => ((GrpcFrameLink)link!).Close(), link))
            isAccepted = await TryGreetAsync(call, link);
        if (isAccepted)
        {
            _journal.Log.LeaderConnected(address);
            bool isUsed = mount.Connect(link);
            _ = CarryAsync(link, mount, call, channel);
            return isUsed ? FsError.None : FsError.Io;
        }

        Remove(link);
        link.Close();
        call.Dispose();
        channel.Dispose();
        return cancellationToken.IsCancellationRequested ? FsError.Cancelled : FsError.Io;
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> ConnectToLinuxAsync(
        LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken)
    {
        string address = $"{leader.AddressText}:{leader.Port}";
        if (_isClosed)
            return FsError.Io;
        NetworkStream stream;
        try
        {
            stream = await _dialer.ConnectAsync(PeerAddresses.EndPointOf(leader), cancellationToken);
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            // Where nobody leads any more nobody listens.
            if (exception is not SocketException { SocketErrorCode: SocketError.ConnectionRefused })
                _journal.MissLeader(address, GrpcErrorMap.TextOf(exception));
            return exception is OperationCanceledException ? FsError.Cancelled : FsError.Io;
        }

        LinuxSockets.Prepare(stream.Socket);
        var link = new LinuxFrameLink(address, new StreamPipe(stream), _journal);
        bool isUsed = TryAdd(link) && mount.Connect(link);
        if (isUsed)
        {
            _hasHadSession = true;
            _journal.Log.LinuxLeaderConnected(address);
        }

        _ = CarryAsync(link, mount, stream);
        return isUsed ? FsError.None : FsError.Io;
    }

    /// <summary>Sends a fence report to a slot, which must not be that of a kernel-module node.</summary>
    /// <returns>The report of the other node; null: it is down, late, or runs an earlier release.</returns>
    public Task<FenceReport?> ExchangeFenceReportsAsync(QuorumSlot to, FenceReport report, TimeSpan timeout) =>
        _fenceLines.ExchangeAsync(to, report, timeout);

    /// <summary>Closes the connections for fence reports to all other slots than these.</summary>
    public void KeepFenceLines(IReadOnlyCollection<QuorumSlot> slots) =>
        _fenceLines.Close(slot => !slots.Contains(slot));

    /// <summary>Whether a datagram came from a slot between <see cref="ListenAsync"/> and <see cref="Open"/>.</summary>
    public bool HasOverheard(QuorumSlot slot) => (Volatile.Read(ref _overheardSlots) & (1 << slot.Nr)) != 0;

    /// <summary>The error message about a node with another <see cref="Fence"/>.</summary>
    public string DescribeMismatch(string address, string fence) =>
        $"The node at {address} uses fence={fence}, but this node uses fence={Fence}. All nodes of a volume need the "
        + "same setting. To change it, unmount the volume on all nodes first.";

    /// <inheritdoc/>
    public Task DrainAsync()
    {
        lock (_latch)
            return Task.WhenAll(_lines.Values.Select(static line => line.DrainAsync()));
    }

    /// <inheritdoc/>
    public void Close()
    {
        QuorumPeerSender[] lines;
        IFrameLink[] links;
        lock (_latch)
        {
            if (_isClosed)
                return;
            _isClosed = true;
            lines = [.. _lines.Values];
            links = [.. _links];
            _ending = Task.Run(EndAsync);
        }

        foreach (var link in links)
            link.Close();
        _datagrams.Dispose();
        _fenceLines.Dispose();
        foreach (var line in lines)
            line.Dispose();
    }

    /// <summary>Closes the network if no node has, and waits until its address is free.</summary>
    public async ValueTask DisposeAsync()
    {
        Close();
        await _ending;
    }

    /// <summary>The leader's end for a connection that is known already; null: this node does not lead.</summary>
    internal IFrameEndpoint? Accept(InetAddress peer) => _isClosed ? null : _receiver?.Accept(peer);

    /// <summary>Checks the <c>fence</c> option that another node announces, and logs a mismatch.</summary>
    internal bool AcceptsFence(string address, string fence)
    {
        if (fence.Length == 0 || Fence.Length == 0 || fence == Fence)
            return true;
        _journal.Refuse(address, DescribeMismatch(address, fence));
        return false;
    }

    /// <summary>Why a node that runs the Linux module may not have a session; empty: it may.</summary>
    internal ValueTask<string> FindLinuxObstacleAsync(uint address) =>
        _receiver?.FindLinuxObstacleAsync(address, CancellationToken.None) ?? new("");

    /// <summary>The leader's end for a connection; null: this node does not lead.</summary>
    internal IFrameEndpoint? Accept(InetAddress peer, GrpcFrameLink link)
    {
        if (Accept(peer) is not { } endpoint)
            return null;
        if (TryAdd(link))
            return endpoint;
        endpoint.OnDisconnected(link);
        return null;
    }

    /// <summary>Carries a connection until it has ended.</summary>
    internal async Task CarryAsync(
        GrpcFrameLink link,
        IFrameEndpoint endpoint,
        IAsyncStreamReader<SessionMessage> reader,
        IAsyncStreamWriter<SessionMessage> writer,
        SessionMessage? first)
    {
        string reason = await link.RunAsync(endpoint, reader, writer, first);
        Remove(link);
        _journal.Log.ConnectionEnded(link.Peer, reason);
    }

    /// <summary>Hands a message to this node's voter.</summary>
    /// <returns>False: it is not valid.</returns>
    internal bool TryHear(ReadOnlySpan<byte> datagram)
    {
        if (_isClosed || _receiver is not { } receiver)
            return true;
        if (!QuorumMessage.TryRead(datagram, _fsid, receiver.Slots, out var message))
            return false;
        _tokens.Receive(message, QuorumMessage.TokenOf(datagram));
        return true;
    }

    /// <summary>Closing the network closes this connection from now on; false: it is closed already.</summary>
    internal bool TryAdd(IFrameLink link)
    {
        lock (_latch)
            return !_isClosed && _links.Add(link);
    }

    /// <summary>A connection has ended.</summary>
    internal void Remove(IFrameLink link)
    {
        lock (_latch)
            _ = _links.Remove(link);
    }

    private void HearDatagram(ReadOnlySpan<byte> datagram, IPAddress from)
    {
        const ushort allSlots = (1 << FormatConstants.QuorumSlots) - 1;
        if (_receiver is null && QuorumMessage.TryRead(datagram, _fsid, allSlots, out var early))
            _ = Interlocked.Or(ref _overheardSlots, 1 << early.From);
        if (_isClosed || _receiver is not { } receiver)
            return;
        if (!QuorumMessage.TryRead(datagram, _fsid, receiver.Slots, out var message))
            _journal.Refuse(from.ToString(), DamagedMessage, Counter.QuorumRecvInvalid);
        else if (!_tokens.TryHearDatagram(message, QuorumMessage.TokenOf(datagram)))
            receiver.OnUnprotectedMessage(message);
    }

    private async ValueTask<bool> TryGreetAsync(
        AsyncDuplexStreamingCall<SessionMessage, SessionMessage> call, GrpcFrameLink link)
    {
        try
        {
            // A leader that refused a mounted node would have to fence it.
            var hello = Hello;
            hello.Hello.Fence = _hasHadSession ? "" : Fence;
            await call.RequestStream.WriteAsync(hello, link.Stopping);
            if (!await call.ResponseStream.MoveNext(link.Stopping))
                return false;
            if (call.ResponseStream.Current.Hello?.Fence is { Length: > 0 } fence)
            {
                FenceRefused(DescribeMismatch(link.Peer, fence));
                return false;
            }

            _hasHadSession = true;
            link.Features = Features & (LinkFeatures)(call.ResponseStream.Current.Hello?.Features ?? 0);
            return true;
        }
        catch (Exception exception)
        {
            if (!_isClosed && !IsRefusal(exception))
                _journal.MissLeader(link.Peer, GrpcErrorMap.TextOf(exception));
            return false;
        }
    }

    // A node that was elected a moment ago, or leads no longer: nothing that anybody should look into.
    private static bool IsRefusal(Exception exception) =>
        exception is RpcException { StatusCode: StatusCode.Unavailable, Status.Detail: PeersService.NotLeading };

    private async Task CarryAsync(LinuxFrameLink link, LeaderChannel mount, Stream stream)
    {
        // Whoever connects has nothing to do with what arrives.
        await Task.Yield();
        string reason = await link.RunAsync(mount);
        Remove(link);
        await stream.DisposeAsync();
        _journal.Log.ConnectionEnded(link.Peer, reason);
    }

    private async Task CarryAsync(
        GrpcFrameLink link,
        LeaderChannel mount,
        AsyncDuplexStreamingCall<SessionMessage, SessionMessage> call,
        GrpcChannel channel)
    {
        // Whoever connects has nothing to do with what arrives.
        await Task.Yield();
        await CarryAsync(link, mount, call.ResponseStream, call.RequestStream, first: null);
        call.Dispose();
        channel.Dispose();
    }

    private async Task EndAsync()
    {
        if (_listener is not null)
            await _listener.DisposeAsync();
    }
}
