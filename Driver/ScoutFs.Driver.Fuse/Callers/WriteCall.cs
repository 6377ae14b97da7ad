namespace ScoutFs.Driver.Fuse.Callers;

/// <summary>The system call behind a WRITE request; the default value stands for an unknown call.</summary>
/// <param name="IsKnown">The call was identified.</param>
/// <param name="Appends">True with RWF_APPEND, false with RWF_NOAPPEND; null: O_APPEND decides.</param>
/// <param name="IsVectored">The call takes an array of buffers.</param>
/// <param name="Address">Address of the buffer or the array in the caller's memory.</param>
/// <param name="Count">Bytes of the buffer, or elements of the array.</param>
internal readonly record struct WriteCall(bool IsKnown, bool? Appends, bool IsVectored, ulong Address, ulong Count);
