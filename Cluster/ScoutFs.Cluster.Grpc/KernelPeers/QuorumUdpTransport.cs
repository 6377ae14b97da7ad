using System;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc.Transport;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Grpc.KernelPeers;

/// <summary>Speaks with voters in the words of the Linux module: datagrams of 32 bytes (cluster §2.3).</summary>
/// <remarks>Who does not get one gets the next. Neither way needs the thread pool. Any thread.</remarks>
public sealed class QuorumUdpTransport : IDisposable
{
    // A socket that gives an error each time must not keep a processor busy.
    private static readonly TimeSpan ErrorPause = TimeSpan.FromMilliseconds(100);

    // Closing a socket does not wake whoever waits for it on every system.
    private static readonly TimeSpan ClosePollInterval = TimeSpan.FromMilliseconds(200);

    private readonly ILogger _log;
    private readonly Func<Socket> _open;
    private readonly Lock _latch = new();

    // Guarded by _latch.
    private Socket? _socket;
    private bool _isClosed;

    /// <summary>Prepares it; nothing is opened before the first message.</summary>
    /// <param name="log">Told when this machine cannot speak so.</param>
    public QuorumUdpTransport(ILogger log)
        : this(log, static () => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp))
    {
    }

    /// <summary>The same with another way to get a socket.</summary>
    internal QuorumUdpTransport(ILogger log, Func<Socket> open)
    {
        _log = log;
        _open = open;
    }

    /// <summary>Sends a message, at once or not at all.</summary>
    public void Send(in QuorumSlot to, in QuorumMessage message, ulong fsid, ulong token = 0)
    {
        if (Find() is not { } socket)
            return;
        Span<byte> datagram = stackalloc byte[QuorumMessage.WireBytes];
        message.Write(datagram, fsid, token);
        try
        {
            _ = socket.SendTo(datagram, SocketFlags.None, PeerAddresses.EndPointOf(to));
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // As good as lost on its way.
        }
    }

    /// <summary>Takes the address of a slot, and hears what comes there. If another program has the port, messages can
    /// still be sent.</summary>
    /// <param name="slot">The slot of this node.</param>
    /// <param name="hear">Told of each datagram and the IPv4 address that it came from; one at a time.</param>
    /// <returns>False: nothing will be heard, and why not has been logged.</returns>
    internal bool TryListen(in QuorumSlot slot, DatagramReceiver hear)
    {
        if (Find() is not { } socket)
            return false;
        try
        {
            socket.Bind(PeerAddresses.EndPointOf(slot));
        }
        catch (SocketException)
        {
            _log.DatagramsTaken($"{slot.AddressText}:{slot.Port}");
            return false;
        }

        HighPriorityThreads.Start("voter datagrams", () => Receive(socket, hear));
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_latch)
        {
            _isClosed = true;
            _socket?.Dispose();
        }
    }

    // A machine without IPv4 cannot have one: it is asked for once.
    private Socket? Find()
    {
        lock (_latch)
        {
            if (_isClosed || _socket is not null)
                return _socket;
            try
            {
                _socket = _open();
                _socket.Blocking = false;
            }
            catch (SocketException exception)
            {
                _isClosed = true;
                _log.HeartbeatsImpossible(exception.Message);
            }

            return _socket;
        }
    }

    private static void Receive(Socket socket, DatagramReceiver hear)
    {
        // One byte more, so that a datagram that is too long does not look like a good one.
        byte[] buffer = new byte[QuorumMessage.WireBytes + 1];
        EndPoint from = new IPEndPoint(IPAddress.Any, 0);
        while (true)
        {
            try
            {
                if (!socket.Poll(ClosePollInterval, SelectMode.SelectRead))
                    continue;
                int bytes = socket.ReceiveFrom(buffer, ref from);
                hear(buffer.AsSpan(0, bytes), ((IPEndPoint)from).Address);
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.MessageSize)
            {
                // Windows says so of a datagram that is longer than the buffer.
                hear(buffer, IPAddress.None);
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionReset)
            {
                // Windows says so here when nobody was there for what was sent last.
            }
            catch (SocketException)
            {
                Thread.Sleep(ErrorPause);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }
}

/// <summary>Takes a datagram.</summary>
internal delegate void DatagramReceiver(ReadOnlySpan<byte> datagram, IPAddress from);
