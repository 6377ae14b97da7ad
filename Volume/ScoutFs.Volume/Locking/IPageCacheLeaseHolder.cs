using System.Threading.Tasks;

namespace ScoutFs.Volume.Locking;

/// <summary>Somebody outside the engine who goes on using what it got under a lock, without asking again: the system's
/// pages of mapped files. Port of this layer, implemented by front ends.</summary>
public interface IPageCacheLeaseHolder
{
    /// <summary>Another mount wants a lock: hands over what was changed under it, and drops the rest.</summary>
    /// <remarks>Called without the mount's gate. Until it has completed every operation here may use the lock as it is,
    /// and nobody can borrow it. So this may wait for writes to what the lock covers, but neither for a new loan nor
    /// for other inodes. It throws nothing.</remarks>
    /// <param name="range">What the lock covers.</param>
    Task GiveBackAsync(LockRange range);
}
