using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Mounting;

/// <summary>Controls the OS's caches of inodes. Front ends implement this interface in cluster mode.</summary>
/// <remarks>
/// Invariant: whatever was cached under a lock is invalidated before that lock is released
/// (docs/concepts/consistency-and-caching.md).
/// </remarks>
public interface IInodeCaches
{
    /// <summary>Invalidates the OS's cached state of inodes whose lock is about to be released, or whose mount is
    /// suspended or isolated.</summary>
    /// <remarks>Called without the mount-wide lock. Nothing more is read under the cluster lock, and new requests block
    /// until it is released. To avoid deadlock, this method must not wait for any OS request except with a timeout. It
    /// must not throw.</remarks>
    /// <param name="inos">The inodes in use, and the root if the lock covers it; ascending.</param>
    Task InvalidateAsync(ulong[] inos);

    /// <summary>Drops the references on unlinked inodes that are only cached, so that they can be deleted.</summary>
    /// <remarks>Called without the mount-wide lock or any cluster lock, one call at a time. May wait for
    /// requests.</remarks>
    /// <param name="inos">Inodes in use that have, or recently had, no links; ascending.</param>
    /// <param name="cancellationToken">Canceled at unmount.</param>
    Task EvictAsync(ulong[] inos, CancellationToken cancellationToken);
}
