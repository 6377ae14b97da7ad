using System;
using System.Buffers;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Runtime.Transport;

namespace ScoutFs.Cluster.Runtime.Liveness;

/// <summary>The ports at which the hosts of other mounts accept connections for as long as their processes run
/// (docs/internals/protocol.md). Thread-safe.</summary>
internal sealed class PortProbes(NodeDialer dialer) : IDisposable
{
    private const int MaxVerifications = 3;

    // SIO_TCP_INITIAL_RTO. By default, Windows retries a refused connection for up to two seconds.
    private const int InitialRtoControl = unchecked((int)0x98000011);

    // TCP_INITIAL_RTO_PARAMETERS: the default round-trip time, and no SYN retransmissions.
    private static readonly byte[] NoRetransmissions = [0xff, 0xff, 0xfe, 0];

    private static readonly byte[] Greeting = [.. "PROBE\n"u8];

    // Longer than one retransmission of the SYN, and much shorter than a reboot.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1.5);

    // Longer than a leader waits for any mount.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(15);

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, Target> _targets = [];
    private Socket? _listener;

    /// <summary>Whether the first bytes of a connection are those of a probe.</summary>
    public static bool IsProbe(in ReadOnlySequence<byte> bytes) =>
        new SequenceReader<byte>(bytes).IsNext(Greeting);

    /// <summary>Accepts and closes connections at a free port, for a node without a quorum slot.</summary>
    /// <returns>The port; 0 if listening failed, which leaves this node to the timeouts.</returns>
    public int Listen(IPAddress address)
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            listener.Bind(new IPEndPoint(address, 0));
            listener.Listen();
        }
        catch (SocketException)
        {
            listener.Dispose();
            return 0;
        }

        _listener = listener;
        _ = AcceptAsync(listener);
        return ((IPEndPoint)listener.LocalEndPoint!).Port;
    }

    /// <summary>Records the port that a mount has announced, and checks that it accepts connections.</summary>
    public void Learn(ulong rid, IPAddress? address, uint port)
    {
        if (address is null || port is 0 or > IPEndPoint.MaxPort)
            return;
        Target? target;
        lock (_mutex)
        {
            long now = Environment.TickCount64;
            if (!_targets.TryGetValue(rid, out target))
            {
                foreach (var old in _targets.Where(one => now - one.Value.SeenMs > Retention.TotalMilliseconds)
                    .ToArray())
                {
                    _ = _targets.Remove(old.Key);
                }

                _targets.Add(rid, target = new Target(new IPEndPoint(address.MapToIPv4(), (int)port)));
            }

            target.SeenMs = now;
            if (target.HasAccepted || target.VerificationCount == MaxVerifications)
                return;
            target.VerificationCount++;
        }

        _ = VerifyAsync(target);
    }

    /// <summary>Whether a mount's port has accepted a connection from this node. A firewall may refuse all.</summary>
    public bool Knows(ulong rid)
    {
        lock (_mutex)
            return _targets.TryGetValue(rid, out var target) && target.HasAccepted;
    }

    /// <summary>Connects to a mount's port, and disconnects.</summary>
    public async Task<ProbeResult> ProbeAsync(ulong rid)
    {
        Target? target;
        lock (_mutex)
            target = _targets.GetValueOrDefault(rid);
        return target is null ? ProbeResult.NoAnswer : await ProbeAsync(target.EndPoint);
    }

    /// <inheritdoc/>
    public void Dispose() => _listener?.Dispose();

    private static async Task AcceptAsync(Socket listener)
    {
        while (true)
        {
            try
            {
                (await listener.AcceptAsync()).Dispose();
            }
            catch (SocketException)
            {
                // The port must stay open while the node runs, even if the process is out of file descriptors.
                await Task.Delay(Timeout);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private static void DisableRetransmissions(Socket socket)
    {
        try
        {
            if (OperatingSystem.IsWindows())
                _ = socket.IOControl(InitialRtoControl, NoRetransmissions, null);
        }
        catch (SocketException)
        {
            // A refusal may then come too late to count, and the timeouts apply.
        }
    }

    private async Task VerifyAsync(Target target)
    {
        bool isAccepted = await ProbeAsync(target.EndPoint) == ProbeResult.Accepted;
        lock (_mutex)
            target.HasAccepted |= isAccepted;
    }

    private async Task<ProbeResult> ProbeAsync(IPEndPoint to)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        var result = ProbeResult.NoAnswer;
        try
        {
            await using var stream = await dialer.ConnectAsync(to, DisableRetransmissions, timeout.Token);
            result = ProbeResult.Accepted;
            _ = await stream.Socket.SendAsync(Greeting, timeout.Token);
        }
        catch (SocketException exception) when (result == ProbeResult.NoAnswer)
        {
            // A listener that closes resets the connections in its backlog.
            return exception.SocketErrorCode switch
            {
                SocketError.ConnectionRefused => ProbeResult.Refused,
                SocketError.ConnectionReset => ProbeResult.Accepted,
                _ => ProbeResult.NoAnswer,
            };
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException
            or System.IO.IOException)
        {
            // Only the connection attempt matters.
        }

        return result;
    }

    // Guarded by _mutex.
    private sealed class Target(IPEndPoint endPoint)
    {
        public IPEndPoint EndPoint { get; } = endPoint;

        public long SeenMs { get; set; }

        public int VerificationCount { get; set; }

        public bool HasAccepted { get; set; }
    }
}
