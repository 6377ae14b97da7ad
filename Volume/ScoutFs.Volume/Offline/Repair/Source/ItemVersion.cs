using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Where a version of an item was found, from the most to the least credible place.</summary>
internal enum ItemOrigin : byte
{
    /// <summary>In a leaf that the super block leads to.</summary>
    Reachable,

    /// <summary>In a leaf that was shown to be current, or that needed a correction.</summary>
    Found,

    /// <summary>In a leaf that may be current, because a parent is lost and the allocators do not tell.</summary>
    Unaccounted,

    /// <summary>In a leaf that is no longer in use, or was never committed.</summary>
    Freed,
}

/// <summary>What is known about one version of an item.</summary>
internal struct ItemVersion
{
    /// <summary>The item's seq.</summary>
    public ulong Seq;

    /// <summary>The greatest seq in any leaf that has this version: the item still existed then.</summary>
    public ulong SeenSeq;

    /// <summary>The most credible leaf that has it.</summary>
    public ItemOrigin Origin;

    /// <summary>Whether it is a deletion item.</summary>
    public bool IsDeleted;

    /// <summary>Whether no lost block can have held a version that replaces it.</summary>
    public bool IsCertain;

    /// <summary>Whether its leaf is part of the volume's last commit.</summary>
    public readonly bool IsCommitted => Origin <= ItemOrigin.Found;

    /// <summary>Describes an item of a leaf.</summary>
    public static ItemVersion Of(in BtreeItem item, ulong leafSeq, ItemOrigin origin) => new()
    {
        Seq = item.Seq,
        SeenSeq = leafSeq,
        Origin = origin,
        IsDeleted = (item.Flags & BtreeItem.FlagDeletion) != 0,
    };
}
