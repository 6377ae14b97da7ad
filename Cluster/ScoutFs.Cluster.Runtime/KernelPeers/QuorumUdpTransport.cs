using System;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Runtime.KernelPeers;

/// <summary>Sends and receives quorum messages in the kernel module's format: UDP datagrams of 32 bytes.</summary>
/// <remarks>Lost datagrams are not resent. Neither direction uses the thread pool. Thread-safe.</remarks>
public sealed class QuorumUdpTransport : IDisposable
{
    // A socket that fails persistently must not keep a CPU busy.
    private static readonly TimeSpan ErrorBackoff = TimeSpan.FromMilliseconds(100);

    // On some operating systems, closing a socket does not wake a thread that is polling it.
    private static readonly TimeSpan ClosePollInterval = TimeSpan.FromMilliseconds(200);

    private readonly ILogger _log;
    private readonly Func<Socket> _open;
    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private Socket? _socket;
    private bool _isClosed;

    /// <summary>Creates the transport; the socket is opened on first use.</summary>
    /// <param name="log">Receives a warning if this host cannot use UDP.</param>
    public QuorumUdpTransport(ILogger log)
        : this(log, static () => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp))
    {
    }

    /// <summary>Creates the transport with a custom socket factory.</summary>
    internal QuorumUdpTransport(ILogger log, Func<Socket> open)
    {
        _log = log;
        _open = open;
    }

    /// <summary>Sends a message without blocking; drops it if that fails.</summary>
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
            // Treat it as a lost datagram.
        }
    }

    /// <summary>Binds to a slot's address and starts receiving. If another process has the port, sending still
    /// works.</summary>
    /// <param name="slot">The slot of this node.</param>
    /// <param name="hear">Receives each datagram and its IPv4 source address, one at a time.</param>
    /// <returns>False if nothing can be received; the reason has been logged.</returns>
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
        lock (_mutex)
        {
            _isClosed = true;
            _socket?.Dispose();
        }
    }

    // Opening fails on a host without IPv4, so it is attempted only once.
    private Socket? Find()
    {
        lock (_mutex)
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
        // One extra byte, so that an oversized datagram is not truncated to a valid length.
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
                // Windows reports this for a datagram that is longer than the buffer.
                hear(buffer, IPAddress.None);
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionReset)
            {
                // Windows reports this when an earlier datagram was sent to a closed port.
            }
            catch (SocketException)
            {
                Thread.Sleep(ErrorBackoff);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }
}

/// <summary>Receives a datagram.</summary>
internal delegate void DatagramReceiver(ReadOnlySpan<byte> datagram, IPAddress from);
