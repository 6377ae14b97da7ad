using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Driver.Fuse.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>Tells whether any cluster mount of this host has pages that a process may have mapped writable.</summary>
/// <remarks>A process can read from one mount into a mapping of another. A daemon therefore holds a shared OFD lock on
/// /dev/fuse while it has such files, and the others test that lock. Thread-safe.</remarks>
/// <param name="device">The connection; null if there is none.</param>
internal sealed class WritablePages(SafeFileHandle? device)
{
    // The byte to lock: "scoutfs" in ASCII.
    private const long Offset = 0x73636f75746673;

    private readonly Lock _mutex = new();
    private int _fileCount;

    /// <summary>Whether the buffer of a READ that has just arrived may be such a page.</summary>
    public bool MayExist => Volatile.Read(ref _fileCount) > 0
        || (device is not null && FuseNative.IsByteLocked(device, Offset));

    /// <summary>Adds 1 for a file that gets such pages, or -1 when its last writable mapping has ended.</summary>
    public void Add(int count)
    {
        lock (_mutex)
        {
            bool wasEmpty = _fileCount == 0;
            Volatile.Write(ref _fileCount, _fileCount + count);
            if (device is not null && (wasEmpty || _fileCount == 0))
                FuseNative.SetByteLock(device, Offset, isLocked: wasEmpty);
        }
    }
}
