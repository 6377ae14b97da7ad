using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>An append between two of its WRITE requests. It holds the file's mutex and a lease on its lock.</summary>
/// <param name="Thread">The caller.</param>
/// <param name="Call">Its system call.</param>
/// <param name="NextOffset">Offset that the next request will state.</param>
/// <param name="RemainingBytes">Bytes of the call that have not arrived yet.</param>
/// <param name="DataVersion">The file's data_version after the bytes that have.</param>
/// <param name="Lease">Keeps other nodes from using the file. Null after a timeout: it holds nothing.</param>
internal sealed record SplitAppend(
    uint Thread, WriteCall Call, ulong NextOffset, ulong RemainingBytes, ulong DataVersion, PageCacheLease? Lease);
