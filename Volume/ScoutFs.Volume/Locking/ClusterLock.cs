using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Locking;

/// <summary>One cluster lock as this mount holds it (cluster §7.4).</summary>
/// <remarks>Guarded by the mount's gate.</remarks>
public sealed class ClusterLock
{
    /// <summary>Users by mode.</summary>
    internal InlineArray4<int> Users;

    // Most locks never need one, and a mount keeps up to 100,000 of them.
    private Queue<(ulong RequestId, WireLock Message)>? _invalidations;

    /// <summary>Completed at the next change that a waiter may have waited for.</summary>
    internal TaskCompletionSource? Changed;

    /// <summary>Those who wait for a mode; null: nobody.</summary>
    internal List<LockWaiter>? Waiters;

    /// <summary>Waiters that were granted the lock and have not come to use it yet.</summary>
    internal int PromisedCount;

    /// <summary>A request of ours is with the leader.</summary>
    internal bool IsRequested;

    /// <summary>An invalidation is being carried out.</summary>
    internal bool IsInvalidating;

    /// <summary>Operations here came for it while it was being given up: they would have gone on with it.</summary>
    internal bool IsMissed;

    /// <summary>Kept for operations here although another mount wants it.</summary>
    internal bool IsKept;

    /// <summary>An operation has used it since the last look, that it could not if the lock were given up.</summary>
    internal bool IsBusy;

    /// <summary>How long it may be kept from the last grant on; zero: not at all.</summary>
    internal TimeSpan KeptFor;

    /// <summary>When it was granted or, while it is being given up, when that began.</summary>
    internal long Since;

    /// <summary>How long it took to give it up the last time.</summary>
    internal TimeSpan GivingUp;

    /// <summary>Blocks of files that may still be moved under this grant to spare a commit.</summary>
    internal int MovableBlocks;

    /// <summary>What somebody outside the engine has under it; null: nothing.</summary>
    internal PageCacheLease? Loan;

    /// <summary>Neighbours in the list of idle locks, least recently used first; null outside the list.</summary>
    internal LinkedListNode<ClusterLock>? IdleNode;

    /// <summary>Creates a lock that is not held.</summary>
    internal ClusterLock(in LockRange range) => Range = range;

    /// <summary>The keys that it covers.</summary>
    public LockRange Range { get; }

    /// <summary>Mode that is granted now.</summary>
    public LockMode Mode { get; internal set; }

    /// <summary>Mode that an invalidation under way takes away; Null when there is none.</summary>
    public LockMode InvalidatingMode { get; internal set; }

    /// <summary>Seq of the last write grant; 0 under Read.</summary>
    public ulong WriteSeq { get; internal set; }

    /// <summary>
    /// Grows whenever the lock becomes readable: what was learnt under a smaller one may be outdated.
    /// </summary>
    public ulong RefreshGeneration { get; internal set; }

    /// <summary>
    /// Count of grants of the mount when this lock became readable; roots read before may be too old.
    /// </summary>
    public ulong GrantStamp { get; internal set; }

    /// <summary>Last transaction in which a writer used the lock.</summary>
    public ulong DirtyTransSeq { get; internal set; }

    /// <summary>Requests of the leader that are not answered yet, in order of arrival.</summary>
    internal Queue<(ulong RequestId, WireLock Message)> Invalidations => _invalidations ??= new();

    /// <summary>How many of them there are.</summary>
    internal int InvalidationCount => _invalidations?.Count ?? 0;

    /// <summary>Operations that use it now.</summary>
    public int CountUsers => Users[1] + Users[2] + Users[3];

    /// <summary>Another mount waits until it is given up.</summary>
    public bool IsWantedElsewhere => IsInvalidating || InvalidationCount > 0;

    /// <summary>Whether a few blocks of a file should be moved rather than overwritten: where nodes write by turns, a
    /// commit for each turn is spared. Counts them.</summary>
    /// <param name="blocks">How many.</param>
    /// <param name="most">Most that may be moved at a time.</param>
    internal bool TryMove(ulong blocks, int most)
    {
        if (blocks > (ulong)Math.Min(most, MovableBlocks))
            return false;
        MovableBlocks -= (int)blocks;
        return true;
    }

    /// <summary>True while nobody uses it, wants it or takes it away.</summary>
    internal bool IsIdle => CountUsers == 0
        && PromisedCount == 0 && !IsRequested && !IsInvalidating && InvalidationCount == 0;
}

/// <summary>One user to be of a lock.</summary>
/// <param name="mode">Mode that it needs.</param>
internal sealed class LockWaiter(LockMode mode)
{
    /// <summary>Mode that it needs.</summary>
    public LockMode Mode { get; } = mode;

    /// <summary>A grant was for it: the lock is kept until it has used it.</summary>
    public bool IsPromised { get; set; }
}
