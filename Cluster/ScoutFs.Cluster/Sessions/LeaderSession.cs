using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Shares;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <summary>The leader's end of one mount's session: turns frames into calls, and results into frames.</summary>
/// <remarks>
/// One object serves a mount for the whole term, across connections, so nothing that is sent during a reconnect is
/// lost. Thread-safe; methods that send only enqueue.
/// </remarks>
internal sealed class LeaderSession
{
    private readonly SessionTable _table;
    private readonly ulong _term;

    // Guarded by _mutex. Lock order: the table's lock, then this one.
    private readonly Lock _mutex = new();
    private readonly ReliableSession _session;
    private LeaderConnection? _connection;
    private ulong _greetingId;
    private bool _hasReceived;
    private bool _isFarewellAnswered;

    /// <summary>Creates the session of a mount that has no connection yet.</summary>
    public LeaderSession(SessionTable table, ulong rid, ulong term)
    {
        _table = table;
        _term = term;
        _session = ReliableSession.ForLeader(term, table.Counters);
        Rid = rid;
    }

    /// <summary>The mount.</summary>
    public ulong Rid { get; }

    /// <summary>IPv4 address of the mount's connection; 0 if there is none.</summary>
    public uint Address
    {
        get
        {
            lock (_mutex)
                return _connection?.Address ?? 0;
        }
    }

    /// <summary>True once a frame other than greetings has arrived.</summary>
    public bool HasReceived
    {
        get
        {
            lock (_mutex)
                return _hasReceived;
        }
    }

    /// <summary>True while it has a connection.</summary>
    public bool IsConnected
    {
        get
        {
            lock (_mutex)
                return _connection is not null;
        }
    }

    /// <summary>What its connection supports; null while it has none.</summary>
    public LinkFeatures? Features
    {
        get
        {
            lock (_mutex)
                return _connection?.Features;
        }
    }

    /// <summary>True once the mount's farewell has succeeded.</summary>
    public bool IsFarewellAnswered
    {
        get
        {
            lock (_mutex)
                return _isFarewellAnswered;
        }
    }

    /// <summary>Switches to a new connection, unless the current one has a later greeting.</summary>
    public bool Attach(LeaderConnection connection, ulong greetingId, in WireGreeting answer)
    {
        LeaderConnection? old;
        lock (_mutex)
        {
            if (_connection is not null && greetingId < _greetingId)
                return false;
            old = _connection;
            _connection = connection;
            _greetingId = greetingId;
            _session.Disconnect();
            _session.ReplyToGreeting(greetingId, answer);
        }

        old?.Close();
        return true;
    }

    /// <summary>Detaches a closed connection; returns false if it was not the current one.</summary>
    public bool Detach(LeaderConnection connection)
    {
        lock (_mutex)
        {
            if (_connection != connection)
                return false;
            _connection = null;
            _session.Disconnect();
            return true;
        }
    }

    /// <summary>Ends the session, because the mount has unmounted or was fenced, or the leader is stopping.</summary>
    public void Abandon()
    {
        LeaderConnection? connection;
        var abandoned = new List<object>();
        lock (_mutex)
        {
            connection = _connection;
            _connection = null;
            _session.Abandon(abandoned);
        }

        foreach (object call in abandoned)
            _ = ((PendingCall)call).TrySetResult(FsError.Cancelled);
        connection?.Close();
    }

    /// <summary>Queues a request to the mount.</summary>
    public void Send(WireCommand command, ReadOnlySpan<byte> payload, PendingCall? call = null)
    {
        lock (_mutex)
        {
            _session.Request(command, payload, call);
            _connection?.NotifyFrames();
        }
    }

    /// <summary>Queues a response to the mount.</summary>
    public void Respond(WireCommand command, ulong id, FsError error, ReadOnlySpan<byte> payload)
    {
        lock (_mutex)
        {
            _session.Respond(_term, command, id, WireErrors.ToWire(error), payload);
            _isFarewellAnswered |= command == WireCommand.Farewell && error == FsError.None;
            _connection?.NotifyFrames();
        }
    }

