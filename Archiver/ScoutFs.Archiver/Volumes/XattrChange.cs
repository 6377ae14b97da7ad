namespace ScoutFs.Archiver.Volumes;

/// <summary>Sets or removes a derived xattr.</summary>
/// <param name="Ino">The inode.</param>
/// <param name="Name">The xattr's name.</param>
/// <param name="Value">Its text; null removes it if it exists.</param>
internal readonly record struct XattrChange(ulong Ino, string Name, string? Value);
