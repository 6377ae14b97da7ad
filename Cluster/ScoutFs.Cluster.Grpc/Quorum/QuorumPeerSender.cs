using System;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using ScoutFs.Cluster.Grpc.Transport;
using ScoutFs.Cluster.Grpc.Wire;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Quorum;

/// <summary>Sends messages to the voter of one slot: one at a time, the newest only, none that is old.</summary>
/// <remarks>Nothing is ever sent twice or told to have failed: voters live with losses. Any thread.</remarks>
internal sealed class QuorumPeerSender : IDisposable
{
    private readonly GrpcChannel _channel;
    private readonly Peers.PeersClient _calls;
    private readonly ulong _fsid;
    private readonly NetworkErrorLog _journal;
    private readonly ulong _token = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;
    private readonly Lock _latch = new();

    // Guarded by _latch.
    private QuorumMessage? _next;
    private long _since;
    private TaskCompletionSource? _sending;
    private bool _isClosed;

    // Written by whoever sends.
    private volatile bool _hasAnswered;

    /// <summary>Creates the line; it connects with the first message.</summary>
    public QuorumPeerSender(GrpcChannel channel, ulong fsid, NetworkErrorLog journal)
    {
        _channel = channel;
        _calls = new Peers.PeersClient(channel);
        _fsid = fsid;
        _journal = journal;
    }

    /// <summary>Number by which the voter knows datagrams of this node; 0: it has not been told.</summary>
    public ulong Token => _hasAnswered ? _token : 0;

    /// <summary>Sends a message as soon as the last one has arrived, in place of any that still waits.</summary>
    public void Send(in QuorumMessage message)
    {
        lock (_latch)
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

        // Not on the thread of the voter.
        _ = Task.Run(SendAllAsync);
    }

    /// <summary>Completes when all messages so far have arrived, or are too old.</summary>
    public Task DrainAsync()
    {
        lock (_latch)
            return _sending?.Task ?? Task.CompletedTask;
    }

    /// <summary>Sends nothing from now on.</summary>
    public void Dispose()
    {
        lock (_latch)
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
                // While there is no connection the message waits for one, and dies waiting.
                using var call = _calls.DeliverAsync(
                    ToWire(message), new CallOptions(cancellationToken: timeout.Token));
                _ = await call;
                _hasAnswered = true;
            }
            catch (Exception)
            {
                // Whatever it was: the next message must find the line free.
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
        lock (_latch)
        {
            // Where nobody has been so far, the next heartbeat is as good.
            bool isProbe = !_hasAnswered && _next?.Kind == QuorumMessageKind.Heartbeat;
            life = (isProbe ? QuorumMember.HeartbeatInterval : NetworkTiming.MessageLife)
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
            _journal.Counters.Add(Counter.QuorumSendHeartbeatDropped);
    }
}
