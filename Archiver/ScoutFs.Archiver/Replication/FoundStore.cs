using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Replication;

/// <summary>A configured store as "init" has found it.</summary>
internal sealed record FoundStore(StoreSettings Settings, IObjectStore Store, StoreMark? Mark, StoreLabel? Label)
{
    /// <summary>Null: it has no label, or has left the archive, whose stores may have changed again since.</summary>
    public string? LabeledName => Label?.Name is not StoreLabel.Removed ? Label?.Name : null;
}
