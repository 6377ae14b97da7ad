namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>What happens to one call to a store.</summary>
internal enum Fault
{
    None,

    /// <summary>It fails without an effect.</summary>
    Error,

    /// <summary>It takes effect, but fails.</summary>
    LostReply,

    /// <summary>The object disappears from the medium. For a listing, that is its newest object.</summary>
    Missing,

    /// <summary>A bit of the object changes on the medium.</summary>
    Corrupt,

    /// <summary>The object gets a bad sector.</summary>
    Unreadable,

    /// <summary>It returns the state before the last change of the object or folder.</summary>
    Stale,

    /// <summary>The store is full from now on, except for the space that deletions free.</summary>
    NoSpace,

    /// <summary>It ignores cancellation, and takes effect after six minutes.</summary>
    Hang,

    /// <summary>The process gets SIGKILL.</summary>
    Kill,

    /// <summary>All processes are killed, and the stores lose unflushed changes.</summary>
    PowerLoss,

    /// <summary>The process gets SIGTERM.</summary>
    Signal,

    /// <summary>The process gets SIGSTOP.</summary>
    Pause,
}
