using System;
using System.Collections.Generic;
using System.IO;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Locks;

/// <summary>The leader's side of cluster locking: tracks the holders and waiters of each lock.</summary>
/// <remarks>
/// <para>Deterministic state machine: messages from mounts arrive as calls, and messages to mounts go out through
/// <c>ILockServerPort</c>. It never blocks and has no timeouts.</para>
/// <para>Invariants, per lock:
/// 1. Held entries, including those being downgraded, are pairwise compatible. The exception is recovered entries,
/// which are accepted as reported.
/// 2. Requests are granted in arrival order. A waiting request blocks all later ones, even compatible ones, so no mount
/// starves.
/// 3. A mount has at most one entry in each of the three lists.
/// 4. While any mount's locks are unknown, nothing is granted or invalidated.
/// 5. A lock exists exactly while it has entries, and only this class creates and frees locks.</para>
/// <para>A message costs time proportional to the mounts on its lock, regardless of the number of locks. Does not
/// allocate once enough entries are pooled. Not thread-safe.</para>
/// </remarks>
public sealed class LockServer
{
    // Pool limits for released entries and locks; any more are left to the GC.
    private const int MaxFreeEntries = 4096;
    private const int MaxFreeLocks = 4096;

    private readonly ILockServerPort _port;
    private readonly Dictionary<ItemKey, ServerLock> _locks = [];

    // First entry of each mount that has any.
    private readonly Dictionary<ulong, LockEntry> _mounts = [];

    // Mounts whose locks are unknown, with the start key of their next response; null: not asked yet.
    private readonly Dictionary<ulong, ItemKey?> _recovering = [];

    // Locks with requests that wait for the end of recovery, in order of their first request.
    private readonly Queue<ServerLock> _afterRecovery = new();

    private readonly List<ServerLock> _reclaimed = [];
    private readonly Stack<ServerLock> _freeLocks = new();
    private LockEntry? _freeEntries;
    private int _countFreeEntries;

    /// <summary>Creates a server without locks.</summary>
    public LockServer(ILockServerPort port)
    {
        _port = port;
    }

    /// <summary>Number of locks that are held or requested.</summary>
    public int LockCount => _locks.Count;

    /// <summary>Number of unexpected responses; they are harmless and ignored.</summary>
    public long CountStrayReplies { get; private set; }

    /// <summary>True while any mount's locks are unknown, during which nothing is granted.</summary>
    public bool IsRecovering => _recovering.Count > 0;

    /// <summary>Registers a mount of an earlier leader. Nothing is granted until its locks are recovered.</summary>
    public void ExpectRecovery(ulong rid) => _recovering.TryAdd(rid, null);

    /// <summary>Requests the locks of an expected mount that has just greeted this leader.</summary>
    /// <remarks>Does nothing for other mounts.</remarks>
    public void StartRecovery(ulong rid)
    {
        if (!_recovering.TryGetValue(rid, out var next) || next is not null)
            return;
        _recovering[rid] = ItemKey.Min;
        _port.SendRecoverRequest(rid, ItemKey.Min);
    }

    /// <summary>Accepts the next batch of a mount's locks, in key order. An empty batch ends its recovery.</summary>
    /// <returns>None; Invalid for a protocol violation, after which the session must be closed.</returns>
    public FsError OnRecoverReply(ulong rid, ReadOnlySpan<WireLock> locks)
    {
        if (!_recovering.TryGetValue(rid, out var next))
        {
            CountStrayReplies++;
            return FsError.None;
        }

        if (next is not { } from)
            return FsError.Invalid;
        if (locks.IsEmpty)
        {
            EndRecovery(rid);
            return FsError.None;
        }

        foreach (ref readonly var held in locks)
        {
            if (held.Key < from || !IsMode(held.NewMode))
                return FsError.Invalid;
            var served = FindOrAdd(held.Key);
            if (served.Granted.Find(rid) is not null)
                return FsError.Invalid;
            AddEntry(served, LockStage.Granted, rid, requestId: 0, (LockMode)held.NewMode);
            _port.RaiseSeq(held.WriteSeq);
            from = held.Key.Next();
        }

        // The maximum key has no successor; wrapping around to the minimum would loop forever.
        if (from == ItemKey.Min)
        {
            EndRecovery(rid);
            return FsError.None;
        }

        _recovering[rid] = from;
        _port.SendRecoverRequest(rid, from);
        return FsError.None;
    }

