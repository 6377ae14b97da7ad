using ScoutFs.Volume.Locking;

namespace ScoutFs.Cluster.FileLocks;

/// <summary>What a file lock call is waiting for. The values are those of the wire.</summary>
public enum FileLockWait : byte
{
    /// <summary>Nothing: the lock is held.</summary>
    None = 0,

    /// <summary>A conflicting lock.</summary>
    Holder = 1,

    /// <summary>A mount that was asked for its locks on the file, and has neither responded nor been fenced.</summary>
    HolderReply = 2,

    /// <summary>Mounts that have neither reported their locks to a new leader nor been fenced.</summary>
    Recovery = 3,

    /// <summary>A response from the leader, or its election.</summary>
    Leader = 4,
}

/// <summary>A file lock that an application on this mount holds or waits for.</summary>
/// <param name="Lock">The lock.</param>
/// <param name="Wait">What the call is waiting for.</param>
/// <param name="Blocker">The conflicting lock for Holder; only its mount is set for HolderReply.</param>
public readonly record struct FileLockEntry(FileLock Lock, FileLockWait Wait, FileLock Blocker);
