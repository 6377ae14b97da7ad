using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Locks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Benchmarks;

/// <summary>Mounts that hold many locks and report them to successive new leaders.</summary>
internal sealed class LockHolders : ILockServerPort
{
    private readonly Dictionary<ulong, Holder> _mounts = [];
    private readonly Queue<(ulong Rid, ItemKey From)> _asked = [];
    private LockServer? _server;
    private ulong _seq;

    /// <summary>Creates mounts that each hold the given number of locks.</summary>
    public static async Task<LockHolders> CreateAsync(int mounts, int locks)
    {
        var all = new LockHolders();
        for (ulong rid = 1; rid <= (ulong)mounts; rid++)
        {
            var holder = new Holder(all, rid);
            await holder.TakeAsync(locks);
            all._mounts.Add(rid, holder);
        }

        return all;
    }

    /// <summary>Runs lock recovery on a new leader.</summary>
    /// <returns>The number of locks that it recovered.</returns>
    public int Recover()
    {
        _server = new LockServer(this);
        foreach (ulong rid in _mounts.Keys)
            _server.ExpectRecovery(rid);
        foreach (ulong rid in _mounts.Keys)
            _server.StartRecovery(rid);
        while (_asked.TryDequeue(out var asked))
            _mounts[asked.Rid].Locks.OnRecover(requestId: 0, asked.From);
        Invariant.Require(!_server.IsRecovering);
        return _server.LockCount;
    }

    ulong ILockServerPort.NextSeq() => ++_seq;

    void ILockServerPort.RaiseSeq(ulong seq) => _seq = Math.Max(_seq, seq);

    void ILockServerPort.SendGrant(ulong rid, ulong requestId, in WireLock grant) => throw new NotSupportedException();

    void ILockServerPort.SendInvalidation(ulong rid, in WireLock request) => throw new NotSupportedException();

    void ILockServerPort.SendRecoverRequest(ulong rid, in ItemKey from) => _asked.Enqueue((rid, from));

    void ILockServerPort.RecoveryEnded(ulong rid, bool isLast)
    {
        // Nothing waits for it in this benchmark.
    }

    private sealed class Holder : ILockTransport, ILockInvalidation
    {
        private readonly Lock _gate = new();
        private readonly LockHolders _all;
        private readonly ulong _rid;

        public Holder(LockHolders all, ulong rid)
        {
            _all = all;
            _rid = rid;
            Locks = new LockClient(_gate, this, this, idleLimit: 100_000, TimeProvider.System, new Counters());
        }

        public LockClient Locks { get; }

        public async Task TakeAsync(int count)
        {
            for (int i = 0; i < count; i++)
            {
                var range = LockRange.InodeGroup((((ulong)i * 100) + _rid) * FormatConstants.LockGroupSize);
                var taken = Locks.WaitAsync(range, LockMode.Write, CancellationToken.None);
                lock (_gate)
                    Locks.OnGrant(new WireLock { Key = range.Start, WriteSeq = 1, NewMode = (byte)LockMode.Write });
                _ = await taken;
            }
        }

        public void Request(in WireLock request)
        {
            // The lock is granted immediately.
        }

        public void AckInvalidation(ulong requestId, in WireLock answer) => throw new NotSupportedException();

        public void ReplyToRecovery(ulong requestId, ReadOnlySpan<WireLock> locks) =>
            Invariant.Require(_all._server!.OnRecoverReply(_rid, locks) == FsError.None);

        public ValueTask InvalidateAsync(ClusterLock clusterLock, LockMode from, LockMode to) => default;
    }
}
