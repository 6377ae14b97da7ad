namespace ScoutFs.Archiver.Rebuilding;

/// <summary>The inode that was created or found for a record.</summary>
/// <param name="Ino">Its number on the volume.</param>
/// <param name="IsNew">False: it existed already, and was not changed.</param>
/// <param name="Damage">Why the data of a new file cannot be recalled; null when nothing is known against that.</param>
internal readonly record struct MadeInode(ulong Ino, bool IsNew, string? Damage = null);
