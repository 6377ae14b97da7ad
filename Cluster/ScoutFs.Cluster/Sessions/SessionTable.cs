using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.FileLocks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Locks;
using ScoutFs.Cluster.Shares;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <summary>A leader's sessions and the services built on them: locks, open inode map and share modes.</summary>
/// <remarks>
/// <para>Order of use: create; <see cref="ExpectMount"/> for every mounted client that an earlier leader left; then
/// <see cref="Accept"/> for every connection. <see cref="DropLocks"/> and <see cref="DropOpenMap"/> are parts of a
/// mount's reclaim, <see cref="Close"/> ends its session. <see cref="Stop"/> ends all.</para>
/// <para>Thread-safe. The caller may hold any lock that no handler takes. Only methods that return a task wait.</para>
/// </remarks>
public sealed class SessionTable
{
    // Constant after construction.
    private readonly ulong _fsid;
    private readonly ulong _formatVersion;
    private readonly ulong _term;
    private readonly TaskCompletionSource _locksKnown =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Guarded by _mutex, which is taken around a session's latch.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, LeaderSession> _sessions = [];
    private readonly HashSet<ulong> _expected = [];
    private readonly HashSet<ulong> _reclaimed = [];
    private readonly LockServer _locks;
    private readonly OpenMapService _openMap;
    private readonly ShareServer _shares;
    private readonly FileLockServer _fileLocks;
    private readonly NoticeRelay _notices = new();
    private readonly Queue<(ulong Rid, bool IsLast)> _recovered = new();
    private bool _isStopped;

    /// <summary>Creates the table of a leader without mounts.</summary>
    /// <param name="fsid">Volume.</param>
    /// <param name="formatVersion">Format version of the volume.</param>
    /// <param name="term">Term of the leader, at least 1.</param>
    /// <param name="handlers">The leader.</param>
    /// <param name="stopping">Canceled when the leader stops; pending requests then get no response.</param>
    /// <param name="counters">Counters of the node; null: not reported.</param>
    public SessionTable(
        ulong fsid,
        ulong formatVersion,
        ulong term,
        ILeaderHandlers handlers,
        CancellationToken stopping,
        Counters? counters = null)
    {
        Invariant.Require(term > 0);
        _fsid = fsid;
        _formatVersion = formatVersion;
        _term = term;
        Handlers = handlers;
        Stopping = stopping;
        Counters = counters ?? new Counters();
        var port = new Port(this);
        _locks = new LockServer(port);
        _openMap = new OpenMapService(port);
        _fileLocks = new FileLockServer(port);
        _shares = new ShareServer(port);
    }

    /// <summary>Mounts with a session, connected or not.</summary>
    public int SessionCount
    {
        get
        {
            lock (_mutex)
                return _sessions.Count;
        }
    }

    /// <summary>True while some mount's locks are unknown, so that nothing is granted.</summary>
    public bool IsRecovering
    {
        get
        {
            lock (_mutex)
                return _locks.IsRecovering;
        }
    }

    /// <summary>The leader.</summary>
    internal ILeaderHandlers Handlers { get; }

    /// <summary>Canceled when the leader stops.</summary>
    internal CancellationToken Stopping { get; }

    /// <summary>Counters of the node.</summary>
    internal Counters Counters { get; }

    /// <summary>Registers a mounted client of an earlier leader, whose greeting and locks must be awaited.</summary>
    public void ExpectMount(ulong rid)
    {
        lock (_mutex)
        {
            _expected.Add(rid);
            _locks.ExpectRecovery(rid);
            _openMap.Hold();
            _fileLocks.Hold();
            _shares.Hold();
        }
    }

    /// <summary>Whether a mount is currently connected.</summary>
    public bool IsConnected(ulong rid)
    {
        lock (_mutex)
            return _sessions.TryGetValue(rid, out var session) && session.IsConnected;
    }

    /// <summary>The leader's side of a new connection.</summary>
    /// <param name="peer">Its source address.</param>
    public IFrameEndpoint Accept(InetAddress peer) => new LeaderConnection(this, peer);

    /// <summary>Drops the locks and share modes of a reclaimed mount, and grants the requests they blocked.</summary>
    public void DropLocks(ulong rid)
    {
        lock (_mutex)
        {
            _reclaimed.Add(rid);
            _shares.Reclaim(rid);
            _fileLocks.Reclaim(rid);
            _locks.Reclaim(rid);
        }

        ReportRecovered();
    }