    /// <summary>Handles a lock request.</summary>
    /// <param name="rid">The mount.</param>
    /// <param name="requestId">Frame ID of the request, echoed in the grant.</param>
    /// <param name="request">Only the key and the new mode are used.</param>
    /// <param name="isPromotable">Whether the mount accepts write mode for a read request.</param>
    /// <returns>None; Invalid for an unknown mode, or if the mount already has a request for this lock.</returns>
    public FsError OnRequest(ulong rid, ulong requestId, in WireLock request, bool isPromotable = false)
    {
        if (!IsMode(request.NewMode))
            return FsError.Invalid;
        var served = FindOrAdd(request.Key);
        if (served.Requested.Find(rid) is not null)
            return FsError.Invalid;
        AddEntry(served, LockStage.Requested, rid, requestId, (LockMode)request.NewMode);
        served.Requested.Last!.IsPromotable = isPromotable;
        Process(served);
        return FsError.None;
    }

    /// <summary>Handles a mount's response that it has downgraded a lock.</summary>
    /// <param name="rid">The mount.</param>
    /// <param name="answer">Only the key and the new mode are used.</param>
    /// <returns>None; Invalid if the mode is neither the requested one nor null.</returns>
    public FsError OnInvalidationAck(ulong rid, in WireLock answer)
    {
        if (!_locks.TryGetValue(answer.Key, out var served) || served.Invalidated.Find(rid) is not { } entry)
        {
            CountStrayReplies++;
            return FsError.None;
        }

        var mode = (LockMode)answer.NewMode;
        if (mode != LockMode.Null && mode != entry.Target)
            return FsError.Invalid;

        // A single reader between two writers shares the lock with no one. With write mode, the create that follows
        // its lookup need not wait for all writers again.
        if (entry.Mode == LockMode.Write
            && served.Requested.First is { IsPromotable: true, Mode: LockMode.Read, Next.Mode: LockMode.Write } reader)
        {
            reader.Mode = LockMode.Write;
        }

        if (mode == LockMode.Null)
        {
            Free(entry);
        }
        else
        {
            entry.Mode = mode;
            Move(entry, LockStage.Granted);
        }

        Process(served);
        return FsError.None;
    }

    /// <summary>Drops all holds and requests of a mount that has unmounted or was fenced.</summary>
    /// <remarks>Idempotent.</remarks>
    public void Reclaim(ulong rid)
    {
        // Free all entries before granting, so that no grant goes to the reclaimed mount.
        while (_mounts.TryGetValue(rid, out var entry))
        {
            _reclaimed.Add(entry.Lock);
            Free(entry);
        }

        foreach (var served in _reclaimed)
            Process(served);
        _reclaimed.Clear();
        if (_recovering.ContainsKey(rid))
            EndRecovery(rid);
    }

    /// <summary>Writes a human-readable list of all locks with their holders and waiters.</summary>
    public void Describe(TextWriter writer)
    {
        writer.WriteLine($"locks {_locks.Count} recovering mounts {_recovering.Count}");
        foreach (var served in _locks.Values)
        {
            writer.Write(served.Key.ToString());
            Describe(writer, " granted", served.Granted);
            Describe(writer, " invalidated", served.Invalidated);
            Describe(writer, " requested", served.Requested);
            writer.WriteLine();
        }
    }

    /// <summary>The lock mode compatibility matrix.</summary>
    private static bool AreCompatible(LockEntry granted, LockEntry request)
    {
        bool isShared = request.Mode is LockMode.Read or LockMode.WriteOnly;
        if (isShared && granted.Mode == request.Mode)
            return true;
        if (granted.Rid == request.Rid)
            return granted.Mode == LockMode.Read && request.Mode == LockMode.Write;
        return granted.Mode == LockMode.Null || request.Mode == LockMode.Null;
    }

    private static bool IsMode(byte mode) => mode <= (byte)LockMode.WriteOnly;

    private static void Move(LockEntry entry, LockStage stage)
    {
        entry.List.Remove(entry);
        entry.Stage = stage;
        entry.List.Add(entry);
    }

    private static void Describe(TextWriter writer, string title, LockEntryList list)
    {
        for (var entry = list.First; entry is not null; entry = entry.Next)
        {
            writer.Write(entry == list.First ? title : ",");
            writer.Write($" {entry.Rid:x16}:{entry.Mode}");
        }
    }

    private void Process(ServerLock served)
    {
        if (IsRecovering && served.Requested.First is not null)
        {
            if (!served.IsQueued)
                _afterRecovery.Enqueue(served);
            served.IsQueued = true;
            return;
        }

        while (served.Invalidated.First is null && served.Requested.First is { } request)
        {
            if (Invalidate(served, request))
                Grant(served, request);
        }

        if (served.IsIdle)
            Free(served);
    }

