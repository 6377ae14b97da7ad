using System;

namespace ScoutFs.Archiver.Contents;

/// <summary>How the recall of one of many files ended.</summary>
/// <param name="Ino">The file.</param>
/// <param name="Bytes">Bytes that came back; null when the archive has no copy of the file.</param>
/// <param name="Failure">Why it failed; null: it did not. Of a cold copy the restore was requested.</param>
internal readonly record struct RecallOutcome(ulong Ino, ulong? Bytes, Exception? Failure);
