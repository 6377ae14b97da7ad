namespace ScoutFs.Archiver.Files;

/// <summary>What an operation did with a file.</summary>
internal enum FileOutcome
{
    /// <summary>The file is now in the requested state.</summary>
    Done,

    /// <summary>It was in that state already.</summary>
    Unchanged,

    /// <summary>A pin or the configuration exempts it.</summary>
    Skipped,

    /// <summary>It is not in the requested state.</summary>
    Failed,

    /// <summary>Its corrupt data was replaced with that of its copy.</summary>
    Restored,
}
