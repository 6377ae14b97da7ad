using System;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>The options of a mount. Those that Linux scoutfs also has use its names.</summary>
public sealed partial record MountOptions
{
    /// <summary>Maximum number of 4 KiB blocks to preallocate for a file, 1..2^52-1.</summary>
    public ulong DataPreallocBlocks { get; init; } = FileIoContext.DefaultPreallocBlocks;

    /// <summary>Preallocate only for streaming writes.</summary>
    public bool DataPreallocContigOnly { get; init; } = true;

    /// <summary>How many inode numbers to use in each lock group of 1024, 1..1024.</summary>
    public ulong InoAllocPerLock { get; init; } = 1024;

    /// <summary>How many empty files, and how many empty directories, get a lock group of their own per ten minutes in
    /// cluster mode, 0..100000.</summary>
    public int InoSpreadCount { get; init; } = 128;

    /// <summary>Idle cluster locks to keep, 32..100000.</summary>
    public int LockIdleCount { get; init; } = 10_000;

    /// <summary>How long this node's leader lets a mount wait for others before a log merge, 100 ms..60 s.</summary>
    public TimeSpan LogMergeWaitTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Time between scans for orphans, 100 ms..60 s.</summary>
    public TimeSpan OrphanScanDelay { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a call waits until an archive agent has made room, 0..24 h.</summary>
    public TimeSpan SpaceWait { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>Maximum time between commits. A commit starts earlier once nothing has changed for a fifth of this
    /// time.</summary>
    public TimeSpan CommitInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Interval at which to poll for srch compactions when idle, 1..60 s.</summary>
    public TimeSpan SrchCompactDelay { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Memory for clean items, bytes, at least 1 MiB.</summary>
    public long ItemCacheBytes { get; init; } = 128 << 20;

    /// <summary>Memory for metadata blocks, bytes, at least 4 MiB.</summary>
    public long BlockCacheBytes { get; init; } = 128 << 20;

    /// <summary>Memory for write-back buffers of file data, bytes, at least 4 MiB.</summary>
    public long DataBufferBytes { get; init; } = 64 << 20;

    /// <summary>Memory for readahead and the read cache of file data, bytes, at least 1 MiB; 0 disables both.</summary>
    public long FileCacheBytes { get; init; }

    /// <summary>Receives the address and size of the write-back buffers and of the file cache, to tell the OS how they
    /// are used.</summary>
    public Action<nint, long>? AdviseDataMemory { get; init; }

    /// <summary>Whether file data stays cached after it was read. If false, the cache holds only readahead.</summary>
    public bool KeepsReadData { get; init; } = true;

    /// <summary>The latency of the data device from which the mount reads large files ahead; zero: always.</summary>
    public TimeSpan ReadaheadLatency { get; init; } = TimeSpan.FromMicroseconds(250);

    /// <summary>Which reads update atime.</summary>
    public AccessTimeRule AccessTimes { get; init; }

    /// <summary>Readdir does not update a directory's atime (nodiratime).</summary>
    public bool IgnoresDirectoryAccess { get; init; }

    /// <summary>The preallocation options as a policy.</summary>
    internal AllocationPolicy Policy => new(DataPreallocBlocks, DataPreallocContigOnly);

    /// <summary>Returns an error message if an option is invalid; otherwise null.</summary>
    public string? Validate()
    {
        if (DataPreallocBlocks is 0 or > (1UL << 52) - 1)
            return $"data_prealloc_blocks is {DataPreallocBlocks}; it must be 1..{(1UL << 52) - 1}.";
        if (InoAllocPerLock is 0 or > 1024)
            return $"ino_alloc_per_lock is {InoAllocPerLock}; it must be 1..1024.";
        if (InoSpreadCount is < 0 or > 100_000)
            return $"ino_spread_count is {InoSpreadCount}; it must be 0..100000.";
        if (LockIdleCount is < 32 or > 100_000)
            return $"lock_idle_count is {LockIdleCount}; it must be 32..100000.";
        if (LogMergeWaitTimeout.TotalMilliseconds is < 100 or > 60_000)
            return $"log_merge_wait_timeout_ms is {LogMergeWaitTimeout.TotalMilliseconds}; it must be 100..60000.";
        if (OrphanScanDelay.TotalMilliseconds is < 100 or > 60_000)
            return $"orphan_scan_delay_ms is {OrphanScanDelay.TotalMilliseconds}; it must be 100..60000.";
        if (SpaceWait.TotalSeconds is < 0 or > 86_400)
            return $"space_wait_seconds is {SpaceWait.TotalSeconds}; it must be 0..86400.";
        if (SrchCompactDelay.TotalMilliseconds is < 1000 or > 60_000)
            return $"srch_compact_delay_ms is {SrchCompactDelay.TotalMilliseconds}; it must be 1000..60000.";
        if (ItemCacheBytes < 1 << 20 || BlockCacheBytes < 4 << 20 || DataBufferBytes < 4 << 20)
            return "The caches are too small: the minimum is 1 MiB for items, 4 MiB for blocks and 4 MiB for data.";
        if (FileCacheBytes is not 0 and < 1 << 20)
            return "The file cache is too small: use at least 1 MiB, or 0 to disable it.";
        return null;
    }
}
