using System;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Linq;
using System.Net;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Simulates a quorum member that runs the Linux kernel module.</summary>
/// <remarks>
/// <para>It follows the leader whose heartbeats arrive by UDP, votes for the first candidate that asks, and starts an
/// election when the test says so.</para>
/// <para>It encodes and decodes datagrams itself, so that both sides cannot share a bug.</para>
/// </remarks>
internal sealed class LinuxMember : IAsyncDisposable
{
    private const ulong Rid = 0x11c0ffee;
    private const int TermAt = 16, KindAt = 24, FromAt = 25, CrcAt = 28, DatagramBytes = 32;
    private const byte RequestVote = 0, Vote = 1, Heartbeat = 2;

    private readonly IBlockDevice _meta;
    private readonly LoopbackSlots _slots;
    private readonly int _nr;
    private readonly ulong _fsid;
    private readonly CancellationTokenSource _end = new();
    private readonly Task _life;
    private readonly ConcurrentQueue<(ulong Terms, TaskCompletionSource Done)> _elections = new();
    private int _countHeartbeats;
    private ulong _term;
    private ulong _votedIn;

    /// <summary>Starts it.</summary>
    /// <param name="meta">Metadata device.</param>
    /// <param name="slots">Addresses.</param>
    /// <param name="nr">Its slot.</param>
    /// <param name="fsid">Volume.</param>
    /// <param name="term">Greatest term of the volume's quorum blocks.</param>
    public LinuxMember(IBlockDevice meta, LoopbackSlots slots, int nr, ulong fsid, ulong term)
    {
        (_meta, _slots, _nr, _fsid, _term) = (meta, slots, nr, fsid, term);
        _life = Task.Run(LiveAsync);
    }

    /// <summary>Its term.</summary>
    public ulong Term => Volatile.Read(ref _term);

    /// <summary>Waits for the heartbeats that keep it from starting an election: valid ones of its term.</summary>
    public Task FollowAsync(int heartbeats)
    {
        // Those that have queued up do not show that more are coming.
        int? first = null;
        return TestPeer.UntilAsync(
            () =>
            {
                int count = Volatile.Read(ref _countHeartbeats);
                first ??= _slots.SocketOf(_nr).Available == 0 ? count : null;
                return count >= first + heartbeats;
            },
            "heartbeats");
    }

    /// <summary>Stands for election, so many terms ahead of its own.</summary>
    public Task StandAsync(ulong terms)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _elections.Enqueue((terms, done));
        return done.Task.WaitAsync(GrpcCluster.Token);
    }

    public async ValueTask DisposeAsync()
    {
        if (_life.IsCompleted)
            return;
        await _end.CancelAsync();
        await _life;
        _end.Dispose();
    }

    private async Task LiveAsync()
    {
        await LinuxRecords.WriteAsync(_meta, _nr, Rid, QuorumEventKind.Begin, _term);
        var socket = _slots.SocketOf(_nr);
        while (!_end.IsCancellationRequested)
        {
            if (socket.Available > 0)
            {
                byte[] datagram = new byte[100];
                int length = await socket.ReceiveAsync(datagram);
                ulong term = BinaryPrimitives.ReadUInt64LittleEndian(datagram.AsSpan(TermAt));
                if (!IsValid(datagram.AsSpan(0, length)) || term < _term)
                    continue;
                if (term > _term)
                    await AdoptAsync(term);
                if (datagram[KindAt] == RequestVote && _votedIn < _term)
                {
                    _votedIn = _term;
                    Send(Vote, datagram[FromAt]);
                }

                if (datagram[KindAt] == Heartbeat)
                    _ = Interlocked.Increment(ref _countHeartbeats);
                continue;
            }

            if (_elections.TryDequeue(out var election))
            {
                await AdoptAsync(_term + election.Terms);
                _votedIn = _term;
                foreach (var slot in _slots.All.Where(slot => slot.Nr != _nr))
                    Send(RequestVote, slot.Nr);
                election.Done.SetResult();
            }

            await Task.Delay(5);
        }
    }

    private Task AdoptAsync(ulong term)
    {
        Volatile.Write(ref _term, term);
        return LinuxRecords.WriteAsync(_meta, _nr, Rid, QuorumEventKind.Term, term);
    }

    private bool IsValid(ReadOnlySpan<byte> datagram) => datagram.Length == DatagramBytes
        && BinaryPrimitives.ReadUInt32LittleEndian(datagram[CrcAt..]) == Crc32C.Compute(datagram[..CrcAt])
        && BinaryPrimitives.ReadUInt64LittleEndian(datagram) == _fsid
        && datagram[KindAt] <= 3 && datagram[FromAt] != _nr && datagram[FromAt] < _slots.All.Count;

    private void Send(byte kind, int to)
    {
        byte[] datagram = new byte[DatagramBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(datagram, _fsid);
        BinaryPrimitives.WriteUInt64LittleEndian(datagram.AsSpan(TermAt), _term);
        (datagram[KindAt], datagram[FromAt]) = (kind, (byte)_nr);
        BinaryPrimitives.WriteUInt32LittleEndian(datagram.AsSpan(CrcAt), Crc32C.Compute(datagram.AsSpan(0, CrcAt)));
        var slot = _slots.All[to];
        _ = _slots.SocketOf(_nr).SendTo(datagram, new IPEndPoint(IPAddress.Parse(slot.AddressText), slot.Port));
    }
}
