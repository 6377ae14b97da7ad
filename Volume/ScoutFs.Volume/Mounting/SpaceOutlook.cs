namespace ScoutFs.Volume.Mounting;

/// <summary>What an archive agent answers to a demand for space. These values are sent on the wire; never renumber
/// them.</summary>
public enum SpaceOutlook : byte
{
    /// <summary>No agent has answered.</summary>
    None = 0,

    /// <summary>It is copying or releasing files.</summary>
    Releasing = 1,

    /// <summary>It can release files when replication or a tape has their copies.</summary>
    AwaitsCopies = 2,

    /// <summary>A store fails, and it is retrying.</summary>
    AwaitsStore = 3,

    /// <summary>Final: it may release no further file.</summary>
    NothingReleasable = 4,

    /// <summary>Final: a store has been failing for too long.</summary>
    StoreUnavailable = 5,

    /// <summary>The mount answers for an agent that is connected but silent. A node that does not know this value
    /// takes it for a final one.</summary>
    Unresponsive = 6,
}
