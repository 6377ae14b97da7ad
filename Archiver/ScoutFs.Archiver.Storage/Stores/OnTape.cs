namespace ScoutFs.Archiver.Stores;

/// <summary>How a kind of object reaches the tapes of a tape store.</summary>
internal enum OnTape
{
    /// <summary>It stays in the cache, and is lost with it.</summary>
    No,

    /// <summary>Every bundle repeats it.</summary>
    EveryBundle,

    /// <summary>Every checkpoint repeats it.</summary>
    Checkpoint,

    /// <summary>Every checkpoint repeats it, and a change makes the next checkpoint due.</summary>
    NewCheckpoint,

    /// <summary>It is written once, and checkpoints name it.</summary>
    Once,

    /// <summary>Each write is a version that goes to tape, and a pointer in the cache names the current one.</summary>
    Versioned,
}
