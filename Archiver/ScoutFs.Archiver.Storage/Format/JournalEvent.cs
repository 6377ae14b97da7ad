namespace ScoutFs.Archiver.Format;

/// <summary>What an entry of the journal records.</summary>
internal enum JournalEvent
{
    /// <summary>Data of a file was recalled.</summary>
    Recall,

    /// <summary>Data of a file was released.</summary>
    Release,

    /// <summary>A file was restored.</summary>
    Restore,

    /// <summary>A command has changed the archive or its settings.</summary>
    Command,
}
