using System;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.KernelPeers;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>The network of a kernel-module node: UDP and plain TCP, on a port that is open only while the node is the
/// leader.</summary>
/// <remarks>A connection that sends no greeting stops a real node's server; here it sets <see cref="Fault"/>.</remarks>
internal sealed class LinuxNetwork : INodeNetwork
{
    private static readonly TimeSpan GreetingTimeout = TimeSpan.FromSeconds(20);

    private readonly QuorumSlot _own;
    private readonly ulong _fsid;
    private readonly NetworkErrorLog _journal;
    private readonly QuorumUdpTransport _datagrams;
    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentDictionary<LinuxFrameLink, bool> _links = new();
    private INodeReceiver? _receiver;
    private Task _listening = Task.CompletedTask;

    public LinuxNetwork(QuorumSlot own, ulong fsid, ListLog log)
    {
        _datagrams = new QuorumUdpTransport(log);
        (_own, _fsid, _journal) = (own, fsid, new NetworkErrorLog(log));
    }

    /// <summary>What a real one would not have forgiven; null: nothing.</summary>
    public string? Fault { get; private set; }

    public bool HearsLinux => true;

    public void Open(INodeReceiver receiver)
    {
        _receiver = receiver;
        if (!_datagrams.TryListen(_own, Receive))
            throw new InvalidOperationException("The UDP port of the slot is taken.");
        _listening = Task.Run(ListenAsync);
    }

    public void Send(QuorumSlot to, in QuorumMessage message) => _datagrams.Send(to, message, _fsid);

    public void SendToLinux(QuorumSlot to, in QuorumMessage message) => _datagrams.Send(to, message, _fsid);

    public ValueTask<FsError> ConnectAsync(
        LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken) =>
        ConnectToLinuxAsync(mount, leader, cancellationToken);

    public async ValueTask<FsError> ConnectToLinuxAsync(
        LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Bind(new IPEndPoint(PeerAddresses.AddressOf(_own), 0));
            await socket.ConnectAsync(PeerAddresses.EndPointOf(leader), cancellationToken);
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            socket.Dispose();
            return FsError.Io;
        }

        var link = LinkOf(socket);
        bool isUsed = mount.Connect(link);
        _ = CarryAsync(link, mount, socket);
        return isUsed ? FsError.None : FsError.Io;
    }

    public void Close()
    {
        if (_end.IsCancellationRequested)
            return;
        _end.Cancel();
        _datagrams.Dispose();
        foreach (var link in _links.Keys)
            link.Close();
    }

    public async ValueTask DisposeAsync()
    {
        Close();
        await _listening;
        _end.Dispose();
    }

    private LinuxFrameLink LinkOf(Socket socket)
    {
        var link = new LinuxFrameLink(
            socket.RemoteEndPoint!.ToString()!, new StreamPipe(new NetworkStream(socket)), _journal);
        _links[link] = true;
        return link;
    }

    // It looks at nobody's address, and takes everybody's word.
    private void Receive(ReadOnlySpan<byte> datagram, IPAddress from)
    {
        if (QuorumMessage.TryRead(datagram, _fsid, _receiver!.Slots, out var message))
            _receiver.OnMessage(message);
    }

    private async Task ListenAsync()
    {
        while (!_end.IsCancellationRequested)
        {
            if (_receiver!.Accept(default) is null)
            {
                await Task.Delay(10);
                continue;
            }

            using var listener = new TcpListener(PeerAddresses.EndPointOf(_own));
            listener.Start();
            while (_receiver.Accept(default) is not null && !_end.IsCancellationRequested)
            {
                if (listener.Pending())
                    _ = ServeAsync(await listener.AcceptSocketAsync());
                else
                    await Task.Delay(5);
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        socket.NoDelay = true;
        var end = (IPEndPoint)socket.RemoteEndPoint!;
        var link = LinkOf(socket);
        byte[]? first = await link.PeekAsync(GreetingTimeout);
        if (first?[26] != (byte)WireCommand.Greeting && !_end.IsCancellationRequested)
            Fault ??= $"{end} connected and did not greet";
        if (_receiver!.Accept(PeerAddresses.ToVolume(end.Address, end.Port)) is { } endpoint)
            await CarryAsync(link, endpoint, socket);
        socket.Dispose();
    }

    private async Task CarryAsync(LinuxFrameLink link, IFrameEndpoint endpoint, Socket socket)
    {
        await Task.Yield();
        _ = await link.RunAsync(endpoint);
        _ = _links.TryRemove(link, out _);
        socket.Dispose();
    }
}
