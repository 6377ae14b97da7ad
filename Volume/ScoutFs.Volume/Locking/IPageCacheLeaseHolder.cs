using System.Threading.Tasks;

namespace ScoutFs.Volume.Locking;

/// <summary>A cache outside the engine that keeps using data read under a lock without reacquiring the lock: the OS
/// page cache of mapped files. Implemented by the front ends.</summary>
public interface IPageCacheLeaseHolder
{
    /// <summary>Writes back the dirty pages under a lock and invalidates the rest, because another mount wants the
    /// lock.</summary>
    /// <remarks>Called without the mount lock. Until the task completes, local operations may use the lock in its
    /// current mode, but no new lease is granted. The implementation may therefore wait for writes within the lock's
    /// range, but not for a new lease or for other inodes. It must not throw.</remarks>
    /// <param name="range">What the lock covers.</param>
    Task FlushAndDropAsync(LockRange range);
}
