using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Volumes;

/// <summary>The calls with which the archiver recalls data for programs on other nodes. Thread-safe.</summary>
/// <remarks>Failures throw <see cref="VolumeCallException"/>. An instance is bound to one mount.</remarks>
internal interface IRecallRequests : IDisposable
{
    /// <summary>The names of all xattrs of the root directory.</summary>
    Task<IReadOnlyList<string>> ListRootXattrsAsync(CancellationToken cancellationToken);

    /// <summary>The value of one of them; null if it does not exist.</summary>
    Task<byte[]?> ReadRootXattrAsync(string name, CancellationToken cancellationToken);

    /// <summary>The IPv4 addresses of all mounts of the volume, by rid. An unknown address is empty.</summary>
    Task<IReadOnlyDictionary<ulong, string>> ListMountsAsync(CancellationToken cancellationToken);

    /// <summary>Waits like a reader on this node until each block of a range has been online. Canceling the call does
    /// not cancel the recall.</summary>
    /// <returns>0, or the Linux errno that ended the wait.</returns>
    Task<int> RecallAsync(ulong ino, ulong offset, ulong length, CancellationToken cancellationToken);
}