    /// <summary>Removes a mount from the open inode map and from the requests that are waiting for it.</summary>
    public void DropOpenMap(ulong rid)
    {
        lock (_mutex)
        {
            _openMap.Remove(rid);
            _notices.Forget(rid);
            NoteGreeted(rid);
        }
    }

    /// <summary>Asks a mount to commit soon. Does nothing if it has no session.</summary>
    public void SendSyncLogTrees(ulong rid)
    {
        lock (_mutex)
            Send(rid, WireCommand.SyncLogTrees, default);
    }

    /// <summary>Ends the session of a fenced mount, and refuses to resume it.</summary>
    public void Close(ulong rid)
    {
        LeaderSession? session;
        lock (_mutex)
        {
            _sessions.Remove(rid, out session);
            _reclaimed.Add(rid);
            _notices.Skip(rid);
            _notices.Forget(rid);
        }

        session?.Abandon();
    }

    /// <summary>Ends all sessions; nothing more is sent.</summary>
    public void Stop()
    {
        List<LeaderSession> sessions;
        lock (_mutex)
        {
            _isStopped = true;
            sessions = [.. _sessions.Values];
            _sessions.Clear();
        }

        foreach (var session in sessions)
            session.Abandon();
    }

    /// <summary>The session of a mount; null if it has none.</summary>
    internal LeaderSession? Find(ulong rid)
    {
        lock (_mutex)
            return _sessions.GetValueOrDefault(rid);
    }

    /// <summary>First phase of a greeting: checks the volume and that the leader knows the mount.</summary>
    /// <returns>None; Cancelled if this leader is stopping and a successor will respond; or the refusal.</returns>
    internal async ValueTask<FsError> CheckGreetingAsync(WireGreeting greeting, InetAddress peer)
    {
        if (greeting.Fsid != _fsid || greeting.FormatVersion != _formatVersion)
            return FsError.Invalid;
        if (greeting.Rid == 0 || greeting.Rid == ulong.MaxValue)
            return FsError.Invalid;

        // The mount has greeted a later leader, so this one has been deposed and will stop soon.
        if (greeting.ServerTerm > _term)
            return FsError.Cancelled;
        return await Handlers.GreetAsync(greeting.Rid, greeting, peer, Stopping);
    }

    /// <summary>Second phase of a greeting: finds or creates the session.</summary>
    /// <returns>As above.</returns>
    internal FsError Join(
        LeaderConnection connection, in WireGreeting greeting, ulong greetingId, out LeaderSession? session)
    {
        ulong rid = greeting.Rid;
        bool isFirstContact = greeting.ServerTerm != _term;
        bool isLeaving = (greeting.Flags & WireGreeting.FlagFarewell) != 0;
        lock (_mutex)
        {
            bool isNew = !_sessions.TryGetValue(rid, out session);
            if (_isStopped)
                return FsError.Cancelled;

            // The session has ended, and with it the reconnect window: the mount is being fenced.
            if (isNew && !isFirstContact && !isLeaving)
                return FsError.Isolated;

            // A reclaimed mount's locks now belong to other mounts. One that never greeted a leader has none, and may
            // start over.
            if (greeting.ServerTerm == 0UL)
                _reclaimed.Remove(rid);
            else if (!isLeaving && _reclaimed.Contains(rid))
                return FsError.Isolated;

            // A repeated first greeting is valid only if the mount missed the response, so it has sent nothing else.
            if (!isNew && isFirstContact && session!.HasReceived)
                return FsError.Invalid;
            session ??= new LeaderSession(this, rid, _term);
            var answer = new WireGreeting
            {
                Fsid = _fsid,
                FormatVersion = _formatVersion,
                ServerTerm = _term,
                Rid = rid,
            };
            if (!session.Attach(connection, greetingId, answer))
                return FsError.Invalid;
            if (isNew)
                _sessions.Add(rid, session);
            NoteGreeted(rid);
            _notices.OnJoined(session, connection.Features);
            if (!_reclaimed.Contains(rid))
                _fileLocks.OnJoined(rid, connection.Features.HasFlag(LinkFeatures.FileLocks));
            if (isFirstContact)
            {
                _locks.StartRecovery(rid);
                _openMap.Add(rid);
            }
        }

        return FsError.None;
    }

