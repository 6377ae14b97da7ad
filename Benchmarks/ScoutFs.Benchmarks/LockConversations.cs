using System;
using System.Collections.Generic;
using ScoutFs.Cluster.Locks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Benchmarks;

/// <summary>A lock server whose mounts respond to every invalidation immediately.</summary>
internal sealed class LockConversations : ILockServerPort
{
    private readonly LockServer _server;
    private readonly Queue<(ulong Rid, WireLock Message)> _asked = [];
    private ulong _seq;
    private ulong _requests;
    private long _grants;

    /// <summary>Creates a server without locks.</summary>
    public LockConversations() => _server = new LockServer(this);

    /// <summary>Requests a lock for a mount and completes the grant.</summary>
    /// <param name="mount">Number of the mount, from 0.</param>
    /// <param name="index">Number of the lock, from 0.</param>
    /// <param name="mode">The requested mode.</param>
    public void Ask(int mount, int index, LockMode mode)
    {
        long before = _grants;
        var range = LockRange.InodeGroup((ulong)index * FormatConstants.LockGroupSize);
        var request = new WireLock { Key = range.Start, NewMode = (byte)mode };
        var error = _server.OnRequest((ulong)mount + 1, ++_requests, request);
        while (_asked.TryDequeue(out var asked))
            error = error == FsError.None ? _server.OnInvalidationAck(asked.Rid, asked.Message) : error;
        Invariant.Require(error == FsError.None && _grants == before + 1);
    }

    ulong ILockServerPort.NextSeq() => ++_seq;

    void ILockServerPort.RaiseSeq(ulong seq) => _seq = Math.Max(_seq, seq);

    void ILockServerPort.SendGrant(ulong rid, ulong requestId, in WireLock grant) => _grants++;

    void ILockServerPort.SendInvalidation(ulong rid, in WireLock request) => _asked.Enqueue((rid, request));

    void ILockServerPort.SendRecoverRequest(ulong rid, in ItemKey from) => throw new NotSupportedException();

    void ILockServerPort.RecoveryEnded(ulong rid, bool isLast) => throw new NotSupportedException();
}
