using System.Collections.Generic;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.Fuse.Dentries;

/// <summary>The directories whose listings the kernel of a cluster node may have cached.</summary>
/// <remarks>The release of a lock drops them. But a READDIR reply that was in flight can enter the cache afterward, so
/// such a directory is <i>suspect</i>: its pages are dropped again before each reply that would complete the cached
/// listing, until a new listing starts from an empty cache. Thread-safe.</remarks>
internal sealed class CachedListings
{
    // By directory: when its lock was last lost, or null if it is not suspect. The dictionary is its own lock.
    private readonly Dictionary<ulong, long?> _lostMs = [];

    /// <summary>Records a READDIR before it reads the directory.</summary>
    /// <returns>True if the cached pages must be dropped first.</returns>
    public bool OnReadBegun(ulong directory, bool isStart, long nowMs)
    {
        lock (_lostMs)
        {
            if (_lostMs.TryAdd(directory, null) || !isStart
                || _lostMs[directory] is not { } lostMs || nowMs - lostMs < DentryLeases.ReplyMarginMs)
            {
                return false;
            }

            _lostMs[directory] = null;
            return true;
        }
    }

    /// <summary>Whether the cached pages must be dropped before the end of the directory is reported.</summary>
    public bool IsSuspect(ulong directory)
    {
        lock (_lostMs)
            return _lostMs.GetValueOrDefault(directory) is not null;
    }

    /// <summary>Records the loss of an inode's lock.</summary>
    /// <returns>True if it is a directory whose cached pages must be dropped.</returns>
    public bool OnLockLost(ulong ino, long nowMs)
    {
        lock (_lostMs)
        {
            if (!_lostMs.ContainsKey(ino))
                return false;
            _lostMs[ino] = nowMs;
            return true;
        }
    }

    /// <summary>Drops the record of an inode if the kernel has forgotten it.</summary>
    public void OnForget(ulong ino, FileSystem fs)
    {
        // Checked under the lock, or the record of a concurrent lookup and listing could be dropped.
        lock (_lostMs)
        {
            if (_lostMs.ContainsKey(ino) && !fs.IsInUse(ino))
                _ = _lostMs.Remove(ino);
        }
    }
}
