namespace ScoutFs.Archiver.Rebuilding;

/// <summary>How far an earlier rebuild or restore got with an inode that already has the wanted name.</summary>
internal enum RestoreProgress
{
    /// <summary>It was created, and has no data yet.</summary>
    Created,

    /// <summary>It has its size and offline data, but not its attributes.</summary>
    Sized,

    /// <summary>It is complete.</summary>
    Done,

    /// <summary>It has its data. Either its owner has changed its mtime, or root has given it away unfinished.
    /// </summary>
    Touched,

    /// <summary>It has other data, so it must not be changed.</summary>
    Foreign,
}