    /// <summary>Next frame for a connection.</summary>
    public int TakeFrame(LeaderConnection connection, Span<byte> into)
    {
        lock (_mutex)
            return connection == _connection ? _session.TakeFrame(into) : 0;
    }

    /// <summary>A frame has arrived; false: close the connection.</summary>
    public bool OnFrame(LeaderConnection connection, ReadOnlySpan<byte> frame)
    {
        ReceivedFrame received;
        lock (_mutex)
        {
            if (connection != _connection)
                return false;
            var verdict = _session.Receive(frame, out received);
            if (verdict != FrameVerdict.Deliver)
                return verdict == FrameVerdict.Drop;
            _hasReceived = true;
        }

        if (received.Command is WireCommand.Share or WireCommand.ShareReport)
            return connection.Features.HasFlag(LinkFeatures.ShareModes) && OnShare(received);
        if (received.Command == WireCommand.FileLock)
            return connection.Features.HasFlag(LinkFeatures.FileLocks) && OnFileLock(received);
        if (received.Command == WireCommand.Notice)
            return connection.Features.HasFlag(LinkFeatures.Notices) && OnNotice(received);
        if (received.Command == WireCommand.Admin)
            return connection.Features.HasFlag(LinkFeatures.Admin) && OnAdmin(received);
        if (received.Command == WireCommand.CheckpointLogTrees && !received.IsResponse)
            return connection.Features.HasFlag(LinkFeatures.Checkpoints) && OnRequest(received);
        return received.IsResponse ? OnResponse(received) : OnRequest(received);
    }

    private static bool IsExactly<T>(in ReceivedFrame received)
        where T : unmanaged => received.Payload.Length == Disk.SizeOf<T>();

    /// <summary>Whether to send a result. If the leader is stopping, the mount resends to its successor.</summary>
    /// <remarks>Isolated from a running leader means that the mount has been reclaimed. Its session is closed, and its
    /// next greeting receives the error.</remarks>
    private bool IsAnswer(FsError error)
    {
        if (error == FsError.Isolated && !_table.Stopping.IsCancellationRequested)
            _table.Close(Rid);
        return error is not (FsError.Cancelled or FsError.Isolated);
    }

    private bool OnShare(in ReceivedFrame received)
    {
        var payload = received.Payload;
        switch (received.Command, received.IsResponse)
        {
            case (WireCommand.Share, false) when IsExactly<WireShare>(received):
                _table.OnShareRequest(Rid, received.Id, ShareRows.FromWire(payload));
                return true;
            case (WireCommand.Share, true) when IsExactly<WireShare>(received):
                _table.OnShareRecalled(Rid, ShareRows.FromWire(payload));
                return true;
            case (WireCommand.ShareReport, false) when payload.Length % Disk.SizeOf<WireShare>() == 0:
                _table.OnShareReport(Rid, payload);
                Respond(WireCommand.ShareReport, received.Id, FsError.None, default);
                return true;
            default:
                return false;
        }
    }

    private bool OnFileLock(in ReceivedFrame received) =>
        received.IsResponse ? received.Error == 0 : _table.OnFileLock(Rid, received.Id, received.Payload);

    private bool OnNotice(in ReceivedFrame received)
    {
        if (!IsExactly<WireNotice>(received))
            return false;
        if (received.IsResponse)
            _table.OnNoticeResponse(Rid, Disk.Ref<WireNotice>(received.Payload));
        else
            _table.OnNotice(this, received.Id, Disk.Ref<WireNotice>(received.Payload));
        return true;
    }

    private bool OnAdmin(in ReceivedFrame received)
    {
        if (!received.IsResponse)
        {
            _ = AnswerAdminAsync(received.Id, AdminMessage.Read(received.Payload));
        }
        else if (received.State is PendingCall call)
        {
            call.Response = received.Payload.ToArray();
            _ = call.TrySetResult(FsError.None);
        }

        return true;
    }

