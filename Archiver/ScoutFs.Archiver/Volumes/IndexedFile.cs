namespace ScoutFs.Archiver.Volumes;

/// <summary>An entry of the release index.</summary>
/// <param name="SizeClass">The file's size class.</param>
/// <param name="Used">When it was last used, in seconds since 1970.</param>
/// <param name="Ino">The file.</param>
internal readonly record struct IndexedFile(int SizeClass, ulong Used, ulong Ino);
