using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.FileLocks;

/// <summary>Sends file lock messages to mounts. Implemented by the sessions; calls only enqueue.</summary>
internal interface IFileLockServerPort
{
    /// <summary>Responds to a mount's request; the payload is one row or empty.</summary>
    void ReplyToFileLock(ulong rid, ulong requestId, ReadOnlySpan<byte> payload);

    /// <summary>Sends a request of one row to a mount.</summary>
    void SendFileLock(ulong rid, ReadOnlySpan<byte> payload);
}

/// <summary>The leader's side of file locks: decides requests, and delegates uncontended files to mounts.</summary>
/// <remarks>
/// <para>Deterministic state machine; not thread-safe. See docs/internals/locking.md.</para>
/// <para>Invariants, per file:
/// 1. The table has the exact locks of every mount without a delegation. For a mount with one, it has those from the
///    time of the delegation.
/// 2. A request is decided only when no delegation conflicts with it, so neither a grant nor a refusal is stale.
/// 3. A file with waiters has no delegations, so deadlock detection sees exact locks.
/// 4. Responses are sent in the order in which their requests took effect. Mounts replay them in that order.</para>
/// </remarks>
internal sealed class FileLockServer(IFileLockServerPort port)
{
    /// <summary>Consecutive requests without contention after which a contended file is delegated again.</summary>
    public const int QuietRequests = 16;

    private const int FewFiles = 1024;

    private readonly Dictionary<FileLockKey, ServerFile> _files = [];
    private readonly WaitQueue _waits = new();
    private readonly SortedSet<ulong> _aware = [];
    private readonly HashSet<ulong> _unaware = [];
    private int _sweepAt = FewFiles;
    private bool _isHeld;

    /// <summary>Defers decisions until all mounts have reported their locks.</summary>
    public void Hold() => _isHeld = true;

    /// <summary>Decides the deferred requests once all mounts have reported or been reclaimed.</summary>
    public void Release()
    {
        _isHeld = false;
        foreach (var file in _files.Values)
            Process(file);
    }

    /// <summary>Registers a mount that has greeted, and tells the others if it does not support file locks.</summary>
    public void OnJoined(ulong rid, bool isAware)
    {
        if (isAware && _aware.Add(rid) && _unaware.Count > 0)
            SendUnaware(rid);
        if (!isAware && _unaware.Add(rid))
            SendUnawareToAll();
    }

    /// <summary>Handles a request of a mount; returns false, and changes nothing, if it is invalid.</summary>
    public bool OnRequest(ulong rid, ulong requestId, ReadOnlySpan<byte> payload)
    {
        int rowBytes = Disk.SizeOf<WireFileLock>();
        if (!FileLockMessage.TryRead(payload, out var message))
            return false;
        if (message.Op is FileLockOp.BeginReturn or FileLockOp.Held or FileLockOp.EndReturn)
            return OnReport(rid, requestId, payload);
        if (payload.Length != rowBytes || message.Op > FileLockOp.Explain
            || (message.Op <= FileLockOp.Test && message.Lock.Mode == FileLockMode.None))
        {
            return false;
        }

        var file = FindOrAdd(FileLockKey.Of(message.Lock));
        var request = new FileLockRequest(file, message.Op, message.Lock with { Rid = rid }) { Id = requestId };
        if (message.Op == FileLockOp.Cancel)
            Cancel(file, request, message.Argument);
        else if (message.Op == FileLockOp.Explain)
            Explain(file, request, message.Argument);
        else if (message is { Op: FileLockOp.Wait, Argument: 1 })
            TakeOver(file, request);
        else
            Accept(file, request);
        Process(file);
        return true;
    }

    /// <summary>Drops all locks, delegations and requests of a mount that has unmounted or was fenced.</summary>
    public void Reclaim(ulong rid)
    {
        _ = _aware.Remove(rid);
        if (_unaware.Remove(rid))
            SendUnawareToAll();

        // Nothing is decided before all its waits are gone, or they could be taken for part of a deadlock.
        foreach (var file in _files.Values)
        {
            _ = file.Locks.RemoveAll(held => held.Rid == rid);
            _ = file.Undecided.RemoveAll(request => request.Lock.Rid == rid);
            foreach (var waiter in file.Waiters.FindAll(request => request.Lock.Rid == rid))
                _ = _waits.Remove(waiter);
            file.EndDelegation(rid);
        }

        foreach (var file in _files.Values)
            Process(file);
    }

