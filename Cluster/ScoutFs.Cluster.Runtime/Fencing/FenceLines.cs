using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using Grpc.Net.Client;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Runtime.Fencing;

/// <summary>The connections over which a node sends its fence and storage reports, one for each quorum slot.
/// Thread-safe.</summary>
internal sealed class FenceLines(NodeDialer dialer) : IDisposable
{
    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<QuorumSlot, GrpcChannel> _channels = [];
    private bool _isClosed;

    /// <summary>Sends a report.</summary>
    /// <returns>The report of the other node; null: it is down, late, or runs an earlier release.</returns>
    public async Task<T?> ExchangeAsync<T>(
        QuorumSlot to, Func<Peers.PeersClient, CallOptions, AsyncUnaryCall<T>> send, TimeSpan timeout)
        where T : class
    {
        GrpcChannel? channel;
        lock (_mutex)
        {
            if (_isClosed || !dialer.MayReach(to))
                return null;
            if (!_channels.TryGetValue(to, out channel))
                _channels[to] = channel = dialer.Open(to);
        }

        try
        {
            using var limit = new CancellationTokenSource(timeout);
            using var call = send(new Peers.PeersClient(channel), new CallOptions(cancellationToken: limit.Token));
            return await call;
        }
        catch (Exception exception) when (exception is RpcException or ObjectDisposedException
            or OperationCanceledException)
        {
            // gRPC would back off for up to two minutes, and miss a host that has rebooted.
            if (exception is RpcException { StatusCode: StatusCode.Unavailable })
                Close(slot => slot == to);
            return null;
        }
    }

    /// <summary>Closes the connections to some slots, and aborts attempts to connect to them.</summary>
    public void Close(Func<QuorumSlot, bool> isUnwanted)
    {
        KeyValuePair<QuorumSlot, GrpcChannel>[] closing;
        lock (_mutex)
        {
            closing = [.. _channels.Where(entry => isUnwanted(entry.Key))];
            foreach (var (slot, _) in closing)
                _ = _channels.Remove(slot);
        }

        foreach (var (_, channel) in closing)
            channel.Dispose();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_mutex)
            _isClosed = true;
        Close(static _ => true);
    }
}
