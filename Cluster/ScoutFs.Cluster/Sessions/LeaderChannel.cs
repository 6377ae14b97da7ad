using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.FileLocks;
using ScoutFs.Cluster.Shares;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Cluster.Sessions;

/// <summary>The mount's end of its session: turns calls into frames, and the leader's frames into calls.</summary>
/// <remarks>
/// <para>It outlives connections and leaders. Its owner finds the leader, opens a link and calls <see cref="Connect"/>
/// as often as needed. Requests wait while there is no link.</para>
/// <para>Thread-safe. Members only enqueue, so the caller may hold any lock of the mount. The link calls
/// <see cref="ILockMessages"/> and <see cref="IMountMessages"/> one at a time, in the order in which the leader sent
/// the messages, without holding the channel's lock.</para>
/// <para>Isolation is permanent: every call then fails with Isolated, and nothing is sent.</para>
/// </remarks>
public sealed partial class LeaderChannel : ILeader, ILockTransport, IFrameEndpoint
{
    // Constant after construction, the two callbacks after Attach.
    private readonly ulong _fsid;
    private readonly ulong _formatVersion;
    private readonly ulong _rid;
    private readonly bool _isQuorumMember;
    private readonly Counters _counters;
    private readonly TaskCompletionSource<FsError> _greeted =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ILockMessages? _locks;
    private IMountMessages? _mount;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly ReliableSession _session;
    private readonly ShareClient _shares;
    private readonly Dictionary<ulong, (ulong Term, ulong Id)> _asked = [];
    private IFrameLink? _link;
    private ulong _lastToken;
    private PendingCall? _farewell;
    private bool _isExiting;
    private bool _isIsolated;
    private bool _isResumed;
    private volatile bool _isLedByLinux;
    private volatile bool _hasCheckpoints;

    /// <summary>Creates the channel of a mount that has not contacted a leader yet.</summary>
    /// <param name="fsid">Volume.</param>
    /// <param name="formatVersion">Format version of the volume.</param>
    /// <param name="rid">Mount.</param>
    /// <param name="isQuorumMember">The mount has a quorum slot.</param>
    /// <param name="counters">Counters of the node; null: not reported.</param>
    public LeaderChannel(
        ulong fsid, ulong formatVersion, ulong rid, bool isQuorumMember, Counters? counters = null)
    {
        _counters = counters ?? new Counters();
        _session = ReliableSession.ForMount(_counters);
        _shares = new ShareClient(_mutex, SendShares);
        FileLocks = new FileLockClient(rid, _mutex, this);
        _fsid = fsid;
        _formatVersion = formatVersion;
        _rid = rid;
        _isQuorumMember = isQuorumMember;
    }

    /// <summary>True once <see cref="Isolate"/> was called or a leader has permanently refused the mount.</summary>
    public bool IsIsolated
    {
        get
        {
            lock (_mutex)
                return _isIsolated;
        }
    }

    /// <summary>Term of the most recently greeted leader; 0: none yet.</summary>
    public ulong Term
    {
        get
        {
            lock (_mutex)
                return _session.Term;
        }
    }

    /// <summary>Share modes between this mount and others.</summary>
    public IShareModes Shares => _shares;

    /// <summary>Whether the most recently greeted leader enforces share modes.</summary>
    public bool HasShareModes
    {
        get
        {
            lock (_mutex)
                return _shares.IsServed;
        }
    }

    /// <inheritdoc/>
    public bool HasCheckpoints => _hasCheckpoints;

    /// <summary>The leader that was contacted last runs the kernel module; set before <see cref="Connect"/>.</summary>
    public bool IsLedByLinux
    {
        get => _isLedByLinux;
        set => _isLedByLinux = value;
    }

    /// <summary>True once <see cref="FarewellAsync"/> was called.</summary>
    public bool IsExiting
    {
        get
        {
            lock (_mutex)
                return _isExiting;
        }
    }

    /// <summary>The last leader accepted this mount's reconnect, then disconnected without sending anything. A
    /// kernel-module leader does that when it has dropped the session.</summary>
    public bool HasLostSession
    {
        get
        {
            lock (_mutex)
                return _isResumed && _link is null;
        }
    }

    /// <summary>Called, with no lock held, when the current link closes. Set before the first
    /// <see cref="Connect"/>.</summary>
    public Action Disconnected { get; set; } = static () => { };

