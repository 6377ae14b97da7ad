using System;

namespace ScoutFs.Archiver.Contents;

/// <summary>The notifications of one copy.</summary>
/// <param name="Copied">Receives the number of bytes of each step.</param>
/// <param name="Uploaded">Called when only the read-back remains; again after a retry.</param>
internal sealed record CopyProgress(Action<int> Copied, Action Uploaded);
