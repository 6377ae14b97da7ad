using System.Threading.Tasks;

namespace ScoutFs.Volume.Locking;

/// <summary>The work that must finish before a lock is downgraded. Implemented by the Mounting layer.</summary>
public interface ILockInvalidation
{
    /// <summary>
    /// Commits the changes made under the lock and invalidates cached state that the new mode does not cover.
    /// </summary>
    /// <remarks>Called without the mount lock, after the last user of the old mode has left. Errors isolate the mount
    /// and are not returned, because the leader needs a response in any case.</remarks>
    /// <param name="clusterLock">The lock, whose mode is already the new one.</param>
    /// <param name="from">The old mode.</param>
    /// <param name="to">The new mode.</param>
    ValueTask InvalidateAsync(ClusterLock clusterLock, LockMode from, LockMode to);
}
