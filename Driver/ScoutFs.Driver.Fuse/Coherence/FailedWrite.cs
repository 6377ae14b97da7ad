namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>A direct WRITE that has failed, which the kernel may follow with a truncate.</summary>
/// <param name="Thread">The caller; 0 if it is in another PID namespace.</param>
/// <param name="Handle">Its open file.</param>
/// <param name="Offset">The offset that the request stated.</param>
internal sealed record FailedWrite(uint Thread, ulong Handle, ulong Offset);
