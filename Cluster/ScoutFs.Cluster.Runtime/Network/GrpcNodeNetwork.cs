using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.KernelPeers;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Cluster.Runtime.Quorum;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Network;

/// <summary>The network between the nodes of a volume: gRPC over HTTP/2 with TLS
/// (docs/internals/protocol.md).</summary>
/// <remarks>
/// Construct it, call <see cref="ListenAsync"/>, then pass it to a <see cref="ClusterNode"/>, which opens and disposes
/// of it. If that step is not reached, the caller disposes of it. Disposal frees the slot's address.
/// </remarks>
public sealed class GrpcNodeNetwork : INodeNetwork
{
    private readonly QuorumSlot? _own;
    private readonly ulong _fsid;
    private readonly ClusterCredentials? _credentials;
    private readonly NetworkErrorLog _errorLog;
    private readonly NodeDialer _dialer;
    private readonly QuorumUdpTransport _datagrams;
    private readonly HeartbeatTokens _tokens;
    private readonly FenceLines _fenceLines;
    private readonly DiskComparisons _comparisons;
    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly Dictionary<QuorumSlot, QuorumPeerSender> _lines = [];
    private readonly HashSet<IFrameLink> _links = [];
    private NodeListener? _listener;
    private Task _ending = Task.CompletedTask;

    private volatile INodeReceiver? _receiver;
    private volatile bool _isClosed;
    private volatile bool _hasHadSession;
    private int _overheardSlots;

