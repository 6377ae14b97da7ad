namespace ScoutFs.Archiver.Planning;

/// <summary>The action to take for a changed inode.</summary>
internal enum FileStep
{
    /// <summary>Copy its data.</summary>
    Copy,

    /// <summary>Recall its offline blocks, then copy the whole file.</summary>
    RecallAndCopy,

    /// <summary>Only record it in the catalogue: it has no data, or the archive already has its data.</summary>
    Record,

    /// <summary>Record it in the catalogue without its data, which the configuration excludes.</summary>
    Exclude,

    /// <summary>Copy nothing: its data is in another archive.</summary>
    Leave,
}