    /// <summary>Checks on the device whether a transaction is committed and the next one is open; set before the first
    /// <see cref="Connect"/>.</summary>
    public Func<LogTrees, CancellationToken, ValueTask<bool>> IsCommitted { get; set; } = static (_, _) => new(false);

    /// <summary>Sets the receivers of the leader's messages. Call once, before <see cref="Connect"/>.</summary>
    public void Attach(ILockMessages locks, IMountMessages mount)
    {
        Invariant.Require(_locks is null);
        _locks = locks;
        _mount = mount;
    }

    /// <summary>Switches to a new link and greets the leader.</summary>
    /// <returns>False if the mount is isolated; the link is then closed.</returns>
    public bool Connect(IFrameLink link)
    {
        Invariant.Require(_locks is not null);
        IFrameLink? old;
        bool isUsed;
        lock (_mutex)
        {
            old = _link;
            _link = null;
            _session.Disconnect();
            FileLocks.OnDisconnected();
            isUsed = !_isIsolated;
            if (isUsed)
            {
                ulong flags = (_isExiting ? WireGreeting.FlagFarewell : 0)
                    | (_isQuorumMember ? WireGreeting.FlagQuorum : 0);
                _session.Greet(_fsid, _formatVersion, _rid, flags);
                _link = link;
            }
        }

        old?.Close();
        if (isUsed)
            link.NotifyFrames();
        else
            link.Close();
        return isUsed;
    }

    /// <summary>Closes the link, because the leader has been superseded.</summary>
    public void Disconnect()
    {
        IFrameLink? link;
        lock (_mutex)
            link = _link;
        link?.Close();
    }

    /// <summary>Waits until a leader has accepted the mount for the first time.</summary>
    /// <returns>None; Invalid if the leader serves a different volume; Isolated; Cancelled.</returns>
    public async ValueTask<FsError> GreetAsync(CancellationToken cancellationToken)
    {
        return await _greeted.Task.OrCancelledAsync(cancellationToken);
    }

    /// <summary>Completes a farewell whose response was lost. Call it when the volume no longer records the
    /// mount.</summary>
    public void EndFarewell()
    {
        PendingCall? farewell;
        lock (_mutex)
            farewell = _farewell;
        _ = farewell?.TrySetResult(FsError.None);
    }

    /// <summary>Notifies the leader that the mount holds no locks and will not write again.</summary>
    /// <returns>None once the leader has reclaimed the mount; Io, Isolated or Cancelled.</returns>
    public async ValueTask<FsError> FarewellAsync(CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            _isExiting = true;
            FileLocks.End();
            _shares.End();
        }

