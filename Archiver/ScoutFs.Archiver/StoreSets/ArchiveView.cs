using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>The objects of an archive, through one of its stores or through several.</summary>
internal abstract class ArchiveView(StoreSet set) : ForwardingStore
{
    /// <summary>The stores that hold the archive.</summary>
    public StoreSet Set => set;

    /// <summary>Its copies are cold, or a lifecycle rule may make them so.</summary>
    public bool MayBeCold { get; init; }
}