    private bool OnReport(ulong rid, ulong requestId, ReadOnlySpan<byte> payload)
    {
        var rows = new List<FileLockMessage>();
        for (; !payload.IsEmpty; payload = payload[Disk.SizeOf<WireFileLock>()..])
        {
            if (!FileLockMessage.TryRead(payload, out var row)
                || row.Op is < FileLockOp.BeginReturn or > FileLockOp.EndReturn
                || (row.Op == FileLockOp.Held && row.Lock.Mode == FileLockMode.None))
            {
                return false;
            }

            rows.Add(row);
        }

        foreach (var row in rows)
        {
            var file = FindOrAdd(FileLockKey.Of(row.Lock));
            if (row.Op == FileLockOp.BeginReturn)
            {
                _ = file.Locks.RemoveAll(held => held.Rid == rid);
            }
            else if (row.Op == FileLockOp.Held)
            {
                file.Locks.Add(row.Lock with { Rid = rid });
            }
            else
            {
                file.EndDelegation(rid);
                Process(file);
            }
        }

        port.ReplyToFileLock(rid, requestId, default);
        return true;
    }

    // A waiter that comes with the return of a delegation is older than the requests that wait for that return.
    private static void TakeOver(ServerFile file, FileLockRequest request)
    {
        int older = file.Undecided.FindLastIndex(other => other.Lock.Rid == request.Lock.Rid);
        file.Undecided.Insert(older + 1, request);
    }

    private void Accept(ServerFile file, FileLockRequest request)
    {
        // A mount returns a delegation before it sends a request. If one is left, the mount has declined it because
        // this request was already in flight, and the table still has its exact locks.
        file.EndDelegation(request.Lock.Rid);
        if (request.Op != FileLockOp.Reduce)
        {
            file.Undecided.Add(request);
            return;
        }

        // An unlock never waits, because close(2) cannot be interrupted.
        file.Reduce(request.Lock);
        Reply(request, FileLockResult.Granted);
    }

    private void Cancel(ServerFile file, FileLockRequest request, ulong id)
    {
        if (file.Find(request.Lock.Rid, id) is { } pending
            && (file.Undecided.Remove(pending) || _waits.Remove(pending)))
        {
            Reply(pending, FileLockResult.Cancelled);
        }

        port.ReplyToFileLock(request.Lock.Rid, request.Id, default);
    }

    private void Explain(ServerFile file, FileLockRequest request, ulong id)
    {
        var (wait, blocker) = (FileLockWait.None, default(FileLock));
        if (file.Find(request.Lock.Rid, id) is { } pending)
        {
            if (_isHeld)
                wait = FileLockWait.Recovery;
            else if (file.Delegations.Find(static one => one.IsRecalled) is { } recalled)
                (wait, blocker) = (FileLockWait.HolderReply, blocker with { Rid = recalled.Rid });
            else if (file.TryFindConflict(pending.Lock, out blocker))
                wait = FileLockWait.Holder;
        }

        Reply(request, new FileLockMessage(request.Op, blocker) { Wait = wait });
    }

    // Waiters go first, so a mount that unlocks and locks again cannot overtake them.
    private void Process(ServerFile file)
    {
        while (!_isHeld)
        {
            while (_waits.GrantNext(file) is { } waiter)
                Reply(waiter, FileLockResult.Granted);
            if (file.Undecided.Count == 0 || RecallConflicts(file, file.Undecided[0].Lock.Mode))
                break;
            var request = file.Undecided[0];
            file.Undecided.RemoveAt(0);
            Decide(file, request);
        }

        if (file.IsIdle && !file.IsContended)
            _ = _files.Remove(file.Key);
    }

    // Returns whether a conflicting delegation has yet to be returned.
    private bool RecallConflicts(ServerFile file, FileLockMode mode)
    {
        bool isBlocked = false;
        foreach (var delegation in file.Delegations)
        {
            if (mode != FileLockMode.Write && delegation.Mode != FileLockMode.Write)
                continue;
            isBlocked = true;
            file.NoteContention();
            if (!delegation.IsRecalled)
                Send(delegation.Rid, new FileLockMessage(FileLockOp.Recall, file.Key.AsLock));
            delegation.IsRecalled = true;
        }

        return isBlocked;
    }

