namespace ScoutFs.Volume.Btrees;

/// <summary>The result of a btree step. Walks never wait; they report the block that must be loaded.</summary>
public enum BtreeStatus
{
    /// <summary>Positioned at an item.</summary>
    Found,

    /// <summary>There is no such item, or no further one.</summary>
    End,

    /// <summary>A block is not cached: await its load, then repeat the call.</summary>
    NeedBlock,

    /// <summary>The tree violates the format, or a block could not be read.</summary>
    Corrupt,
}
