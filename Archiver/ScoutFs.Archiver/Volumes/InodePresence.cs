namespace ScoutFs.Archiver.Volumes;

/// <summary>What a volume has under an inode number.</summary>
internal enum InodePresence
{
    /// <summary>The number is not allocated.</summary>
    Absent,

    /// <summary>An inode without links: it is still open, or an orphan that a crash has left.</summary>
    Unlinked,

    /// <summary>An inode that has a path, or that cannot be examined.</summary>
    Linked,
}
