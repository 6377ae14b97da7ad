using System.Threading.Tasks;

namespace ScoutFs.Volume.Locking;

/// <summary>The page cache's lease on one cluster lock, from the first read until all its pages are flushed and
/// invalidated.</summary>
/// <remarks>Guarded by the mount lock.</remarks>
public sealed class PageCacheLease
{
    /// <summary>Starts a lease.</summary>
    internal PageCacheLease(IPageCacheLeaseHolder borrower) => LeaseHolder = borrower;

    /// <summary>The lease holder.</summary>
    internal IPageCacheLeaseHolder LeaseHolder { get; }

    /// <summary>The strongest mode that the cached pages rely on.</summary>
    internal LockMode Mode { get; set; }

    /// <summary>The number of in-flight reads that will populate the page cache.</summary>
    internal int FetchingCount { get; set; }

    /// <summary>The timestamp at which the first read finished, or null if none has.</summary>
    internal long? UsableSince { get; set; }

    /// <summary>Completes when the lease has been returned. Null until an invalidation revokes it.</summary>
    internal Task? Ended { get; set; }

    /// <summary>Whether the lease rejects new reads.</summary>
    internal bool IsClosed { get; set; }
}