    private async Task AnswerAdminAsync(ulong id, AdminMessage request)
    {
        try
        {
            Respond(WireCommand.Admin, id, FsError.None, (await _table.Handlers.AdministerAsync(request)).ToPayload());
        }
        catch (Exception exception)
        {
            _table.Handlers.OnFault(exception);
        }
    }

    private bool OnResponse(in ReceivedFrame received)
    {
        if (received.Error != 0)
            return false;
        var payload = received.Payload;
        switch (received.Command)
        {
            case WireCommand.Lock when IsExactly<WireLock>(received):
                return _table.OnInvalidationAck(Rid, Disk.Ref<WireLock>(payload));
            case WireCommand.LockRecover when payload.Length >= Disk.SizeOf<WireLockRecover>():
                int count = Disk.Ref<WireLockRecover>(payload).Nr;
                payload = payload[Disk.SizeOf<WireLockRecover>()..];
                return payload.Length == count * Disk.SizeOf<WireLock>()
                    && _table.OnRecoverReply(Rid, Disk.Slice<WireLock>(payload, 0, count));
            case WireCommand.SyncLogTrees:
                return true;
            case WireCommand.OpenInoMap when IsExactly<WireOpenInoMap>(received):
                _table.OnOpenInodes(Rid, Disk.Ref<WireOpenInoMap>(payload));
                return true;
            default:
                return false;
        }
    }

    /// <summary>Starts a mount's request. <c>RefuseLength</c> handles payloads of the wrong length.</summary>
    private bool OnRequest(in ReceivedFrame received)
    {
        var requests = _table.Handlers.Requests;
        var stopping = _table.Stopping;
        var payload = received.Payload;
        ulong id = received.Id;
        var command = received.Command;
        try
        {
            switch (command)
            {
                case WireCommand.Lock when IsExactly<WireLock>(received):
                    return _table.OnLockRequest(Rid, id, Disk.Ref<WireLock>(payload), Features);
                case WireCommand.GetLogTrees when payload.IsEmpty:
                    _ = AnswerAsync(command, id, _table.GetLogTreesAsync(Rid));
                    return true;
                case WireCommand.CommitLogTrees when IsExactly<LogTrees>(received):
                    _ = AnswerAsync(command, id, requests.CommitLogTreesAsync(
                        Rid, Disk.Ref<LogTrees>(payload), stopping));
                    return true;
                case WireCommand.CheckpointLogTrees when IsExactly<LogTrees>(received):
                    _ = AnswerSeqAsync(command, id, requests.CheckpointLogTreesAsync(
                        Rid, Disk.Ref<LogTrees>(payload), stopping));
                    return true;
                case WireCommand.AllocInodes when IsExactly<Le64>(received):
                    _ = AnswerAsync(command, id, requests.AllocateInodesAsync(
                        Rid, Disk.Ref<Le64>(payload), stopping));
                    return true;
                case WireCommand.GetRoots when payload.IsEmpty:
                    _ = AnswerAsync(command, id, requests.GetRootsAsync(Rid, stopping));
                    return true;
                case WireCommand.GetLastSeq when payload.IsEmpty:
                    _ = AnswerSeqAsync(command, id, requests.GetLastSeqAsync(Rid, stopping));
                    return true;
                case WireCommand.SrchGetCompact when payload.IsEmpty:
                    _ = AnswerAsync(command, id, requests.GetSrchCompactAsync(Rid, stopping));
                    return true;
                case WireCommand.SrchCommitCompact when IsExactly<SrchCompact>(received):
                    _ = AnswerAsync(command, id, requests.CommitSrchCompactAsync(
                        Rid, Disk.Ref<SrchCompact>(payload), stopping));
                    return true;
                case WireCommand.GetLogMerge when payload.IsEmpty:
                    _ = AnswerAsync(command, id, requests.GetLogMergeAsync(Rid, stopping));
                    return true;
                case WireCommand.CommitLogMerge when IsExactly<LogMergeComplete>(received):
                    _ = AnswerAsync(command, id, requests.CommitLogMergeAsync(
                        Rid, Disk.Ref<LogMergeComplete>(payload), stopping));
                    return true;
                case WireCommand.OpenInoMap when IsExactly<WireOpenInoArgs>(received):
                    _table.OnOpenMapRequest(Rid, id, Disk.Ref<WireOpenInoArgs>(payload).Group);
                    return true;
                case WireCommand.GetVolumeOptions when payload.IsEmpty:
                    _table.Handlers.OnRenewal(Rid);
                    _ = AnswerAsync(command, id, requests.GetVolumeOptionsAsync(Rid, stopping));
                    return true;
                case WireCommand.SetVolumeOptions when IsExactly<VolumeOptions>(received):
                    _ = AnswerAsync(command, id, requests.SetVolumeOptionsAsync(
                        Rid, Disk.Ref<VolumeOptions>(payload), stopping));
                    return true;
                case WireCommand.ClearVolumeOptions when IsExactly<VolumeOptions>(received):
                    _ = AnswerAsync(command, id, requests.ClearVolumeOptionsAsync(
                        Rid, Disk.Ref<VolumeOptions>(payload), stopping));
                    return true;
                case WireCommand.ResizeDevices when IsExactly<WireResize>(received):
                    _ = AnswerAsync(command, id, _table.Handlers.ResizeAsync(
                        Rid, Disk.Ref<WireResize>(payload), stopping));
                    return true;
                case WireCommand.StatFs when payload.IsEmpty:
                    _ = AnswerAsync(command, id, requests.StatFsAsync(Rid, stopping));
                    return true;
                case WireCommand.Farewell when payload.IsEmpty:
                    _table.OnFarewell(Rid);
                    _ = AnswerAsync(command, id, requests.FarewellAsync(Rid, stopping));
                    return true;
                default:
                    return RefuseLength(command, id);
            }
        }
        catch (Exception exception)
        {
            // A handler threw synchronously.
            _table.Handlers.OnFault(exception);
            return false;
        }
    }

