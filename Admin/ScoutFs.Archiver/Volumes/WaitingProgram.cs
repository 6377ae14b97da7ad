namespace ScoutFs.Archiver.Volumes;

/// <summary>A process that waits for a recall.</summary>
/// <param name="Ino">The file's inode number.</param>
/// <param name="Offset">First byte that it needs.</param>
/// <param name="Program">Its name; empty when it is not known.</param>
/// <param name="SinceMs">When the wait began, in milliseconds since 1970.</param>
internal readonly record struct WaitingProgram(ulong Ino, ulong Offset, string Program, long SinceMs);
