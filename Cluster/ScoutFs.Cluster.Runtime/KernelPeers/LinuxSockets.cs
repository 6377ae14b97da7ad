using System;
using System.Buffers.Binary;
using System.Net.Sockets;
using ScoutFs.Cluster.Runtime.Transport;

namespace ScoutFs.Cluster.Runtime.KernelPeers;

/// <summary>Configures connections to kernel-module nodes with the same socket options as those nodes use.</summary>
internal static class LinuxSockets
{
    // TCP_USER_TIMEOUT in milliseconds, and TCP_MAXRT in seconds: .NET has no names for them.
    private const int LinuxUserTimeout = 18;
    private const int WindowsMaxRetransmission = 5;
    private const int Probes = 3;

    // Windows before version 1703, and so Server 2016, always sends this many and refuses TCP_KEEPCNT.
    private const int FixedWindowsProbes = 10;

    /// <summary>Makes the connection fail when the peer is unresponsive for <see cref="NetworkTiming.LinuxTimeout"/>,
    /// whether or not data is in flight.</summary>
    public static void Prepare(Socket socket)
    {
        int silenceSeconds = (int)NetworkTiming.LinuxTimeout.TotalSeconds;
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        SetKeepAlive(silenceSeconds, (name, number) => socket.SetSocketOption(SocketOptionLevel.Tcp, name, number));
        Span<byte> value = stackalloc byte[sizeof(int)];
        bool isWindows = OperatingSystem.IsWindows();
        BinaryPrimitives.WriteInt32LittleEndian(value, isWindows ? silenceSeconds : silenceSeconds * 1000);
        socket.SetRawSocketOption(
            (int)SocketOptionLevel.Tcp, isWindows ? WindowsMaxRetransmission : LinuxUserTimeout, value);
    }

    /// <summary>Schedules the keepalive probes so that the last one fails when the timeout expires.</summary>
    /// <param name="silenceSeconds">How long the peer may be unresponsive.</param>
    /// <param name="setOption">Sets an option of the TCP level.</param>
    public static void SetKeepAlive(int silenceSeconds, Action<SocketOptionName, int> setOption)
    {
        int probes = Probes;
        try
        {
            setOption(SocketOptionName.TcpKeepAliveRetryCount, probes);
        }
        catch (SocketException exception) when (exception.SocketErrorCode is SocketError.ProtocolOption
            or SocketError.InvalidArgument)
        {
            probes = FixedWindowsProbes;
        }

        setOption(SocketOptionName.TcpKeepAliveTime, silenceSeconds - probes);
        setOption(SocketOptionName.TcpKeepAliveInterval, 1);
    }
}