    private void Decide(ServerFile file, FileLockRequest request)
    {
        var wanted = request.Lock;
        file.NoteRequest(wanted);
        if (!file.TryFindConflict(wanted, out var holder))
        {
            if (request.Op != FileLockOp.Test)
                file.Raise(wanted);
            Reply(request, new FileLockMessage(request.Op, default) { Delegation = file.Delegate(wanted) });
            return;
        }

        if (holder.Rid != wanted.Rid)
            file.NoteContention();
        if (request.Op != FileLockOp.Wait)
            Reply(request, new FileLockMessage(request.Op, holder) { Result = FileLockResult.Conflict });
        else if (!_waits.TryAdd(request))
            Reply(request, FileLockResult.Deadlock);
    }

    private ServerFile FindOrAdd(FileLockKey key)
    {
        if (_files.TryGetValue(key, out var file))
            return file;

        // Idle files are kept only to remember that they were contended.
        if (_files.Count >= _sweepAt)
        {
            foreach (var other in _files.Values)
            {
                if (other.IsIdle)
                    _ = _files.Remove(other.Key);
            }

            _sweepAt = Math.Max(FewFiles, 2 * _files.Count);
        }

        _files.Add(key, file = new ServerFile(key));
        return file;
    }

    private void Reply(FileLockRequest request, FileLockResult result) =>
        Reply(request, new FileLockMessage(request.Op, default) { Result = result });

    private void Reply(FileLockRequest request, in FileLockMessage response)
    {
        var row = response.ToWire();
        port.ReplyToFileLock(request.Lock.Rid, request.Id, Disk.Bytes(in row));
    }

    private void Send(ulong rid, in FileLockMessage message)
    {
        var row = message.ToWire();
        port.SendFileLock(rid, Disk.Bytes(in row));
    }

    private void SendUnaware(ulong rid) =>
        Send(rid, new FileLockMessage(FileLockOp.Unaware, default) { Argument = (ulong)_unaware.Count });

    private void SendUnawareToAll()
    {
        foreach (ulong rid in _aware)
            SendUnaware(rid);
    }

    private sealed class Delegation(ulong rid, FileLockMode mode)
    {
        public ulong Rid { get; } = rid;

        public FileLockMode Mode { get; } = mode;

        public bool IsRecalled { get; set; }
    }

    private sealed class ServerFile(FileLockKey key) : LockedFile(key)
    {
        // Consecutive requests, up to QuietRequests: of the last mount, and for read locks.
        private ulong _lastRid;
        private int _sameMountCount;
        private int _readCount;

        public List<Delegation> Delegations { get; } = [];

        // Requests that wait for a recall or for recovery, oldest first.
        public List<FileLockRequest> Undecided { get; } = [];

        public bool IsContended { get; private set; }

        public bool IsIdle => Locks.Count == 0 && Waiters.Count == 0 && Undecided.Count == 0 && Delegations.Count == 0;

        public FileLockRequest? Find(ulong rid, ulong id)
        {
            return Undecided.Find(Matches) ?? Waiters.Find(Matches);

            bool Matches(FileLockRequest request) => request.Lock.Rid == rid && request.Id == id;
        }

        public void EndDelegation(ulong rid) => Delegations.RemoveAll(delegation => delegation.Rid == rid);

        public void NoteContention() => (IsContended, _sameMountCount, _readCount) = (true, 0, 0);

        public void NoteRequest(in FileLock wanted)
        {
            _sameMountCount = wanted.Rid == _lastRid ? Math.Min(_sameMountCount + 1, QuietRequests) : 1;
            _readCount = wanted.Mode == FileLockMode.Read ? Math.Min(_readCount + 1, QuietRequests) : 0;
            _lastRid = wanted.Rid;
        }

        // A delegation of a contended file would add a recall to nearly every request.
        public FileLockMode Delegate(in FileLock granted)
        {
            var (rid, mode) = (granted.Rid, granted.Mode);
            bool isWrite = mode == FileLockMode.Write;
            if (Waiters.Count > 0 || Undecided.Count > 0
                || (IsContended && (isWrite ? _sameMountCount : _readCount) < QuietRequests)
                || Locks.Exists(held => isWrite ? held.Rid != rid : held.Mode == FileLockMode.Write))
            {
                return FileLockMode.None;
            }

            IsContended = false;
            Delegations.Add(new Delegation(rid, mode));
            return mode;
        }
    }
}
