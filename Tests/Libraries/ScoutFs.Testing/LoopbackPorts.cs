using System;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ScoutFs.Testing;

/// <summary>TCP ports for servers that a test starts later, and perhaps several times. Thread-safe.</summary>
/// <remarks>A port that is merely found free can be given to any other process before the server binds it. Linux never
/// assigns a port that a socket is bound to, but lets a server with SO_REUSEADDR, which .NET always sets, listen on it.
/// Until then connections are refused as usual. Windows has no equivalent, so the port is released there.</remarks>
public static class LoopbackPorts
{
    private static readonly ConcurrentBag<Socket> Reservations = [];

    /// <summary>Reserves different ports on 127.0.0.1 until this process exits.</summary>
    public static ushort[] Reserve(int count)
    {
        var sockets = new Socket[count];
        ushort[] ports = new ushort[count];
        for (int i = 0; i < count; i++)
        {
            sockets[i] = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            sockets[i].Bind(new IPEndPoint(IPAddress.Loopback, 0));
            ports[i] = (ushort)((IPEndPoint)sockets[i].LocalEndPoint!).Port;
        }

        foreach (var socket in sockets)
        {
            if (OperatingSystem.IsLinux())
                Reservations.Add(socket);
            else
                socket.Dispose();
        }

        return ports;
    }
}
