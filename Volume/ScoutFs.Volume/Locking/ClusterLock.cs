using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Locking;

/// <summary>This mount's state of one cluster lock.</summary>
/// <remarks>Guarded by the mount lock.</remarks>
public sealed class ClusterLock
{
    /// <summary>The number of users, indexed by mode.</summary>
    internal InlineArray4<int> Users;

    // Allocated lazily: most locks are never invalidated, and a mount caches up to 100,000 locks.
    private Queue<(ulong RequestId, WireLock Message)>? _invalidations;

    /// <summary>Completed at the next state change that may unblock a waiter.</summary>
    internal TaskCompletionSource? Changed;

    /// <summary>The operations waiting for a mode, or null if there are none.</summary>
    internal List<LockWaiter>? Waiters;

    /// <summary>The number of waiters that were granted the lock but have not yet woken up to use it.</summary>
    internal int PromisedCount;

    /// <summary>Whether a request to the leader is outstanding.</summary>
    internal bool IsRequested;

    /// <summary>The mode of the last request. The leader may promote read to write.</summary>
    internal LockMode RequestedMode;

    /// <summary>The timestamp of that request.</summary>
    internal long RequestedAt;

    /// <summary>Whether an invalidation is in progress.</summary>
    internal bool IsInvalidating;

    /// <summary>Whether the lock is being retained for local operations although another mount wants it.</summary>
    internal bool IsKept;

    /// <summary>Null until the lock is first invalidated or promoted. May be read without the mount lock.</summary>
    internal LockContention? Contention;

    /// <summary>The number of file data blocks that may still be relocated under this grant to avoid a
    /// commit.</summary>
    internal int MovableBlocks;

    /// <summary>The number of relocations under this lock. They free a file's blocks without changing its
    /// state.</summary>
    internal int RelocationCount;

    /// <summary>The page cache's lease on this lock, or null.</summary>
    internal PageCacheLease? Lease;

    /// <summary>The lock's node in the LRU list of idle locks, or null if it is not in the list.</summary>
    internal LinkedListNode<ClusterLock>? IdleNode;

    /// <summary>Creates a lock that is not held.</summary>
    internal ClusterLock(in LockRange range) => Range = range;

    /// <summary>The keys that it covers.</summary>
    public LockRange Range { get; }

    /// <summary>Mode that is granted now.</summary>
    public LockMode Mode { get; internal set; }

    /// <summary>The old mode during an invalidation; otherwise Null.</summary>
    public LockMode InvalidatingMode { get; internal set; }

    /// <summary>Seq of the last write grant; 0 under Read.</summary>
    public ulong WriteSeq { get; internal set; }

    /// <summary>
    /// Increases whenever the lock becomes readable. State cached under an older generation may be stale.
    /// </summary>
    public ulong RefreshGeneration { get; internal set; }

    /// <summary>
    /// The mount's grant count when this lock became readable. Roots that were read earlier may be too old.
    /// </summary>
    public ulong GrantStamp { get; internal set; }

    /// <summary>Last transaction in which a writer used the lock.</summary>
    public ulong DirtyTransSeq { get; internal set; }

    /// <summary>The leader's invalidation requests that await a response, in arrival order.</summary>
    internal Queue<(ulong RequestId, WireLock Message)> Invalidations => _invalidations ??= new();

    /// <summary>The number of pending invalidation requests.</summary>
    internal int InvalidationCount => _invalidations?.Count ?? 0;

    /// <summary>Operations that use it now.</summary>
    public int CountUsers => Users[1] + Users[2] + Users[3];

    /// <summary>Whether another mount is waiting for this lock to be downgraded.</summary>
    public bool IsContended => IsInvalidating || InvalidationCount > 0;

    /// <summary>Decides whether to relocate a few file data blocks instead of overwriting them, and charges them to
    /// this grant's budget. When nodes take turns writing, relocation saves one commit per lock handoff.</summary>
    /// <param name="blocks">The number of blocks.</param>
    /// <param name="max">The maximum number of blocks to relocate at a time.</param>
    internal bool TryMove(ulong blocks, int max)
    {
        if (blocks > (ulong)Math.Min(max, MovableBlocks))
            return false;
        MovableBlocks -= (int)blocks;
        return true;
    }

    /// <summary>True if the lock has no users, promised waiters, outstanding request or pending invalidation.</summary>
    internal bool IsIdle => CountUsers == 0
        && PromisedCount == 0 && !IsRequested && !IsInvalidating && InvalidationCount == 0;
}

/// <summary>An operation that is waiting for a lock.</summary>
/// <param name="mode">Mode that it needs.</param>
internal sealed class LockWaiter(LockMode mode)
{
    /// <summary>Mode that it needs.</summary>
    public LockMode Mode { get; } = mode;

    /// <summary>Whether a grant satisfied this waiter. The lock is not invalidated until the waiter has used
    /// it.</summary>
    public bool IsPromised { get; set; }

    /// <summary>The inode that it needs the lock for, or 0.</summary>
    public ulong Ino { get; init; }

    /// <summary>Measures the wait.</summary>
    public LatencyTimer Timer { get; init; }
}