    /// <summary>Asks conflicting holders to downgrade the lock; returns true if there are none.</summary>
    private bool Invalidate(ServerLock served, LockEntry request)
    {
        // Recovery can leave two conflicting holders. Neither may keep a read lock before the other has flushed.
        bool hasOneHolder = served.Granted.First is { Next: null };
        for (var held = served.Granted.First; held is not null;)
        {
            var next = held.Next;
            if (!AreCompatible(held, request))
            {
                held.Target = hasOneHolder && held.Mode == LockMode.Write && request.Mode == LockMode.Read
                    ? LockMode.Read
                    : LockMode.Null;
                Move(held, LockStage.Invalidated);
                _port.SendInvalidation(held.Rid, new WireLock
                {
                    Key = served.Key,
                    OldMode = (byte)held.Mode,
                    NewMode = (byte)held.Target,
                });
            }

            held = next;
        }

        return served.Invalidated.First is null;
    }

    private void Grant(ServerLock served, LockEntry request)
    {
        var old = LockMode.Null;
        if (served.Granted.Find(request.Rid) is { } held)
        {
            old = held.Mode;
            Free(held);
        }

        var grant = new WireLock
        {
            Key = served.Key,
            WriteSeq = request.Mode is LockMode.Write or LockMode.WriteOnly ? _port.NextSeq() : 0,
            OldMode = (byte)old,
            NewMode = (byte)request.Mode,
        };
        ulong rid = request.Rid;
        ulong requestId = request.RequestId;
        if (request.Mode == LockMode.Null)
            Free(request);
        else
            Move(request, LockStage.Granted);
        _port.SendGrant(rid, requestId, grant);
    }

    private void EndRecovery(ulong rid)
    {
        _recovering.Remove(rid);
        if (!IsRecovering)
        {
            while (_afterRecovery.TryDequeue(out var served))
            {
                served.IsQueued = false;
                Process(served);
            }
        }

        _port.RecoveryEnded(rid, isLast: !IsRecovering);
    }

    private ServerLock FindOrAdd(in ItemKey key)
    {
        if (_locks.TryGetValue(key, out var served))
            return served;
        if (!_freeLocks.TryPop(out served))
            served = new ServerLock();
        served.IsFree = false;
        served.IsInTable = true;
        served.Key = key;

        // Keys from the wire may have arbitrary padding; clear it before the key is sent again.
        served.Key.Pad = default;
        _locks.Add(served.Key, served);
        return served;
    }

    private void Free(ServerLock served)
    {
        // A reclaimed mount may have had several entries on this lock, so it can be freed twice.
        if (served.IsInTable)
            _locks.Remove(served.Key);
        served.IsInTable = false;

        // A lock that is queued until recovery ends is pooled when it is dequeued.
        if (served.IsQueued || served.IsFree || _freeLocks.Count >= MaxFreeLocks)
            return;
        served.IsFree = true;
        _freeLocks.Push(served);
    }

    private void AddEntry(ServerLock served, LockStage stage, ulong rid, ulong requestId, LockMode mode)
    {
        var entry = _freeEntries;
        if (entry is null)
        {
            entry = new LockEntry();
        }
        else
        {
            _freeEntries = entry.NextOfMount;
            _countFreeEntries--;
        }

        entry.Rid = rid;
        entry.RequestId = requestId;
        entry.Mode = mode;
        entry.Target = mode;
        entry.Lock = served;
        entry.PreviousOfMount = null;
        entry.NextOfMount = _mounts.GetValueOrDefault(rid);
        if (entry.NextOfMount is not null)
            entry.NextOfMount.PreviousOfMount = entry;
        _mounts[rid] = entry;
        entry.Stage = stage;
        entry.List.Add(entry);
    }

    private void Free(LockEntry entry)
    {
        entry.List.Remove(entry);
        if (entry.NextOfMount is not null)
            entry.NextOfMount.PreviousOfMount = entry.PreviousOfMount;
        if (entry.PreviousOfMount is not null)
            entry.PreviousOfMount.NextOfMount = entry.NextOfMount;
        else if (entry.NextOfMount is not null)
            _mounts[entry.Rid] = entry.NextOfMount;
        else
            _mounts.Remove(entry.Rid);
        entry.Lock = null!;
        entry.PreviousOfMount = null;
        entry.NextOfMount = null;
        if (_countFreeEntries >= MaxFreeEntries)
            return;
        entry.NextOfMount = _freeEntries;
        _freeEntries = entry;
        _countFreeEntries++;
    }
}
