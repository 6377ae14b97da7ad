namespace ScoutFs.Archiver.Format;

/// <summary>An inode and the seq of its last change.</summary>
internal readonly record struct ChangedInode(ulong Seq, ulong Ino);
