using System.Threading.Tasks;

namespace ScoutFs.Volume.Locking;

/// <summary>What a borrower has of one lock, from its first loan until all is given back.</summary>
/// <remarks>Guarded by the mount's gate.</remarks>
public sealed class PageCacheLease
{
    /// <summary>Begins it.</summary>
    internal PageCacheLease(IPageCacheLeaseHolder borrower) => Borrower = borrower;

    /// <summary>Who has it.</summary>
    internal IPageCacheLeaseHolder Borrower { get; }

    /// <summary>Greatest mode that it relies on.</summary>
    internal LockMode Mode { get; set; }

    /// <summary>Borrowers that are still fetching what they will keep.</summary>
    internal int FetchingCount { get; set; }

    /// <summary>When the first of them was done; null: none is.</summary>
    internal long? UsableSince { get; set; }

    /// <summary>Completes when all is given back; null: nobody wants that yet.</summary>
    internal Task? Ended { get; set; }

    /// <summary>Nothing more is lent.</summary>
    internal bool IsClosed { get; set; }
}
