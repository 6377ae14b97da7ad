namespace ScoutFs.Client;

/// <summary>What an agent answers to the demands for space.</summary>
public enum SpaceOutlook
{
    /// <summary>Not a valid answer.</summary>
    None = 0,

    /// <summary>It is copying or releasing files, or is ready to. The callers wait.</summary>
    Releasing = 1,

    /// <summary>It can release files when further copies exist. The callers wait.</summary>
    AwaitsCopies = 2,

    /// <summary>A store fails, and it is retrying. The callers wait.</summary>
    AwaitsStore = 3,

    /// <summary>It may release no further file. The callers get ENOSPC, unless another agent can.</summary>
    NothingReleasable = 4,

    /// <summary>A store has been failing for too long. The callers get ENOSPC, unless another agent works.</summary>
    StoreUnavailable = 5,
}

/// <summary>A call on any node that waits for free space on the data device.</summary>
public sealed class SpaceDemand
{
    /// <summary>Identifies the demand on this mount; later ones have higher IDs.</summary>
    public required ulong Id { get; init; }

    /// <summary>The file that is being written, or its directory; 0 for a recall. Do not release it.</summary>
    public required ulong Ino { get; init; }

    /// <summary>The space that the call needs at once.</summary>
    public required long Bytes { get; init; }
}
