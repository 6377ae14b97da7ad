using System;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Identity;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Finds the current leader and keeps a mount connected to it.</summary>
internal sealed class LeaderConnector : IDisposable
{
    // Shorter than the time for which a leader keeps the session of a mount that wrongly considers it lost.
    private static readonly TimeSpan LostSessionDelay = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan SuccessorPollInterval = TimeSpan.FromSeconds(1);

    // After a leadership transfer, the successor is elected almost immediately.
    private static readonly TimeSpan FastRetry = TimeSpan.FromMilliseconds(20);
    private const int EagerPolls = 15;

    private readonly NodeContext _context;
    private readonly QuorumRecords _records;
    private readonly LeaderChannel _channel;
    private readonly DiskProof _disks;
    private readonly IBlockDevice _meta;
    private volatile TaskCompletionSource? _connected;
    private long? _lostAt;
    private volatile StrongBox<QuorumSlot>? _leader;
    private volatile StrongBox<QuorumLeader>? _sought;

    /// <summary>Creates the connector for a mount's channel.</summary>
    public LeaderConnector(NodeContext context, LeaderChannel channel, DiskProof disks)
    {
        _context = context;
        _disks = disks;
        _channel = channel;
        _meta = context.Meta.Open();
        _records = context.OpenRecords();
        channel.Disconnected = () => _connected?.TrySetResult();
        channel.IsCommitted = (log, token) => RecordedLogTrees.IsCommittedAsync(_meta, log, token);
        channel.AwaitSizes = AwaitSizesAsync;
    }

    /// <summary>Called when a device or the leader rejects the node. This may be its only notice that it was
    /// fenced.</summary>
    public Action<string> Fenced { get; init; } = static _ => { };

    /// <summary>Called when a leader has accepted the connection.</summary>
    public Action<QuorumLeader> Connected { get; init; } = static _ => { };

    /// <summary>Called when that connection has closed.</summary>
    public Action Disconnected { get; init; } = static () => { };

    /// <summary>Whether the most recently contacted leader is a kernel-module node.</summary>
    public bool IsLinux => _channel.IsLedByLinux;

    /// <summary>Slot of the leader that the mount is connected to; null while disconnected. Thread-safe.</summary>
    public QuorumSlot? Leader => _leader?.Value;

    /// <summary>The user-mode leader that the quorum blocks name, while the mount is not connected to it; otherwise
    /// null. Thread-safe.</summary>
    public QuorumLeader? Unreachable => _leader is null ? _sought?.Value : null;

    /// <summary>Whether the mount has had a user-mode leader and is now disconnected. Thread-safe.</summary>
    public bool HasLostLeader => _leader is null && _channel.Term != 0 && !IsLinux && !_channel.IsExiting;

    /// <summary>Connects and reconnects until it is canceled or the mount is isolated.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        int eager = 0;
        while (!cancellationToken.IsCancellationRequested && !_channel.IsIsolated)
        {
            if (await TryConnectAsync(cancellationToken) is { } end)
            {
                long start = _context.Time.GetTimestamp();
                await StayAsync(end, cancellationToken);
                _leader = null;
                Disconnected();
                bool wasShort = _context.Time.GetElapsedTime(start) < SuccessorPollInterval;
                _lostAt = IsLinux && _channel.HasLostSession && wasShort ? _context.Time.GetTimestamp() : null;
                eager = IsLinux || wasShort ? 0 : EagerPolls;
            }

            if ((_channel.IsExiting || _lostAt is not null) && await IsRecordedAsync(cancellationToken) == false)
            {
                if (_channel.IsExiting)
                    _channel.EndFarewell();
                else
                    Fenced("This mount was fenced and is no longer recorded in the volume.");
            }

            _ = await _context.Time.DelayAsync(eager > 0 ? FastRetry : _context.Timing.Connect, cancellationToken);
            eager = Math.Max(0, eager - 1);
        }

