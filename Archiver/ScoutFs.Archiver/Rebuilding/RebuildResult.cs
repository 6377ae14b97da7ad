using System.Threading;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>The counters of a rebuild. Thread-safe.</summary>
internal sealed class RebuildResult
{
    private long _createdCount;
    private long _existingCount;
    private long _bytes;
    private long _faultCount;
    private long _emptyCount;

    /// <summary>Inodes that were created.</summary>
    public long MadeCount => Volatile.Read(ref _createdCount);

    /// <summary>Inodes that an earlier run had created.</summary>
    public long ThereCount => Volatile.Read(ref _existingCount);

    /// <summary>The total size of the files whose data is in the archive.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Paths that could not be created.</summary>
    public long FaultCount => Volatile.Read(ref _faultCount);

    /// <summary>Files that are empty because the archive has no copy of their data.</summary>
    public long EmptyCount => Volatile.Read(ref _emptyCount);

    /// <summary>Files that are missing or outdated because their last change could not be archived.</summary>
    public int OutdatedCount { get; set; }

    /// <summary>Counts files without a copy.</summary>
    public void CountEmpty(long count = 1) => Interlocked.Add(ref _emptyCount, count);

    /// <summary>Counts an inode.</summary>
    public void Make(ulong bytes)
    {
        _ = Interlocked.Increment(ref _createdCount);
        _ = Interlocked.Add(ref _bytes, (long)bytes);
    }

    /// <summary>Counts inodes that already existed.</summary>
    public void Find(long count = 1) => Interlocked.Add(ref _existingCount, count);

    /// <summary>Counts a path that could not be created.</summary>
    public void Fail() => Interlocked.Increment(ref _faultCount);
}