    /// <summary>Creates an idle network.</summary>
    /// <param name="own">This node's quorum slot; null if it has none and only makes outgoing connections.</param>
    /// <param name="fsid">Volume.</param>
    /// <param name="credentials">Certificates for this volume; the caller keeps ownership. Null disables TLS, which is
    /// allowed only on loopback.</param>
    /// <param name="log">Receives connections and refusals.</param>
    /// <exception cref="VolumeException">The slot needs credentials, or they are for another volume.</exception>
    public GrpcNodeNetwork(QuorumSlot? own, ulong fsid, ClusterCredentials? credentials, ILogger log)
    {
        if (credentials is null && own is { } slot && !PeerAddresses.IsLoopback(slot))
        {
            throw new VolumeException(
                FsError.Invalid,
                $"Quorum slot {slot.Nr} has address {slot.AddressText}, which other hosts can reach, so this node "
                + "needs a certificate. Create one with \"scoutfs cert\".");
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
        _errorLog = new NetworkErrorLog(log);
        _dialer = new NodeDialer(own, credentials);
        _fenceLines = new FenceLines(_dialer);
        _comparisons = new DiskComparisons(_dialer);
        Probes = new PortProbes(_dialer);
        _datagrams = new QuorumUdpTransport(log);
        _tokens = new HeartbeatTokens(TimeProvider.System, message => _receiver!.OnMessage(message));
    }

    /// <summary>The log message for an invalid quorum message.</summary>
    internal const string DamagedMessage =
        "A quorum message was corrupt, for another volume, or from a quorum slot that is not configured.";

    /// <summary>This node's first message in a session.</summary>
    internal SessionMessage Hello => new()
    {
        Hello = new Hello { Version = 1, Features = (ulong)Features, Rid = ComparesDisks ? _receiver?.Rid ?? 0 : 0 },
    };

    /// <summary>False emulates an earlier release, which cannot compare disks.</summary>
    public bool ComparesDisks { get; init; } = true;

    /// <summary>The node; null unless the network is open.</summary>
    internal INodeReceiver? Receiver => _isClosed ? null : _receiver;

    /// <summary>The features that this node offers; a subset emulates an earlier release.</summary>
    public LinkFeatures Features { get; init; } = LinkFeatures.All;

    /// <summary>The mount option <c>fence</c>, which all nodes must share; empty: not announced or checked.</summary>
    public string Fence { get; set; } = "";

    /// <summary>Receives an error message when a leader refuses this node for its <see cref="Fence"/>.</summary>
    public Action<string> FenceRefused { get; set; } = static _ => { };

    /// <summary>Takes the fence report of another node and returns this node's; null: it sends none.</summary>
    public Func<FenceReport, FenceReport>? FenceReportHandler { get; set; }

    /// <summary>Checks for another node whether this one could fence hosts; null: it makes no such checks.</summary>
    public Func<FenceCheckRequest, CancellationToken, Task<FenceCheckReply>>? FenceCheckHandler { get; set; }

    /// <summary>The node's certificates; null without TLS.</summary>
    public ClusterCredentials? Credentials => _credentials;

    /// <summary>The quorum slot of this node; null: none.</summary>
    public QuorumSlot? OwnSlot => _own;

    /// <summary>The port to announce in fence reports, after <see cref="ListenAsync"/>; 0: none.</summary>
    public int ProbePort { get; private set; }

    /// <inheritdoc/>
    public bool IsProbed => FenceReportHandler is not null;

    /// <summary>The ports that other nodes have announced.</summary>
    internal PortProbes Probes { get; }

    /// <summary>True once nothing is sent or received any more.</summary>
    public bool IsClosed => _isClosed;

    /// <inheritdoc/>
    public bool HearsLinux { get; private set; } = true;

    /// <inheritdoc/>
    public IVoterThread VoterThread { get; } = new VoterThread();

    /// <summary>Listens at the slot's address. A node without a slot listens only for probes.</summary>
    /// <remarks>Other nodes are refused until the network has been opened.</remarks>
    /// <exception cref="VolumeException">Listening failed; the message gives the cause and the next step.</exception>
    public async Task ListenAsync(CancellationToken cancellationToken)
    {
        if (_own is not { } slot)
        {
            ProbePort = Probes.Listen(_credentials is null ? IPAddress.Loopback : IPAddress.Any);
            return;
        }

        ProbePort = slot.Port;
        _listener = await NodeListener.StartAsync(
            slot,
            _credentials,
            new PeersService(this, _errorLog),
            new KernelPeerAcceptor(this, _fsid, _errorLog),
            _errorLog,
            cancellationToken);
        HearsLinux = _datagrams.TryListen(slot, OnDatagram);
        _errorLog.Log.ListeningForNodes(
            $"{slot.AddressText}:{slot.Port}", _credentials is null ? "without TLS" : "with TLS");
        if (_credentials?.Warning is { Length: > 0 } warning)
            _errorLog.Log.CertificateEnds(warning);
    }

    /// <inheritdoc/>
    public void Open(INodeReceiver receiver)
    {
        Invariant.Require(_receiver is null && (_own is null || _listener is not null));
        _errorLog.Counters = receiver.Counters;
        _receiver = receiver;
    }

    /// <inheritdoc/>
    public void Send(QuorumSlot to, in QuorumMessage message)
    {
        if (_isClosed || !_dialer.MayReach(to))
            return;
        QuorumPeerSender? line;
        lock (_mutex)
        {
            if (_isClosed)
                return;
            if (!_lines.TryGetValue(to, out line))
            {
                line = OpenLine(to);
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
            _errorLog.MissLeader(
                address,
                "It is on another host, and this node has no certificate. Create one with \"scoutfs cert\".");
            return FsError.Io;
        }

        if (leader == _own)
            return ConnectInProcess(mount, leader, address);

        // Register the link first, so that closing the network also aborts the attempt.
        var link = new GrpcFrameLink(address, _errorLog, Timeout.InfiniteTimeSpan);
        if (!TryAdd(link))
            return FsError.Io;
        var channel = _dialer.Open(leader);
        var call = new Peers.PeersClient(channel).Session(new CallOptions(cancellationToken: link.Stopping));
        bool isAccepted;
        using (cancellationToken.UnsafeRegister(static link => ((GrpcFrameLink)link!).Close(), link))
            isAccepted = await TryGreetAsync(call, link, leader);
        if (isAccepted)
        {
            _errorLog.Log.LeaderConnected(address);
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
            // A refused connection is expected from a former leader and is not logged.
            if (exception is not SocketException { SocketErrorCode: SocketError.ConnectionRefused })
                _errorLog.MissLeader(address, GrpcErrorMap.TextOf(exception));
            return exception is OperationCanceledException ? FsError.Cancelled : FsError.Io;
        }

        LinuxSockets.Prepare(stream.Socket);
        var link = new LinuxFrameLink(address, new StreamPipe(stream), _errorLog);
        bool isUsed = TryAdd(link) && mount.Connect(link);
        if (isUsed)
        {
            _hasHadSession = true;
            _errorLog.Log.LinuxLeaderConnected(address);
        }

        _ = CarryAsync(link, mount, stream);
        return isUsed ? FsError.None : FsError.Io;
    }

    /// <summary>Sends a fence report to a slot, which must not be that of a kernel-module node.</summary>
    /// <returns>The report of the other node; null: it is down, late, or runs an earlier release.</returns>
    public async Task<FenceReport?> ExchangeFenceReportsAsync(QuorumSlot to, FenceReport report, TimeSpan timeout)
    {
        var reply = await _fenceLines.ExchangeAsync(
            to, (peer, options) => peer.ReportFencesAsync(report, options), timeout);
        if (reply is not null)
            Probes.Learn(reply.Rid, PeerAddresses.AddressOf(to), reply.ProbePort);
        return reply;
    }

    /// <summary>Asks a slot, which must not be that of a kernel-module node, whether it could fence hosts.</summary>
    /// <returns>Its response; null: it is down, late, or runs an earlier release.</returns>
    public Task<FenceCheckReply?> CheckFencesAsync(QuorumSlot to, FenceCheckRequest request, TimeSpan timeout) =>
        _fenceLines.ExchangeAsync(to, (peer, options) => peer.CheckFencesAsync(request, options), timeout);

    /// <inheritdoc/>
    public async Task<StorageReport?> ExchangeStorageReportsAsync(QuorumSlot to, StorageReport report)
    {
        var reply = await _fenceLines.ExchangeAsync(
            to, (peer, options) => peer.ReportStorageAsync(ToWire(report), options), NetworkTiming.StorageReport);
        return reply is null ? null : FromWire(reply);
    }

    /// <inheritdoc/>
    public async ValueTask<DiskResponse?> CompareDisksAsync(
        QuorumSlot to, DiskChallenge challenge, CancellationToken cancellationToken) =>
        _isClosed ? null : await _comparisons.SendAsync(to, challenge, cancellationToken);

    /// <inheritdoc/>
    public string? FindAddressFault(uint address) => _dialer.MayReach(new(0, address, 1))
        ? HostAddresses.FindFault(new(0, address, 1), OwnSlot)
        : "It has no certificate, so it can only call loopback addresses.";

    /// <inheritdoc/>
    public async Task<AdminMessage?> AdministerAsync(
        QuorumSlot to, AdminMessage request, CancellationToken cancellationToken)
    {
        if (_isClosed || !_dialer.MayReach(to))
            return null;
        using var channel = _dialer.Open(to);
        try
        {
            using var call = new Peers.PeersClient(channel).AdministerAsync(
                new AdminPayload { Payload = ByteString.CopyFrom(request.ToPayload()) },
                cancellationToken: cancellationToken);
            return AdminMessage.Read((await call).Payload.Span);
        }
        catch (Exception exception) when (exception is RpcException or OperationCanceledException)
        {
            return exception is RpcException { StatusCode: StatusCode.Unimplemented } ? AdminMessage.Unknown : null;
        }
    }

    /// <inheritdoc/>
    public bool CanProbe(ulong rid) => !_isClosed && Probes.Knows(rid);

    /// <inheritdoc/>
    public Task<ProbeResult> ProbeAsync(ulong rid) => Probes.ProbeAsync(rid);

    /// <summary>Closes the connections for fence reports to all other slots than these.</summary>
    public void KeepFenceLines(IReadOnlyCollection<QuorumSlot> slots) =>
        _fenceLines.Close(slot => !slots.Contains(slot));

    /// <summary>Whether a datagram came from a slot between <see cref="ListenAsync"/> and <see cref="Open"/>.</summary>
    public bool HasOverheard(QuorumSlot slot) => (Volatile.Read(ref _overheardSlots) & (1 << slot.Nr)) != 0;

    /// <summary>The error message about a node with another <see cref="Fence"/>.</summary>
    public string DescribeMismatch(string address, string fence) =>
        $"The node at {address} uses fence={fence}, but this node uses fence={Fence}. All nodes of a volume need the "
        + "same setting. To change it, run \"scoutfs cluster set-fence\" on a mounted node.";

    /// <inheritdoc/>
    public Task DrainAsync()
    {
        lock (_mutex)
            return Task.WhenAll(_lines.Values.Select(static line => line.DrainAsync()));
    }

    /// <inheritdoc/>
    public void Close()
    {
        QuorumPeerSender[] lines;
        IFrameLink[] links;
        lock (_mutex)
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
        Probes.Dispose();
        foreach (var line in lines)
            line.Dispose();
    }

    /// <summary>Closes the network if no node has, and waits until its address is free.</summary>
    public async ValueTask DisposeAsync()
    {
        Close();
        await _ending;
    }

    /// <summary>The leader's endpoint for a registered connection; null if this node is not the leader.</summary>
    internal IFrameEndpoint? Accept(InetAddress peer) => _isClosed ? null : _receiver?.Accept(peer);

    /// <summary>Takes the storage report of another node and returns this node's; null if it is not running.</summary>
    internal StorageState? Respond(StorageState state, string address) =>
        !_isClosed && _receiver?.OnStorageReport(FromWire(state), address) is { } own ? ToWire(own) : null;

    /// <summary>Checks the <c>fence</c> option that another node announces, and logs a mismatch.</summary>
    internal bool AcceptsFence(string address, string fence)
    {
        if (fence.Length == 0 || Fence.Length == 0 || fence == Fence)
            return true;
        _errorLog.Refuse(address, DescribeMismatch(address, fence));
        return false;
    }

    /// <summary>Returns why a kernel-module node may not have a session; empty if it may.</summary>
    internal ValueTask<string> FindLinuxObstacleAsync(ulong rid, uint address) =>
        _receiver?.FindLinuxObstacleAsync(rid, address, CancellationToken.None) ?? new("");

    /// <summary>Registers a connection and returns the leader's endpoint; null if this node is not the
    /// leader.</summary>
    internal IFrameEndpoint? Accept(InetAddress peer, GrpcFrameLink link)
    {
        if (Accept(peer) is not { } endpoint)
            return null;
        if (TryAdd(link))
            return endpoint;
        endpoint.OnDisconnected(link);
        return null;
    }

    /// <summary>Serves a connection until it closes.</summary>
    internal async Task CarryAsync(
        GrpcFrameLink link,
        IFrameEndpoint endpoint,
        IAsyncStreamReader<SessionMessage> reader,
        IAsyncStreamWriter<SessionMessage> writer,
        SessionMessage? first)
    {
        string reason = await link.RunAsync(endpoint, reader, writer, first);
        Remove(link);
        _errorLog.Log.ConnectionEnded(link.Peer, reason);
    }

    /// <summary>Delivers a message to this node's voter.</summary>
    /// <returns>False if it is invalid.</returns>
    internal bool TryReceive(ReadOnlySpan<byte> datagram)
    {
        if (_isClosed || _receiver is not { } receiver)
            return true;
        if (!QuorumMessage.TryRead(datagram, _fsid, receiver.Slots, out var message))
            return false;
        receiver.OnContact(message.From);
        _tokens.Receive(message, QuorumMessage.TokenOf(datagram));
        return true;
    }

    /// <summary>Registers a connection to be closed with the network; false if the network is already closed.</summary>
    internal bool TryAdd(IFrameLink link)
    {
        lock (_mutex)
            return !_isClosed && _links.Add(link);
    }

    /// <summary>Unregisters a closed connection.</summary>
    internal void Remove(IFrameLink link)
    {
        lock (_mutex)
            _ = _links.Remove(link);
    }

    private static StorageState ToWire(StorageReport report) =>
        new() { Fault = report.Fault, IsVerified = report.IsVerified, IsLeader = report.IsLeader };

    private static StorageReport FromWire(StorageState state) => new(state.Fault, state.IsVerified, state.IsLeader);

    private QuorumPeerSender OpenLine(QuorumSlot to) =>
        new(_dialer.Open(to), _fsid, _errorLog) { Acknowledged = () => _receiver?.OnContact(to.Nr) };

    private void OnDatagram(ReadOnlySpan<byte> datagram, IPAddress from)
    {
        const ushort allSlots = (1 << FormatConstants.QuorumSlots) - 1;
        if (_receiver is null && QuorumMessage.TryRead(datagram, _fsid, allSlots, out var early))
            _ = Interlocked.Or(ref _overheardSlots, 1 << early.From);
        if (_isClosed || _receiver is not { } receiver)
            return;
        if (!QuorumMessage.TryRead(datagram, _fsid, receiver.Slots, out var message))
            _errorLog.Refuse(from.ToString(), DamagedMessage, Counter.QuorumRecvInvalid);
        else if (!_tokens.TryAcceptDatagram(message, QuorumMessage.TokenOf(datagram)))
            receiver.OnUnprotectedMessage(message);
    }

    private async ValueTask<bool> TryGreetAsync(
        AsyncDuplexStreamingCall<SessionMessage, SessionMessage> call, GrpcFrameLink link, QuorumSlot leader)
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

            if (call.ResponseStream.Current.Hello is { Rid: not 0 and var rid }
                && _receiver?.TrustsLeader(leader.Nr, rid) == false)
            {
                return false;
            }

            _hasHadSession = true;
            link.Features = Features & (LinkFeatures)(call.ResponseStream.Current.Hello?.Features ?? 0);
            return true;
        }
        catch (Exception exception)
        {
            if (!_isClosed && !IsRefusal(exception))
                _errorLog.MissLeader(link.Peer, GrpcErrorMap.TextOf(exception));
            return false;
        }
    }