    /// <summary>Handles the loss of a session's connection.</summary>
    internal void OnDisconnected(LeaderConnection connection, LeaderSession session)
    {
        if (!session.Detach(connection))
            return;
        lock (_mutex)
            _notices.Skip(session.Rid);
        if (session.IsFarewellAnswered)
            Close(session.Rid);
    }

    /// <summary>Handles a lock request; false: close the connection.</summary>
    internal bool OnLockRequest(ulong rid, ulong requestId, in WireLock request, LinkFeatures? features = null)
    {
        bool isPromotable = features?.HasFlag(LinkFeatures.Promotions) == true && request.Key.Zone == KeyZone.Fs;
        lock (_mutex)
            return IsServed(rid) && _locks.OnRequest(rid, requestId, request, isPromotable) == FsError.None;
    }

    /// <summary>Handles an invalidation response; false: close the connection.</summary>
    internal bool OnInvalidationAck(ulong rid, in WireLock answer)
    {
        lock (_mutex)
            return _locks.OnInvalidationAck(rid, answer) == FsError.None;
    }

    /// <summary>Handles a lock recovery response; false: close the connection.</summary>
    internal bool OnRecoverReply(ulong rid, ReadOnlySpan<WireLock> locks)
    {
        FsError error;
        lock (_mutex)
            error = _locks.OnRecoverReply(rid, locks);
        ReportRecovered();
        return error == FsError.None;
    }

    /// <summary>Handles a request for the open inode map of a group.</summary>
    internal void OnOpenMapRequest(ulong rid, ulong requestId, ulong group)
    {
        lock (_mutex)
            _openMap.Request(rid, requestId, group);
    }

    /// <summary>Handles a mount's report of its open inodes.</summary>
    internal void OnOpenInodes(ulong rid, in WireOpenInoMap answer)
    {
        lock (_mutex)
            _openMap.OnReply(rid, answer);
    }

    /// <summary>A mount sends a change notice to the others.</summary>
    internal void OnNotice(LeaderSession sender, ulong requestId, in WireNotice notice)
    {
        lock (_mutex)
            _notices.Start(sender, requestId, notice, _sessions.Values, _expected);
    }

    /// <summary>A mount has handled a change notice.</summary>
    internal void OnNoticeResponse(ulong rid, in WireNotice response)
    {
        lock (_mutex)
            _notices.OnResponse(rid, response.RelayId, response.IsWatched != 0);
    }

    /// <summary>Handles a request about file locks; false: close the connection.</summary>
    internal bool OnFileLock(ulong rid, ulong requestId, ReadOnlySpan<byte> payload)
    {
        lock (_mutex)
            return !IsServed(rid) || _fileLocks.OnRequest(rid, requestId, payload);
    }

    /// <summary>Drops the file locks of a mount that has sent its farewell. It has forgotten them and ignores recalls,
    /// and its reclaim may have to wait until all other mounts unmount.</summary>
    internal void OnFarewell(ulong rid)
    {
        lock (_mutex)
            _fileLocks.Reclaim(rid);
    }

    /// <summary>Handles a request for share bits.</summary>
    internal void OnShareRequest(ulong rid, ulong requestId, ShareClaim wanted)
    {
        lock (_mutex)
        {
            if (IsServed(rid))
                _shares.OnRequest(rid, requestId, wanted);
        }
    }

    /// <summary>Handles a mount's report of its share bits; the payload must be whole rows.</summary>
    internal void OnShareReport(ulong rid, ReadOnlySpan<byte> rows)
    {
        lock (_mutex)
        {
            if (!IsServed(rid))
                return;
            for (; !rows.IsEmpty; rows = rows[Disk.SizeOf<WireShare>()..])
                _shares.OnReport(rid, ShareRows.FromWire(rows));
        }
    }

    /// <summary>A mount answers a recall of share bits.</summary>
    internal void OnShareRecalled(ulong rid, ShareClaim used)
    {
        lock (_mutex)
            _shares.OnRecalled(rid, used);
    }

