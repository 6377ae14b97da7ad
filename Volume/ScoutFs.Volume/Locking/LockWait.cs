namespace ScoutFs.Volume.Locking;

/// <summary>One operation's wait for a cluster lock.</summary>
/// <param name="Range">What the lock covers.</param>
/// <param name="Ino">The inode that the operation needed the lock for; 0 if it was not for one inode.</param>
/// <param name="DurationNs">How long it has waited, in nanoseconds.</param>
public readonly record struct LockWait(LockRange Range, ulong Ino, long DurationNs);
