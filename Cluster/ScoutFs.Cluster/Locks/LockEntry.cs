using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Cluster.Locks;

/// <summary>The three lists of a lock.</summary>
internal enum LockStage : byte
{
    /// <summary>Requested and not yet granted.</summary>
    Requested,

    /// <summary>Held.</summary>
    Granted,

    /// <summary>Held, with a downgrade requested.</summary>
    Invalidated,
}

/// <summary>One mount's request for, hold on or pending downgrade of one lock.</summary>
internal sealed class LockEntry
{
    /// <summary>The mount.</summary>
    public ulong Rid;

    /// <summary>Frame ID of the request; unused once granted.</summary>
    public ulong RequestId;

    /// <summary>The requested or held mode.</summary>
    public LockMode Mode;

    /// <summary>Whether the mount accepts write mode for a read request.</summary>
    public bool IsPromotable;

    /// <summary>The mode after the invalidation in flight completes.</summary>
    public LockMode Target;

    /// <summary>The lock.</summary>
    public ServerLock Lock = null!;

    /// <summary>Which list of <see cref="Lock"/> the entry is in.</summary>
    public LockStage Stage;

    /// <summary>Links in <see cref="List"/>.</summary>
    public LockEntry? Previous, Next;

    /// <summary>Links in the list of the mount's entries. A free entry uses them for the free list.</summary>
    public LockEntry? PreviousOfMount, NextOfMount;

    /// <summary>The list of its stage.</summary>
    public ref LockEntryList List => ref Stage == LockStage.Requested ? ref Lock.Requested
        : ref Stage == LockStage.Granted ? ref Lock.Granted
        : ref Lock.Invalidated;
}

/// <summary>An intrusive FIFO list with constant-time removal.</summary>
/// <remarks>Embedded in its lock: with many locks, each additional object costs a CPU cache miss.</remarks>
internal struct LockEntryList
{
    /// <summary>Oldest entry.</summary>
    public LockEntry? First { get; private set; }

    /// <summary>Newest entry.</summary>
    public LockEntry? Last { get; private set; }

    /// <summary>Appends an entry that is not in any list.</summary>
    public void Add(LockEntry entry)
    {
        entry.Previous = Last;
        entry.Next = null;
        if (Last is null)
            First = entry;
        else
            Last.Next = entry;
        Last = entry;
    }

    /// <summary>Removes an entry from this list.</summary>
    public void Remove(LockEntry entry)
    {
        if (entry.Previous is null)
            First = entry.Next;
        else
            entry.Previous.Next = entry.Next;
        if (entry.Next is null)
            Last = entry.Previous;
        else
            entry.Next.Previous = entry.Previous;
        entry.Previous = entry.Next = null;
    }

    /// <summary>The mount's entry, or null; a list has at most one.</summary>
    public readonly LockEntry? Find(ulong rid)
    {
        for (var entry = First; entry is not null; entry = entry.Next)
        {
            if (entry.Rid == rid)
                return entry;
        }

        return null;
    }
}

/// <summary>The leader's record of one lock. It exists while any of its lists has an entry.</summary>
internal sealed class ServerLock
{
    /// <summary>Start of the lock's range.</summary>
    public ItemKey Key;

    /// <summary>The lock is queued until recovery ends.</summary>
    public bool IsQueued;

    /// <summary>The lock is in the table of locks.</summary>
    public bool IsInTable;

    /// <summary>The lock is kept for reuse.</summary>
    public bool IsFree;

    /// <summary>Held.</summary>
    public LockEntryList Granted;

    /// <summary>Waiting requests, granted in strict FIFO order.</summary>
    public LockEntryList Requested;

    /// <summary>Held, with a downgrade requested.</summary>
    public LockEntryList Invalidated;

    /// <summary>True if no mount holds or requests the lock.</summary>
    public bool IsIdle => Granted.First is null && Requested.First is null && Invalidated.First is null;
}
