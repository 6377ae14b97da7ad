using System;

namespace ScoutFs.Archiver.Recalling;

/// <summary>How the recall of one of many files ended.</summary>
/// <param name="Ino">The file.</param>
/// <param name="Bytes">The number of bytes recalled; null if the archive has no copy of the file.</param>
/// <param name="Failure">The error, or null. For a cold copy, a restore has been requested.</param>
internal readonly record struct RecallOutcome(ulong Ino, ulong? Bytes, Exception? Failure);
