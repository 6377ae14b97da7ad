using ScoutFs.Volume.Locking;

namespace ScoutFs.Cluster.FileLocks;

/// <summary>A file lock request that has no result yet.</summary>
/// <param name="file">The file.</param>
/// <param name="op">Try, Wait, Test or Reduce.</param>
/// <param name="wanted">The lock.</param>
internal class FileLockRequest(LockedFile file, FileLockOp op, FileLock wanted)
{
    /// <summary>The file.</summary>
    public LockedFile File { get; } = file;

    /// <summary>Try, Wait, Test or Reduce.</summary>
    public FileLockOp Op { get; } = op;

    /// <summary>The lock.</summary>
    public FileLock Lock { get; } = wanted;

    /// <summary>Its request ID in the session of its mount; 0 while it has not been sent.</summary>
    public ulong Id { get; set; }

    /// <summary>Whether it can be part of a deadlock that must be reported.</summary>
    public bool IsPosixWait => Op == FileLockOp.Wait && Lock.Kind == FileLockKind.Posix;
}
