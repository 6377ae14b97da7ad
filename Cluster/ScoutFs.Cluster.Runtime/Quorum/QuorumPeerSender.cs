using System;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Quorum;

/// <summary>Sends messages to the voter of one slot, one at a time. Drops superseded and expired messages.</summary>
/// <remarks>Never retries or reports failures, because the election protocol tolerates loss. Thread-safe.</remarks>
internal sealed class QuorumPeerSender : IDisposable
{
    private readonly GrpcChannel _channel;
    private readonly Peers.PeersClient _calls;
    private readonly ulong _fsid;
    private readonly NetworkErrorLog _errorLog;
    private readonly ulong _token = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;
    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private QuorumMessage? _next;
    private long _since;
    private TaskCompletionSource? _sending;
    private bool _isClosed;

    // Written only by the send loop.
    private volatile bool _hasAnswered;

    /// <summary>Creates the sender; the first message connects.</summary>
    public QuorumPeerSender(GrpcChannel channel, ulong fsid, NetworkErrorLog errorLog)
    {
        _channel = channel;
        _calls = new Peers.PeersClient(channel);
        _fsid = fsid;
        _errorLog = errorLog;
    }

    /// <summary>Called when the voter has acknowledged a message; must not block.</summary>
    public required Action Acknowledged { get; init; }

    /// <summary>The token that authenticates this node's datagrams; 0 until the voter has received it.</summary>
    public ulong Token => _hasAnswered ? _token : 0;

    /// <summary>Queues a message behind the one in flight, replacing any that is still waiting.</summary>
    public void Send(in QuorumMessage message)
    {
        lock (_mutex)
        {
            if (_isClosed)
                return;
            CountDrop(_next);
            _next = message;
            _since = Stopwatch.GetTimestamp();
            if (_sending is not null)
                return;
            _sending = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        // Keep gRPC off the voter's thread.
        _ = Task.Run(SendAllAsync);
    }

    /// <summary>Completes when all queued messages have been delivered or have expired.</summary>
    public Task DrainAsync()
    {
        lock (_mutex)
            return _sending?.Task ?? Task.CompletedTask;
    }

    /// <summary>Stops sending.</summary>
    public void Dispose()
    {
        lock (_mutex)
        {
            _isClosed = true;
            _next = null;
        }

        _channel.Dispose();
    }

    private async Task SendAllAsync()
    {
        while (TryTake(out var message, out var life))
        {
            using var timeout = new CancellationTokenSource(life);
            try
            {
                // Without a connection, the message waits for one until it expires.
                using var call = _calls.DeliverAsync(
                    ToWire(message), new CallOptions(cancellationToken: timeout.Token));
                _ = await call;
                _hasAnswered = true;
                Acknowledged();
            }
            catch (Exception)
            {
                // No failure may block the next message.
                CountDrop(message);
            }
        }
    }

    private QuorumDatagram ToWire(in QuorumMessage message)
    {
        Span<byte> datagram = stackalloc byte[QuorumMessage.WireBytes];
        message.Write(datagram, _fsid, _token);
        return new QuorumDatagram { Datagram = ByteString.CopyFrom(datagram) };
    }

    private bool TryTake(out QuorumMessage message, out TimeSpan life)
    {
        lock (_mutex)
        {
            // If the slot has never responded, a heartbeat expires as soon as the next one is due.
            bool isProbe = !_hasAnswered && _next?.Kind == QuorumMessageKind.Heartbeat;
            life = (isProbe ? QuorumMember.HeartbeatInterval : NetworkTiming.MessageTtl)
                - Stopwatch.GetElapsedTime(_since);
            if (_next is { } next && life > TimeSpan.Zero)
            {
                message = next;
                _next = null;
                return true;
            }

            CountDrop(_next);
            _next = null;
            _sending!.SetResult();
            _sending = null;
            message = default;
            return false;
        }
    }

    private void CountDrop(in QuorumMessage? message)
    {
        if (message?.Kind == QuorumMessageKind.Heartbeat)
            _errorLog.Counters.Add(Counter.QuorumSendHeartbeatDropped);
    }
}