    /// <summary>Opens a transaction after lock recovery, so that its seq exceeds those of all held locks.</summary>
    internal async ValueTask<(FsError Error, LogTrees LogTrees)> GetLogTreesAsync(ulong rid)
    {
        if (IsRecovering && await _locksKnown.Task.OrCancelledAsync(Stopping) != FsError.None)
            return (FsError.Cancelled, default);
        return await Handlers.Requests.GetLogTreesAsync(rid, Stopping);
    }

    // The last frame of a fenced mount may arrive after its reclaim. What it was granted then would never be released.
    private bool IsServed(ulong rid) => _sessions.ContainsKey(rid) && !_reclaimed.Contains(rid);

    private void NoteGreeted(ulong rid)
    {
        if (_expected.Remove(rid) && _expected.Count == 0)
            _openMap.Release();
    }

    /// <summary>Reports the recoveries that ended under <c>_mutex</c> to the leader, outside that lock.</summary>
    private void ReportRecovered()
    {
        while (true)
        {
            ulong rid;
            bool isLast;
            lock (_mutex)
            {
                if (!_recovered.TryDequeue(out var recovered))
                    return;
                (rid, isLast) = recovered;
            }

            if (isLast)
                _locksKnown.TrySetResult();
            Handlers.OnLocksRecovered(rid, isLast);
        }
    }

    private void Send(ulong rid, WireCommand command, ReadOnlySpan<byte> payload)
    {
        if (_sessions.TryGetValue(rid, out var session))
            session.Send(command, payload);
    }

    private void Respond(ulong rid, WireCommand command, ulong id, ReadOnlySpan<byte> payload)
    {
        if (_sessions.TryGetValue(rid, out var session))
            session.Respond(command, id, FsError.None, payload);
    }

    /// <summary>Sends the services' messages; always called with <c>_mutex</c> held.</summary>
    private sealed class Port(SessionTable table) : ILockServerPort, IOpenMapPort, IShareServerPort, IFileLockServerPort
    {
        public ulong NextSeq() => table.Handlers.NextSeq();

        public void RaiseSeq(ulong seq) => table.Handlers.RaiseSeq(seq);

        public void SendGrant(ulong rid, ulong requestId, in WireLock grant) =>
            table.Respond(rid, WireCommand.Lock, requestId, Disk.Bytes(in grant));

        public void SendInvalidation(ulong rid, in WireLock request) =>
            table.Send(rid, WireCommand.Lock, Disk.Bytes(in request));

        public void SendRecoverRequest(ulong rid, in ItemKey from) =>
            table.Send(rid, WireCommand.LockRecover, Disk.Bytes(in from));

        public void RecoveryEnded(ulong rid, bool isLast)
        {
            table._recovered.Enqueue((rid, isLast));

            // Mounts report their share bits and file locks before their locks.
            if (!isLast)
                return;
            table._shares.Release();
            table._fileLocks.Release();
        }

        public void ReplyToFileLock(ulong rid, ulong requestId, ReadOnlySpan<byte> payload) =>
            table.Respond(rid, WireCommand.FileLock, requestId, payload);

        public void SendFileLock(ulong rid, ReadOnlySpan<byte> payload) =>
            table.Send(rid, WireCommand.FileLock, payload);

        public void ReplyToShare(ulong rid, ulong requestId, ShareClaim granted)
        {
            var row = ShareRows.ToWire(granted);
            table.Respond(rid, WireCommand.Share, requestId, Disk.Bytes(in row));
        }

        public void RefuseShare(ulong rid, ulong requestId, ulong holderRid, ShareBits held)
        {
            uint address = table._sessions.TryGetValue(holderRid, out var holder) ? holder.Address : 0;
            var row = ShareRows.ToWire(new ShareHolder(holderRid, address, held));
            table.Respond(rid, WireCommand.Share, requestId, Disk.Bytes(in row));
        }

        public void RecallShare(ulong rid, ShareKey key)
        {
            var row = ShareRows.ToWire(new ShareClaim(key, ShareBits.None));
            table.Send(rid, WireCommand.Share, Disk.Bytes(in row));
        }

        public void QueryOpenInodes(ulong rid, in WireOpenInoArgs args) =>
            table.Send(rid, WireCommand.OpenInoMap, Disk.Bytes(in args));

        public void ReplyOpenInodes(ulong rid, ulong requestId, in WireOpenInoMap map) =>
            table.Respond(rid, WireCommand.OpenInoMap, requestId, Disk.Bytes(in map));
    }
}
