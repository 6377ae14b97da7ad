using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Mounting;

/// <summary>What the system above keeps of inodes in memory of its own. Port of this layer, implemented by front ends
/// of volumes that other nodes have mounted as well.</summary>
/// <remarks>
/// The rule: what was learnt under a lock is gone before the lock is (docs/concepts/consistency-and-caching.md).
/// </remarks>
public interface IInodeCaches
{
    /// <summary>The lock over some inodes is about to go: has the system forget what it knows of them.</summary>
    /// <remarks>Called without the mount's gate. Nobody learns anything under the lock any more, and whoever asks again
    /// waits until it has gone. So this must not wait for any request of the system, or only for a bounded time. It
    /// throws nothing.</remarks>
    /// <param name="inos">Those in use, and the root where the lock covers it; ascending.</param>
    Task InvalidateAsync(ulong[] inos);

    /// <summary>Ends the uses of unlinked inodes that are only cached, so that they can be deleted.</summary>
    /// <remarks>Called without the gate and without cluster locks, one call at a time; it may wait for requests.
    /// </remarks>
    /// <param name="inos">Inodes in use that have, or recently had, no links; ascending.</param>
    /// <param name="cancellationToken">Cancelled at unmount.</param>
    Task EvictAsync(ulong[] inos, CancellationToken cancellationToken);
}
