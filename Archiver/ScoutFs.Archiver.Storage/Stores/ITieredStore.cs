using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>The access tiers of Azure Blob Storage.</summary>
internal enum BlobTier
{
    /// <summary>No retrieval fee or minimum period; also stands for the account's default.</summary>
    Hot,

    /// <summary>Billed for at least 30 days.</summary>
    Cool,

    /// <summary>Billed for at least 90 days.</summary>
    Cold,

    /// <summary>Billed for at least 180 days, and unreadable until it is rehydrated.</summary>
    Archive,
}

/// <summary>A store whose objects have tiers. Reads of an archived one throw <c>IsCold</c>.</summary>
internal interface ITieredStore : IObjectStore
{
    /// <summary>The state of an object; null if there is none.</summary>
    Task<BlobState?> FindAsync(string key, CancellationToken cancellationToken);

    /// <summary>Moves an object to a tier, without changing its version.</summary>
    Task SetTierAsync(string key, BlobTier tier, CancellationToken cancellationToken);

    /// <summary>Starts to copy a version of an object to a new hot one. Does nothing if the target exists.</summary>
    Task BeginCopyAsync(string key, string version, string target, CancellationToken cancellationToken);
}

/// <summary>The properties of an object.</summary>
/// <param name="Bytes">Its length.</param>
/// <param name="Version">Letters and digits that change with each write.</param>
/// <param name="Tier">Its tier.</param>
/// <param name="Changed">When it was written or moved to that tier.</param>
internal sealed record BlobState(long Bytes, string Version, BlobTier Tier, DateTimeOffset Changed)
{
    /// <summary>It is being copied or rehydrated.</summary>
    public bool IsPending { get; init; }

    /// <summary>It is the target of a copy that has failed.</summary>
    public bool HasFailed { get; init; }

    /// <summary>When the service will delete it; null: it has no expiry time.</summary>
    public DateTimeOffset? Expires { get; init; }

    /// <summary>A read returns its data.</summary>
    public bool IsReadable => Tier != BlobTier.Archive && !IsPending && !HasFailed;
}
