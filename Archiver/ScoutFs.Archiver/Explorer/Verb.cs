namespace ScoutFs.Archiver.Explorer;

/// <summary>What a user asks for. The first four are the entries of Explorer's context menu. The numbers are part of
/// the protocol.</summary>
internal enum Verb
{
    /// <summary>Recall.</summary>
    Recall,

    /// <summary>Free up space: unpins and releases.</summary>
    Release,

    /// <summary>Always keep online.</summary>
    Pin,

    /// <summary>Archive status and versions.</summary>
    Status,

    /// <summary>The command <c>unpin</c>.</summary>
    Unpin,

    /// <summary>The command <c>release</c>, which skips pinned files.</summary>
    ReleaseUnpinned,

    /// <summary>The versions of existing files.</summary>
    Versions,

    /// <summary>The versions of the user's own files at a path, including deleted ones.</summary>
    History,

    /// <summary>The command <c>restore</c>, for the user's own files.</summary>
    Restore,
}