        if (_channel.IsIsolated)
            Fenced("This mount was fenced, and the leader no longer accepts it.");
    }

    /// <summary>Waits until a leader has recorded the mount, and says why if a connected one delays that.</summary>
    public async ValueTask<FsError> GreetAsync(CancellationToken cancellationToken)
    {
        const int QuietPolls = 3;
        var greeting = _channel.GreetAsync(cancellationToken).AsTask();
        int polls = 0;
        while (!await EndsSoonAsync(greeting, CancellationToken.None))
        {
            var leader = Leader;
            polls = leader is null || IsLinux ? 0 : polls + 1;
            if (polls == QuietPolls)
            {
                _context.Waiting(
                    $"The leader, in slot {leader}, has not admitted this mount yet. New mounts wait while the volume "
                    + "is frozen; see \"scoutfs status\" on that host.");
            }
        }

        if (polls >= QuietPolls)
            _context.Waiting("");
        return await greeting;
    }

    /// <inheritdoc/>
    public void Dispose() => _records.Dispose();

    // A kernel-module leader grows the volume without notice, and so do earlier releases beside such a node.
    private async ValueTask<FsError> AwaitSizesAsync(CancellationToken cancellationToken)
    {
        if (!IsLinux && !_context.Admission.MayHaveLinux)
            return FsError.None;
        while (await _context.RefreshSlotsAsync(cancellationToken) is var error && _context.Sizes.Obstacle.Length > 0)
        {
            if (error == FsError.Isolated)
                return error;
            if (!await _context.Time.DelayAsync(_context.Timing.Connect, cancellationToken))
                break;
        }

        return cancellationToken.IsCancellationRequested ? FsError.Cancelled : FsError.None;
    }

    // Returns a task that completes when the connection closes; null if no connection was made.
    private async ValueTask<Task?> TryConnectAsync(CancellationToken cancellationToken)
    {
        // Between its greeting and its farewell, the renewals of the mount's lease do this.
        if (_channel.Term == 0 || _channel.IsExiting)
            _ = await _context.RefreshSlotsAsync(cancellationToken);
        var (error, snapshot, _) = await _context.Heard.ReadAsync(_records, cancellationToken);
        if (error == FsError.Isolated)
            Fenced("This mount was fenced: the metadata device refuses this node.");
        string obstacle = error != FsError.None
            ? $"The quorum blocks cannot be read: {FsErrorTable.TextOf(error)}."
            : await FindObstacleAsync(snapshot, cancellationToken);
        if (obstacle.Length > 0 || !snapshot.TryFindLeader(out var leader))
        {
            _sought = null;
            _context.Waiting(_disks.Explain(obstacle));
            return null;
        }

        _sought = leader.IsInCluster ? new(leader) : null;
        var connected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _connected = connected;
        _channel.IsLedByLinux = !leader.IsInCluster;
        error = await ConnectAsync(leader.Slot, leader.Term, cancellationToken);
        _context.Waiting(
            error == FsError.None ? "" : _disks.Explain($"The leader, in slot {leader.Slot}, does not answer."));
        _leader = error == FsError.None ? new(leader.Slot) : null;
        if (error != FsError.None)
            return null;
        Connected(leader);
        return connected.Task;
    }

    // A slow handshake gets the whole timeout, unless another leader is elected during it.
    private async ValueTask<FsError> ConnectAsync(QuorumSlot slot, ulong term, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_context.Timing.ConnectAttempt, _context.Time);
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var connecting = IsLinux
            ? _context.Network.ConnectToLinuxAsync(_channel, slot, abort.Token).AsTask()
            : _context.Network.ConnectAsync(_channel, slot, abort.Token).AsTask();
        while (!await EndsSoonAsync(connecting, abort.Token) && !abort.IsCancellationRequested)
        {
            var (error, snapshot) = await _records.ReadAllAsync(skipUnreadable: false, cancellationToken);
            if (error != FsError.None || !snapshot.TryFindLeader(out var leader) || leader.Term != term)
                timeout.CancelAfter(TimeSpan.Zero);
        }

        return await connecting;
    }

    // False: it is time to check whether the leader has a successor.
    private async ValueTask<bool> EndsSoonAsync(Task task, CancellationToken cancellationToken)
    {
        using var interval = new CancellationTokenSource(SuccessorPollInterval, _context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(interval.Token, cancellationToken);
        _ = await task.OrCancelledAsync(either.Token);
        return task.IsCompleted;
    }

    private async ValueTask<string> FindObstacleAsync(QuorumSnapshot snapshot, CancellationToken cancellationToken)
    {
        if (!snapshot.TryFindLeader(out var leader))
        {
            const string Majority = "an election needs nodes in a majority of its quorum slots.";
            return snapshot.FindHandover() is { } handover
                ? $"The volume has no leader: the last one has transferred leadership to quorum slot {handover.To}. "
                    + $"The voters wait two heartbeat timeouts for that node. After that, {Majority}"
                : $"The volume has no leader: {Majority}";
        }

        if (leader.IsInCluster)
            return _disks.Differs(leader.Slot.Nr) ? "The volume has no leader that this node can use." : "";
        if (await IncompatibleLeader.MayLiveAsync(leader, _context, cancellationToken))
            return await IncompatibleLeader.DescribeAsync(leader, _context, cancellationToken);
        if (leader.IsStandalone || _context.Fencing.IsDead(leader.Rid))
            return "The volume has no leader: the previous one is dead, and a new one is about to be elected.";

        // Back off: each greeting for a session that a kernel-module leader has dropped makes that leader restart.
        return leader.Term == _channel.Term && _lostAt is { } lost
            && _context.Time.GetElapsedTime(lost) < LostSessionDelay
            ? "The leader has dropped this mount's session. The mount will be fenced or readmitted soon."
            : "";
    }

    // Polls the quorum blocks: a kernel-module leader does not announce its successor, and its host may be down.
    private async ValueTask StayAsync(Task end, CancellationToken cancellationToken)
    {
        while (IsLinux && !end.IsCompleted && !cancellationToken.IsCancellationRequested)
        {
            if (await EndsSoonAsync(end, cancellationToken))
                return;
            var (error, snapshot) = await _records.ReadAllAsync(skipUnreadable: false, cancellationToken);
            bool hasLeader = snapshot.TryFindLeader(out var leader) && error == FsError.None;
            if (hasLeader && _channel.Term != 0 && leader.Term > _channel.Term)
                _channel.Disconnect();
        }

        _ = await end.OrCancelledAsync(cancellationToken);
    }

    private ValueTask<bool?> IsRecordedAsync(CancellationToken cancellationToken) =>
        RecordedClients.HasAsync(_meta, _context.Rid, cancellationToken);
}
