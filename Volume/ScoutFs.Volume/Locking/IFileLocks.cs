using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Locking;

/// <summary>The outcome of a file lock call. The values are those of the wire.</summary>
public enum FileLockResult : byte
{
    /// <summary>The lock was granted; for a test, it would be.</summary>
    Granted = 0,

    /// <summary>Another owner holds a conflicting lock.</summary>
    Conflict = 1,

    /// <summary>Waiting would complete a cycle of processes that wait for each other's POSIX locks.</summary>
    Deadlock = 2,

    /// <summary>The call was canceled.</summary>
    Cancelled = 3,

    /// <summary>The mount requires cluster-wide locks, and the leader does not support them.</summary>
    Unavailable = 4,

    /// <summary>The mount is isolated or unmounting, and holds no locks any more.</summary>
    Isolated = 5,
}

/// <summary>flock, POSIX and OFD locks between all mounts of a volume; see docs/internals/locking.md.</summary>
/// <remarks>Thread-safe. A call on a file that is delegated to the mount completes synchronously and does not allocate,
/// unless it has to wait.</remarks>
public interface IFileLocks
{
    /// <summary>ID of this mount, as in <see cref="FileLock.Rid"/>.</summary>
    ulong Rid { get; }

    /// <summary>Takes a lock, which replaces its owner's locks in that range.</summary>
    /// <param name="wanted">A read or write lock.</param>
    /// <param name="waits">Waits for conflicting locks instead of returning Conflict. Every call may wait for an
    /// election, or for the fence of a mount that does not respond.</param>
    /// <param name="cancellationToken">Cancels the wait; the lock may still be granted instead.</param>
    /// <returns>The result, and for Conflict a lock that conflicts.</returns>
    ValueTask<(FileLockResult Result, FileLock Holder)> LockAsync(
        FileLock wanted, bool waits, CancellationToken cancellationToken);

    /// <summary>Finds a lock that conflicts with the given one; the holder is valid if the result is
    /// Conflict.</summary>
    ValueTask<(FileLockResult Result, FileLock Holder)> TestAsync(FileLock wanted, CancellationToken cancellationToken);

    /// <summary>Releases an owner's locks in a range; the mode is ignored.</summary>
    /// <returns>Completes once other mounts can take them, or when the mount has no connection to a leader. Later calls
    /// on this mount take effect after this one even if it is not awaited.</returns>
    ValueTask UnlockAsync(FileLock range);
}
