using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>The objects of an archive, through one of its stores or through several.</summary>
internal abstract class ArchiveView(StoreSet set) : ForwardingStore
{
    /// <summary>The stores that hold the archive.</summary>
    public StoreSet Set => set;

    /// <summary>Its copies are cold, or a lifecycle rule may make them so.</summary>
    public bool MayBeCold { get; init; }

    /// <summary>Its behavior, if it is one store.</summary>
    public StoreTraits Traits { get; init; } = new();

    /// <summary>The reads that count later; null if none does, as in a directory that is not cold.</summary>
    public CopyEvidence? Evidence { get; init; }

    /// <summary>Its changes reach no store.</summary>
    public virtual bool IsDryRun => false;

    /// <summary>Fails unless the store accepts a write in the folder of a volume.</summary>
    public Task ProbeAsync(ulong fsid, CancellationToken cancellationToken) =>
        this.WriteTextAsync(ArchiveKeys.Probe(fsid), "probe\n", cancellationToken);

    /// <summary>Deletes an object of bookkeeping.</summary>
    public override Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        ArchiveKeys.IsArchivedData(key)
            ? throw new InvalidOperationException($"Only the deletion executor may delete {key}.")
            : base.DeleteAsync(key, cancellationToken);

    /// <summary>Deletes any object. Only <see cref="Deleting.DeletionExecutor"/> may call this.</summary>
    public virtual Task EraseAsync(string key, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
