using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Locking;

/// <summary>Sends a mount's lock messages to the leader. Implemented by the Cluster layer.</summary>
/// <remarks>
/// Calls only queue a message; they never wait or call back. A mount's messages are delivered in call order. Called
/// with the mount lock held. Calls have no effect after the mount is isolated.
/// </remarks>
public interface ILockTransport
{
    /// <summary>The leader runs the kernel module, and so invalidates a lock right after granting it.</summary>
    bool IsLedByLinux => false;

    /// <summary>Requests a mode; the grant arrives later at <see cref="ILockMessages.OnGrant"/>.</summary>
    void Request(in WireLock request);

    /// <summary>Responds to an invalidation that arrived at <see cref="ILockMessages.OnInvalidate"/>.</summary>
    void AckInvalidation(ulong requestId, in WireLock answer);

    /// <summary>Responds to <see cref="ILockMessages.OnRecover"/>. An empty response ends the recovery.</summary>
    void ReplyToRecovery(ulong requestId, ReadOnlySpan<WireLock> locks);
}

/// <summary>Lock messages that arrive at a mount, in the order in which the leader sent them.</summary>
/// <remarks>Calls do not wait. Responses are sent through <see cref="ILockTransport"/>, immediately or later.</remarks>
public interface ILockMessages
{
    /// <summary>The mount's one outstanding request for this key has been granted.</summary>
    void OnGrant(in WireLock grant);

    /// <summary>The leader requests a downgrade to the message's new mode.</summary>
    void OnInvalidate(ulong requestId, in WireLock request);

    /// <summary>A new leader requests up to 22 held locks, starting at a key.</summary>
    void OnRecover(ulong requestId, in ItemKey from);
}