    // The node was just elected or has just stepped down, which is not worth logging.
    private static bool IsRefusal(Exception exception) =>
        exception is RpcException { StatusCode: StatusCode.Unavailable, Status.Detail: PeersService.NotLeading };

    // Faster than gRPC, and a leader whose link is down does not fence its own mount.
    private FsError ConnectInProcess(LeaderChannel mount, QuorumSlot own, string address)
    {
        if (Accept(PeerAddresses.ToVolume(PeerAddresses.AddressOf(own), own.Port)) is not { } endpoint)
            return FsError.Io;
        var link = InProcessLink.Connect(mount, endpoint, Features);
        if (!TryAdd(link.MountEnd))
            link.Close();
        _hasHadSession = true;
        _errorLog.Log.LeaderConnected(address);
        if (_dialer.LacksOwnAddress())
            _errorLog.Log.OwnAddressLost(address);
        _ = CarryAsync(link, address);
        return link.IsAccepted ? FsError.None : FsError.Io;
    }

    private async Task CarryAsync(InProcessLink link, string address)
    {
        string reason = "This node closed it.";
        try
        {
            await link.Completion;
        }
        catch (Exception exception)
        {
            reason = "Internal error: " + exception;
        }

        Remove(link.MountEnd);
        _errorLog.Log.ConnectionEnded(address, reason);
    }

    private async Task CarryAsync(LinuxFrameLink link, LeaderChannel mount, Stream stream)
    {
        // Do not process incoming frames on the connecting caller's stack.
        await Task.Yield();
        string reason = await link.RunAsync(mount);
        Remove(link);
        await stream.DisposeAsync();
        _errorLog.Log.ConnectionEnded(link.Peer, reason);
    }

    private async Task CarryAsync(
        GrpcFrameLink link,
        LeaderChannel mount,
        AsyncDuplexStreamingCall<SessionMessage, SessionMessage> call,
        GrpcChannel channel)
    {
        // Do not process incoming frames on the connecting caller's stack.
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