    /// <summary>Fails a malformed request with Invalid; for a few commands, closes the connection instead.</summary>
    private bool RefuseLength(WireCommand command, ulong id)
    {
        _table.Counters.Add(Counter.NetUnknownRequest);
        bool isFatal = command is WireCommand.Lock or WireCommand.LockRecover or WireCommand.SyncLogTrees
            or WireCommand.GetLogMerge or WireCommand.CommitLogMerge or WireCommand.Farewell;
        if (!isFatal)
            Respond(command, id, FsError.Invalid, default);
        return !isFatal;
    }

    private async Task AnswerAsync(WireCommand command, ulong id, ValueTask<FsError> result)
    {
        try
        {
            var error = await result;
            if (IsAnswer(error))
                Respond(command, id, error, default);
        }
        catch (Exception exception)
        {
            _table.Handlers.OnFault(exception);
        }
    }

    private async Task AnswerAsync<T>(WireCommand command, ulong id, ValueTask<(FsError Error, T Value)> result)
        where T : unmanaged
    {
        try
        {
            var (error, value) = await result;
            if (IsAnswer(error))
                Respond(command, id, error, Disk.Bytes(in value));
        }
        catch (Exception exception)
        {
            _table.Handlers.OnFault(exception);
        }
    }

    private async Task AnswerSeqAsync(WireCommand command, ulong id, ValueTask<(FsError Error, ulong Seq)> result)
    {
        try
        {
            var (error, seq) = await result;
            Le64 wire = seq;
            if (IsAnswer(error))
                Respond(command, id, error, Disk.Bytes(in wire));
        }
        catch (Exception exception)
        {
            _table.Handlers.OnFault(exception);
        }
    }
}