        var farewell = Submit(WireCommand.Farewell);
        lock (_mutex)
            _farewell = farewell;
        return await CallAsync(farewell, cancellationToken);
    }

    /// <summary>Isolates the mount: pending calls fail with Isolated, and nothing more is sent.</summary>
    public void Isolate()
    {
        var abandoned = new List<object>();
        IFrameLink? link;
        lock (_mutex)
        {
            if (_isIsolated)
                return;
            _isIsolated = true;
            link = _link;
            _link = null;
            _session.Abandon(abandoned);
            FileLocks.End();
            _shares.End();
            _asked.Clear();
        }

        _greeted.TrySetResult(FsError.Isolated);
        foreach (object state in abandoned)
            ((PendingCall)state).TrySetResult(FsError.Isolated);
        link?.Close();
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, LogTrees LogTrees)> GetLogTreesAsync(CancellationToken cancellationToken) =>
        CallForBlocksAsync<LogTrees>(WireCommand.GetLogTrees, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<FsError> CommitLogTreesAsync(LogTrees logTrees, CancellationToken cancellationToken)
    {
        var error = await CallAsync(Submit(WireCommand.CommitLogTrees, Disk.Bytes(in logTrees)), cancellationToken);

        // A Linux leader fails a repeated commit if its predecessor has also opened the next transaction.
        return error == FsError.Io && IsLedByLinux && await IsCommitted(logTrees, cancellationToken)
            ? FsError.None
            : error;
    }

    /// <inheritdoc/>
    public async ValueTask<(FsError Error, ulong Seq)> CheckpointLogTreesAsync(
        LogTrees logTrees, CancellationToken cancellationToken)
    {
        PendingCall call;
        lock (_mutex)
        {
            if (!_hasCheckpoints)
                return (FsError.Unsupported, 0);
            call = Submit(WireCommand.CheckpointLogTrees, Disk.Bytes(in logTrees));
        }

        var (error, seq) = await CallAsync<Le64>(call, cancellationToken);
        return (error, seq);
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, WireInodeRange Range)> AllocateInodesAsync(
        ulong count, CancellationToken cancellationToken)
    {
        Le64 wire = count;
        return CallAsync<WireInodeRange>(Submit(WireCommand.AllocInodes, Disk.Bytes(in wire)), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, WireRoots Roots)> GetRootsAsync(CancellationToken cancellationToken) =>
        CallForBlocksAsync<WireRoots>(WireCommand.GetRoots, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<(FsError Error, ulong Seq)> GetLastSeqAsync(CancellationToken cancellationToken)
    {
        var (error, seq) = await CallAsync<Le64>(Submit(WireCommand.GetLastSeq), cancellationToken);
        return (error, seq);
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, SrchCompact Compact)> GetSrchCompactAsync(CancellationToken cancellationToken) =>
        CallForBlocksAsync<SrchCompact>(WireCommand.SrchGetCompact, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> CommitSrchCompactAsync(SrchCompact compact, CancellationToken cancellationToken) =>
        CallAsync(Submit(WireCommand.SrchCommitCompact, Disk.Bytes(in compact)), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, LogMergeRequest Request)> GetLogMergeAsync(CancellationToken cancellationToken) =>
        CallForBlocksAsync<LogMergeRequest>(WireCommand.GetLogMerge, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> CommitLogMergeAsync(LogMergeComplete complete, CancellationToken cancellationToken) =>
        CallAsync(Submit(WireCommand.CommitLogMerge, Disk.Bytes(in complete)), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, WireOpenInoMap Map)> OpenInoMapAsync(
        ulong group, CancellationToken cancellationToken)
    {
        var args = new WireOpenInoArgs { Group = group };
        return CallAsync<WireOpenInoMap>(Submit(WireCommand.OpenInoMap, Disk.Bytes(in args)), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, VolumeOptions Options)> GetVolumeOptionsAsync(
        CancellationToken cancellationToken) =>
        CallAsync<VolumeOptions>(Submit(WireCommand.GetVolumeOptions), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> SetVolumeOptionsAsync(VolumeOptions options, CancellationToken cancellationToken) =>
        CallAsync(Submit(WireCommand.SetVolumeOptions, Disk.Bytes(in options)), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> ClearVolumeOptionsAsync(VolumeOptions options, CancellationToken cancellationToken) =>
        CallAsync(Submit(WireCommand.ClearVolumeOptions, Disk.Bytes(in options)), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> ResizeDevicesAsync(WireResize resize, CancellationToken cancellationToken) =>
        CallAsync(Submit(WireCommand.ResizeDevices, Disk.Bytes(in resize)), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, WireStatFs Counts)> StatFsAsync(CancellationToken cancellationToken) =>
        CallAsync<WireStatFs>(Submit(WireCommand.StatFs), cancellationToken);

    /// <inheritdoc/>
    public void Request(in WireLock request) => Send(WireCommand.Lock, Disk.Bytes(in request), call: null);

    /// <inheritdoc/>
    public void AckInvalidation(ulong requestId, in WireLock answer)
    {
        lock (_mutex)
            _shares.Flush();
        Respond(WireCommand.Lock, requestId, Disk.Bytes(in answer));
    }

    /// <inheritdoc/>
    public void ReplyToRecovery(ulong requestId, ReadOnlySpan<WireLock> locks)
    {
        Invariant.Require(locks.Length <= WireLockRecover.MaxLocks);
        Span<byte> answer = stackalloc byte[FrameHeader.MaxPayloadBytes];
        Disk.Ref<WireLockRecover>(answer) = new WireLockRecover { Nr = (ushort)locks.Length };
        int lengthBytes = Disk.SizeOf<WireLockRecover>();
        foreach (ref readonly var held in locks)
        {
            Disk.Ref<WireLock>(answer, lengthBytes) = held;
            lengthBytes += Disk.SizeOf<WireLock>();
        }

        Respond(WireCommand.LockRecover, requestId, answer[..lengthBytes]);
    }

    int IFrameEndpoint.TakeFrame(IFrameLink link, Span<byte> into)
    {
        lock (_mutex)
            return link == _link ? _session.TakeFrame(into) : 0;
    }

    bool IFrameEndpoint.OnFrame(IFrameLink link, ReadOnlySpan<byte> frame)
    {
        ReceivedFrame received;
        ulong token = 0;
        bool isGreeting = false;
        bool isAccepted = false;
        lock (_mutex)
        {
            if (link != _link)
                return false;
            var verdict = _session.Receive(frame, out received);
            if (verdict != FrameVerdict.Deliver)
                return verdict == FrameVerdict.Drop;
            _isResumed = false;
            if (received.Command == WireCommand.Share)
                return OnShare(link, received);
            if (received.Command == WireCommand.FileLock)
                return OnFileLock(link, received);
            if (received.Command == WireCommand.Greeting)
            {
                isGreeting = true;
                isAccepted = TryAccept(link, received);
            }
            else if (!received.IsResponse)
            {
                token = ++_lastToken;
                _asked.Add(token, (_session.Term, received.Id));
            }
        }

        if (isGreeting)
            return OnGreeting(link, isAccepted, received.Error);
        return received.IsResponse ? OnResponse(received) : OnRequest(received, token);
    }

    void IFrameEndpoint.OnDisconnected(IFrameLink link)
    {
        lock (_mutex)
        {
            if (link != _link)
                return;
            _link = null;
            _session.Disconnect();
            FileLocks.OnDisconnected();
        }

        Disconnected();
    }

    /// <summary>Validates the greeting response and opens the session. Called with <c>_mutex</c> held.</summary>
    private bool TryAccept(IFrameLink link, in ReceivedFrame received)
    {
        if (received.Error != 0 || received.Payload.Length != Disk.SizeOf<WireGreeting>())
            return false;
        ref readonly var greeting = ref Disk.Ref<WireGreeting>(received.Payload);
        if (greeting.Fsid != _fsid || greeting.FormatVersion != _formatVersion || greeting.ServerTerm == 0)
            return false;

        _isResumed = greeting.ServerTerm == _session.Term;
        if (!_isResumed)
        {
            // Drop the old leader's requests unanswered; its successor sends its own.
            _asked.Clear();

            // The new leader may not support these commands. If it does, open files are reported before locks.
            _session.Withdraw(WireCommand.Share);
            _session.Withdraw(WireCommand.ShareReport);
            Withdraw(WireCommand.Notice, FsError.Cancelled);
            Withdraw(WireCommand.Admin, FsError.Cancelled);
            _hasCheckpoints = link.Features.HasFlag(LinkFeatures.Checkpoints);
            if (!_hasCheckpoints)
                Withdraw(WireCommand.CheckpointLogTrees, FsError.Unsupported);
            _session.Withdraw(WireCommand.FileLock);
            FileLocks.OnNewLeader(link.Features.HasFlag(LinkFeatures.FileLocks));
            _shares.OnNewLeader(link.Features.HasFlag(LinkFeatures.ShareModes));
        }

        _session.Accept(greeting.ServerTerm);
        return true;
    }

    /// <summary>Fails the pending calls of a command. Called with <c>_mutex</c> held.</summary>
    private void Withdraw(WireCommand command, FsError error)
    {
        var withdrawn = new List<object>();
        _session.Withdraw(command, withdrawn);
        foreach (object call in withdrawn)
            _ = ((PendingCall)call).TrySetResult(error);
    }

    /// <summary>Handles a share mode response or recall. Called with <c>_mutex</c> held.</summary>
    private bool OnShare(IFrameLink link, in ReceivedFrame received)
    {
        if (!_shares.IsServed || received.Payload.Length != Disk.SizeOf<WireShare>())
            return false;
        var claim = ShareRows.FromWire(received.Payload);
        if (received.IsResponse)
        {
            _shares.OnReply(received.Id, claim.Bits, ShareRows.HolderOf(received.Payload));
            return true;
        }

        var used = ShareRows.ToWire(_shares.OnRecall(claim.Key));
        _session.Respond(_session.Term, WireCommand.Share, received.Id, error: 0, Disk.Bytes(in used));
        link.NotifyFrames();
        return true;
    }

    /// <summary>Queues a share mode request. Called with <c>_mutex</c> held.</summary>
    private ulong SendShares(WireCommand command, ReadOnlySpan<byte> payload)
    {
        ulong id = _session.Request(command, payload, state: null);
        _link?.NotifyFrames();
        return id;
    }

    private bool OnGreeting(IFrameLink link, bool isAccepted, byte wireError)
    {
        if (isAccepted)
        {
            link.NotifyFrames();
            _ = SendBacklogAsync();
            if (!_greeted.TrySetResult(FsError.None) && !IsExiting)
                _ = _recipient?.Invoke(new ChangeNotice(NoticeKind.Reconnected, Ino: 0));
            return true;
        }

        // Isolated means that this mount was fenced. Any other refusal is final for the first greeting, but for later
        // greetings it only closes this connection.
        var error = WireErrors.FromWire(wireError);
        if (error == FsError.Isolated)
            Isolate();
        else if (error != FsError.None)
            _greeted.TrySetResult(error);
        return false;
    }

    private bool OnResponse(in ReceivedFrame received)
    {
        if (received.Command == WireCommand.Lock)
        {
            // A leader refuses a lock request by closing the connection, never by an error.
            if (received.Error != 0 || received.Payload.Length != Disk.SizeOf<WireLock>())
                return false;
            _locks!.OnGrant(Disk.Ref<WireLock>(received.Payload));
            return true;
        }

        if (received.State is PendingCall call)
        {
            call.Response = received.Payload.ToArray();
            call.TrySetResult(WireErrors.FromWire(received.Error));
        }

        return true;
    }

    private bool OnRequest(in ReceivedFrame received, ulong token)
    {
        var payload = received.Payload;
        switch (received.Command)
        {
            case WireCommand.Lock when payload.Length == Disk.SizeOf<WireLock>():
                _locks!.OnInvalidate(token, Disk.Ref<WireLock>(payload));
                return true;
            case WireCommand.LockRecover when payload.Length == Disk.SizeOf<ItemKey>():
                _locks!.OnRecover(token, Disk.Ref<ItemKey>(payload));
                return true;
            case WireCommand.SyncLogTrees when payload.IsEmpty:
                _mount!.OnSyncLogTrees();
                Respond(WireCommand.SyncLogTrees, token, default);
                return true;
            case WireCommand.OpenInoMap when payload.Length == Disk.SizeOf<WireOpenInoArgs>():
                var map = new WireOpenInoMap { Args = Disk.Ref<WireOpenInoArgs>(payload) };
                _mount!.ReadOpenInodes(map.Args.Group, map.Bits);
                Respond(WireCommand.OpenInoMap, token, Disk.Bytes(in map));
                return true;
            case WireCommand.Notice when payload.Length == Disk.SizeOf<WireNotice>():
                _ = AckNoticeAsync(token, Disk.Ref<WireNotice>(payload));
                return true;
            case WireCommand.Admin:
                _ = AnswerAdminAsync(token, AdminMessage.Read(payload));
                return true;
            default:
                _counters.Add(Counter.NetUnknownRequest);
                return false;
        }
    }

    private PendingCall Submit(WireCommand command, ReadOnlySpan<byte> payload = default)
    {
        var call = new PendingCall();
        Send(command, payload, call);
        return call;
    }

    private void Send(WireCommand command, ReadOnlySpan<byte> payload, PendingCall? call)
    {
        IFrameLink? link;
        lock (_mutex)
        {
            if (_isIsolated)
            {
                call?.TrySetResult(FsError.Isolated);
                return;
            }

            _session.Request(command, payload, call);
            link = _session.IsOpen ? _link : null;
        }

        link?.NotifyFrames();
    }

    private void Respond(WireCommand command, ulong token, ReadOnlySpan<byte> payload)
    {
        IFrameLink? link;
        lock (_mutex)
        {
            if (!_asked.Remove(token, out var asked))
                return;
            _session.Respond(asked.Term, command, asked.Id, error: 0, payload);
            link = _session.IsOpen ? _link : null;
        }

        link?.NotifyFrames();
    }

    private static async ValueTask<FsError> CallAsync(PendingCall call, CancellationToken cancellationToken)
    {
        await using var registration = cancellationToken.UnsafeRegister(
            static state => ((PendingCall)state!).TrySetResult(FsError.Cancelled), call);
        return await call.Task;
    }

    private static async ValueTask<(FsError Error, T Value)> CallAsync<T>(
        PendingCall call, CancellationToken cancellationToken)
        where T : unmanaged
    {
        var error = await CallAsync(call, cancellationToken);
        if (error != FsError.None)
            return (error, default);

        // A response of the wrong size is a fault of the leader, not corruption of the volume.
        return call.Response.Length == Disk.SizeOf<T>()
            ? (FsError.None, Disk.Ref<T>(call.Response))
            : (FsError.Io, default);
    }
}
