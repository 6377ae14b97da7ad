namespace ScoutFs.Client;

/// <summary>A hard link of a file, with its paths.</summary>
/// <param name="DirectoryIno">Inode number of the parent directory.</param>
/// <param name="Name">The name. Bytes that are not UTF-8 are lone surrogates, U+DC00 plus the byte.</param>
/// <param name="VolumePath">Path from the volume root, separated by "/". It is the same on all hosts.</param>
/// <param name="FullPath">Absolute path on this host.</param>
public sealed record FileLink(ulong DirectoryIno, string Name, string VolumePath, string FullPath);
