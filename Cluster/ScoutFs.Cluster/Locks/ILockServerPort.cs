using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Locks;

/// <summary>The lock server's outgoing interface, implemented by the sessions.</summary>
/// <remarks>
/// Calls only enqueue: they never block or reenter the lock server. Messages to one mount are sent in call order.
/// Messages to a mount without a session are dropped; that is not an error, because the mount will be reclaimed.
/// </remarks>
public interface ILockServerPort
{
    /// <summary>Issues the next seq, for a grant that allows writing.</summary>
    ulong NextSeq();

    /// <summary>Ensures that later seqs are greater than this one, which a mount holds.</summary>
    void RaiseSeq(ulong seq);

    /// <summary>Responds to a mount's lock request with a grant.</summary>
    void SendGrant(ulong rid, ulong requestId, in WireLock grant);

    /// <summary>Asks a mount to downgrade a lock.</summary>
    void SendInvalidation(ulong rid, in WireLock request);

    /// <summary>Asks a mount for the locks it holds, starting at a key.</summary>
    void SendRecoverRequest(ulong rid, in ItemKey from);

    /// <summary>Reports that a mount's locks have been recovered, or dropped because it was reclaimed.</summary>
    /// <param name="rid">The mount.</param>
    /// <param name="isLast">No other mount's locks are still unknown.</param>
    void RecoveryEnded(ulong rid, bool isLast);
}
