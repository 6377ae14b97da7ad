namespace ScoutFs.Archiver.Files;

/// <summary>An inode that a command works on.</summary>
/// <param name="Path">Its path, for messages only.</param>
/// <param name="Ino">Its inode number.</param>
/// <param name="IsOperand">The user named it, and not a directory above it.</param>
internal readonly record struct NamedFile(string Path, ulong Ino, bool IsOperand);
