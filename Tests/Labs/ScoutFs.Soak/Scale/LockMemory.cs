using System;
using ScoutFs.Cluster.Locks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Scale;

/// <summary>Measures the leader's memory for locks that are each held by one mount, the most expensive case.</summary>
internal sealed class LockMemory : ILockServerPort
{
    private long _grants;

    public static long BytesPerLock(int mounts, int locksPerMount)
    {
        long before = GC.GetTotalMemory(forceFullCollection: true);
        var port = new LockMemory();
        var server = new LockServer(port);
        for (ulong nr = 0; nr < (ulong)(mounts * locksPerMount); nr++)
        {
            var key = LockRange.InodeGroup(nr * FormatConstants.LockGroupSize).Start;
            var request = new WireLock { Key = key, NewMode = (byte)LockMode.Read };
            _ = server.OnRequest(1 + (nr % (ulong)mounts), nr, request);
        }

        long bytes = GC.GetTotalMemory(forceFullCollection: true) - before;
        Invariant.Require(port._grants == mounts * locksPerMount);
        return bytes / server.LockCount;
    }

    public ulong NextSeq() => 1;

    public void RaiseSeq(ulong seq) => throw new NotSupportedException();

    public void SendGrant(ulong rid, ulong requestId, in WireLock grant) => _grants++;

    public void SendInvalidation(ulong rid, in WireLock request) => throw new NotSupportedException();

    public void SendRecoverRequest(ulong rid, in ItemKey from) => throw new NotSupportedException();

    public void RecoveryEnded(ulong rid, bool isLast) => throw new NotSupportedException();
}
