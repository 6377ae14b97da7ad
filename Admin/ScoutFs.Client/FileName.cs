namespace ScoutFs.Client;

/// <summary>A directory entry that refers to a file.</summary>
/// <param name="DirectoryIno">Inode number of the directory.</param>
/// <param name="Name">The name. Bytes that are not UTF-8 are lone surrogates, U+DC00 plus the byte.</param>
public readonly record struct FileName(ulong DirectoryIno, string Name);
