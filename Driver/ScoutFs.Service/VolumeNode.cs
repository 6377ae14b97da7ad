using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Grpc.Network;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Devices;
using ScoutFs.Service.Archive;
using ScoutFs.Service.Clusters;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service;

/// <summary>One mount of one volume, from taking the volume to leaving it.</summary>
/// <remarks>
/// <para>Order: <see cref="StartAsync"/>, then <see cref="ServeAsync"/>, which ends when the volume was left. Whoever
/// takes the mount point away (this program, umount, the administration) does only that; <see cref="ServeAsync"/> sees
/// it and leaves the volume, so that there is one way out.</para>
/// <para>Everything else may be called from any thread at any time.</para>
/// </remarks>
internal sealed partial class VolumeNode : IAsyncDisposable
{
    private const ulong MetaBlockBytes = FormatConstants.LargeBlockBytes;
    private const ulong DataBlockBytes = FormatConstants.SmallBlockBytes;

    // A status is asked for often, and answered also when the leader does not answer.
    private static readonly TimeSpan SpaceTimeout = TimeSpan.FromSeconds(2);

    // Between two attempts to unmount what is in use.
    private static readonly TimeSpan UnmountPause = TimeSpan.FromSeconds(1);

    // Of the pauses in which it is looked whether the volume was left: one log line for so many.
    private const int LoggedTurns = 10;

    // Told to leave by force, the node still commits what there is if it can be done in this time.
    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(10);

    // Whatever still runs in a node that was cut off ends at once, unless a device or a fault of ours keeps it.
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(3);

    // A front end closes at once, unless the system does not let it.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(10);

    private readonly MountConfiguration _plan;
    private readonly LocalMountRegistry _records;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly DateTimeOffset _startedAt;
    private readonly TaskCompletionSource<string> _ended =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly Lock _lock = new();
    private NodeState _state = NodeState.Starting;
    private string _message = "Taking the volume.";
    private NodeOptions _options;
    private Space _space = new();
    private readonly List<ulong> _recovered = [];
    private readonly CancellationTokenSource _forceLeaving = new();
    private readonly QuorumUdpTransport _datagrams;
    private ulong _rid;
    private IDisposable? _record;
    private IMountedNode? _node;
    private ClusterNode? _clusterNode;
    private FenceCoordinator? _fences;
    private FenceExchange? _exchange;
    private RawBlockDevice[] _devices = [];
    private IFrontEnd? _frontEnd;

    /// <summary>A node that has done nothing yet.</summary>
    /// <param name="plan">What to mount, and where.</param>
    /// <param name="records">Which mounts are dead.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Log.</param>
    public VolumeNode(MountConfiguration plan, LocalMountRegistry records, TimeProvider time, ILogger log)
    {
        _plan = plan;
        _options = plan.Options;
        _records = records;
        _time = time;
        _log = log;
        _datagrams = new QuorumUdpTransport(log);
        _startedAt = time.GetUtcNow();
        Recalls = new RequestedRecalls(Calls);
        WaitReasons = new WaitReasons(time);
    }

    /// <summary>Version of the program.</summary>
    public static string Version { get; } =
        typeof(VolumeNode).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion
        ?? "unknown";

    /// <summary>The mounted engine; null until it is mounted.</summary>
    public Mount? Mount => Volatile.Read(ref _node)?.Mount;

    /// <summary>The volume and how programs see it; null when it is not mounted.</summary>
    public (FileSystem Fs, IFrontEnd FrontEnd)? Mounted =>
        Volatile.Read(ref _frontEnd) is { } frontEnd ? (_node!.Fs, frontEnd) : null;

    /// <summary>Calls that use what is mounted.</summary>
    public InFlightAdminCalls Calls { get; } = new();

    /// <summary>Contents that the archive was asked for ahead of programs.</summary>
    public RequestedRecalls Recalls { get; }

    /// <summary>Why recalls take long, as archive agents have said.</summary>
    public WaitReasons WaitReasons { get; }

    /// <summary>Where it is mounted.</summary>
    public string MountPoint => _plan.MountPoint;

    /// <summary>Volume and mount, as in paths and log lines of the reference (engine §13.1):
    /// "f.FFFFFF.r.RRRRRR".</summary>
    public string Id { get; private set; } = "";

    /// <summary>Something in the node does not end: only the end of the process ends it.</summary>
    public bool IsStuck { get; private set; }

    /// <summary>Completes when the volume was left, or could not be mounted: with a sentence if not cleanly.</summary>
    public Task<string> Ended => _ended.Task;

    /// <summary>What it does, and what there is to say about it.</summary>
    public (NodeState State, string Message) Condition
    {
        get
        {
            lock (_lock)
            {
                // Everything else that is wrong then comes from that.
                var gone = _fences?.Waits.FirstOrDefault(static wait => wait.IsWanted);
                if (gone is null || _state == NodeState.Isolated)
                    return (_state, _message);
                return (_state, $"Mount {gone.Request.Rid:x16} at {gone.Address} is gone, and must be cut off before "
                    + "others get what it had. \"scoutfs status\" says what to do.");
            }
        }
    }

    /// <summary>What the front end has done.</summary>
    public FrontEndCounts Counts => Volatile.Read(ref _frontEnd)?.ReadCounts() ?? default;

    /// <summary>Memory that the program may take.</summary>
    public long MemoryLimitBytes => (long)_plan.Options.MemoryMib << 20;

    /// <summary>Commits since the mount.</summary>
    public ulong CountCommits => (ulong)(Mount?.Transaction.CommitCount ?? 0);

    /// <summary>Cuts off mounts of other nodes; null: the node has the volume alone, or has not begun.</summary>
    public FenceCoordinator? Fences => _fences;

    /// <summary>The node's part in its cluster, from memory; null: it has the volume alone.</summary>
    public ClusterStatus? ClusterStatus => _fences is { } fences
        ? ClusterStatusText.Of(
            Volatile.Read(ref _node) as ClusterNode, fences, _plan.MountPoint, Volatile.Read(ref _clusterNode))
        : null;

    /// <summary>Operations that wait for archived contents.</summary>
    public int WaitingCount => Mount?.FileSystem.ListWaiting(0, 0, int.MaxValue).Count ?? 0;

    /// <summary>Takes the volume and mounts it.</summary>
    /// <param name="meta">Metadata device; stays the caller's, until this is disposed.</param>
    /// <param name="data">Data device, likewise.</param>
    /// <param name="mount">Puts the file system on the mount point.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="NodeException">It is not mounted; nothing is left behind.</exception>
    /// <exception cref="OperationCanceledException">Likewise.</exception>
    public async Task StartAsync(
        IBlockDevice meta,
        IBlockDevice data,
        Func<FileSystem, Task<IFrontEnd>> mount,
        CancellationToken cancellationToken)
    {
        _devices = [.. new[] { meta, data }.OfType<RawBlockDevice>()];
        WatchDevices([meta, data]);
        try
        {
            await TakeUnlessRemovedAsync(meta, data, cancellationToken);
            var node = _node!;
            IFrontEnd frontEnd;
            try
            {
                frontEnd = await mount(node.Fs);
            }
            catch
            {
                _ = await LeaveVolumeAsync(node, isClosed: true, cancellationToken);
                throw;
            }

            Volatile.Write(ref _frontEnd, frontEnd);
            SetState(NodeState.Mounted, "");
            ListenTo(node);
            if (_log.IsEnabled(LogLevel.Information))
            {
                string options = string.Join(',', NodeOptionTable.List(_options).Select(
                    option => option.Value.Length > 0 ? $"{option.Key}={option.Value}" : option.Key));
                string role = node is ClusterNode { IsLeading: false } ? "following the leader of" : "leading";
                _log.Mounted(_plan.Meta, _plan.MountPoint, frontEnd.Transport, role, node.Term, options);
            }

            var space = await GetSpaceAsync(CancellationToken.None);
            if (space.TotalMetaBytes is > 0 and < MetaReserve.MinTotalBlocks * MetaBlockBytes)
            {
                _log.TooSmall(_plan.Meta);
                SetMessage($"{_plan.Meta} is too small: hardly anything can be created in this volume. Make a new one "
                    + $"with {SizeText.Of(MetaReserve.MinTotalBlocks * MetaBlockBytes)} of metadata or more.");
            }
        }
        catch (Exception exception)
        {
            _ = _ended.TrySetResult(exception.Message);
            throw;
        }
    }

    /// <summary>Serves until nobody uses the mount any more, then leaves the volume.</summary>
    /// <param name="stop">The program is to end: unmounts; whoever uses the mount has some time to end.</param>
    /// <param name="force">It is to end without regard to users.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> ServeAsync(CancellationToken stop, CancellationToken force)
    {
        var frontEnd = _frontEnd!;
        using var leaveNow = CancellationTokenSource.CreateLinkedTokenSource(force, _forceLeaving.Token);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, leaveNow.Token);
        if (!await HasEndedAsync(frontEnd.Completion, Timeout.InfiniteTimeSpan, end.Token))
        {
            if (_removal is null)
                _log.ToldToEnd(_plan.MountPoint);
            await TakeOffAsync(frontEnd, leaveNow.Token);
        }

        SetState(NodeState.Stopping, "Committing and leaving the volume.");
        _log.Leaving(_plan.MountPoint);
        bool hasNoCalls = await HasEndedAsync(Calls.CloseAsync(), CloseTimeout, CancellationToken.None);
        bool isClosed = await CloseAsync(frontEnd) && hasNoCalls;
        string failure = await LeaveVolumeAsync(_node!, isClosed, leaveNow.Token);
        if (failure.Length == 0)
            _log.Left();
        else
            _log.NotLeft(failure);
        SetState(NodeState.Stopping, failure);
        _ = _ended.TrySetResult(failure);
        return failure.Length == 0 ? ExitCodes.Success : ExitCodes.NotClean;
    }

    /// <summary>Takes the volume off its mount point and waits until it was left.</summary>
    /// <param name="isForced">Also while it is used.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Empty, or why it was not left cleanly.</returns>
    /// <exception cref="NodeException">It is in use, or not mounted yet.</exception>
    public async Task<string> UnmountAsync(bool isForced, CancellationToken cancellationToken)
    {
        var frontEnd = Volatile.Read(ref _frontEnd)
            ?? throw new NodeException($"{_plan.MountPoint} is not mounted yet; try again when it is.");
        if (!frontEnd.Completion.IsCompleted)
        {
            if (isForced)
                _log.Forcing(_plan.MountPoint);

            // The system calls back into the file system before it lets go.
            await Task.Run(() => frontEnd.Unmount(isForced), cancellationToken);
            if (!isForced)
                await WaitForRemainingUsersAsync(frontEnd, cancellationToken);
            else
                _ = await HasEndedAsync(frontEnd.Completion, EndTimeout, cancellationToken);
        }

        if (isForced)
            await _forceLeaving.CancelAsync();
        return await _ended.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Changes a mount option while mounted.</summary>
    /// <exception cref="NodeException">It cannot be that, or cannot change.</exception>
    public void SetOption(string name, string value)
    {
        lock (_lock)
        {
            var changed = NodeOptionTable.Change(_options, name, value);
            if (Mount is not { } mount)
                throw new NodeException($"{_plan.MountPoint} is not mounted yet; try again when it is.");
            if (_frontEnd is { } frontEnd && NodeOptionTable.IsOfFrontEnd(name))
                frontEnd.Apply(changed);
            else if (!mount.TrySetOption(name, value, out string refusal))
                throw new NodeException(refusal, ExitCodes.Usage);
            _options = changed;
        }

        _log.OptionChanged(name, value);
    }

    /// <summary>An administrator says that a mount of another node can never write again.</summary>
    /// <exception cref="NodeException">That cannot be.</exception>
    public async Task ConfirmFenceAsync(ulong rid, CancellationToken cancellationToken)
    {
        if (_fences is null)
        {
            throw new NodeException(
                $"{_plan.MountPoint} is mounted without -o cluster, so that no other node can have the volume.");
        }

        if (rid == _rid)
            throw new NodeException($"Mount {rid:x16} is the one at {_plan.MountPoint} itself, and lives.");

        // A wrong number must not cost a node that lives its protection, now or later.
        var node = Volatile.Read(ref _clusterNode)
            ?? throw new NodeException($"{_plan.MountPoint} has not joined its cluster yet; try again in a moment.");
        await ClusterView.ConfirmAsync(node, _fences, _exchange!, rid, cancellationToken);
    }

    /// <summary>All mounts of the volume.</summary>
    /// <exception cref="NodeException">They cannot be told now.</exception>
    public async Task<SessionsReply> ListSessionsAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _node) switch
        {
            null => throw new NodeException($"{_plan.MountPoint} is not mounted yet; try again when it is."),
            ClusterNode node => await ClusterView.ListSessionsAsync(node, cancellationToken),
            _ => new SessionsReply
            {
                Sessions =
                {
                    new Session { Rid = _rid, IsOwn = true, IsLeading = true, State = SessionState.Connected },
                },
            },
        };

    /// <summary>Has another node lead.</summary>
    /// <param name="slot">Its quorum slot; null: any other.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="NodeException">That is not possible, or nobody leads yet.</exception>
    public async Task<LeaderReply> MoveLeaderAsync(int? slot, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _node) is not ClusterNode node)
        {
            throw new NodeException(
                $"{_plan.MountPoint} is not mounted with -o cluster, so that no other node could lead.");
        }

        var reply = await ClusterView.MoveLeaderAsync(node, slot, cancellationToken);
        _log.LeaderMoved(reply.Slot, reply.Address, reply.Term);
        return reply;
    }

    /// <summary>The node as it is now.</summary>
    public async Task<NodeStatus> GetStatusAsync(CancellationToken cancellationToken)
    {
        var counts = Counts;
        var status = new NodeStatus
        {
            Version = Version,
            ProcessId = Environment.ProcessId,
            MountPoint = _plan.MountPoint,
            MetaDevice = _plan.Meta,
            DataDevice = _plan.Data,
            Rid = _rid,
            Transport = Volatile.Read(ref _frontEnd)?.Transport ?? "",
            StartedAtMs = _startedAt.ToUnixTimeMilliseconds(),
            Space = await GetSpaceAsync(cancellationToken),
            Activity = new Activity
            {
                Operations = counts.Operations,
                ReadBytes = counts.ReadBytes,
                WrittenBytes = counts.WrittenBytes,
                Commits = CountCommits,
                WaitingForData = (uint)WaitingCount,
            },
        };
        if (Mount is { } mount)
        {
            status.Fsid = mount.FileSystem.Fsid;
            status.FormatVersion = mount.FileSystem.FormatVersion;
        }

        status.Cluster = ClusterStatus;
        (status.State, status.Message) = Condition;
        lock (_lock)
        {
            foreach (var (name, value) in NodeOptionTable.List(_options))
                status.Options[name] = value;
        }

        return status;
    }

    /// <summary>Space of the volume; the last that was known when the leader does not answer.</summary>
    public async Task<Space> GetSpaceAsync(CancellationToken cancellationToken)
    {
        if (Mount is { } mount && Condition.State == NodeState.Mounted)
        {
            using var timeout = new CancellationTokenSource(SpaceTimeout, _time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            var (error, space) = await mount.FileSystem.GetSpaceAsync(either.Token);
            if (error == FsError.None)
            {
                Volatile.Write(ref _space, new Space
                {
                    TotalMetaBytes = space.TotalMetaBlocks * MetaBlockBytes,
                    FreeMetaBytes = space.FreeMetaBlocks * MetaBlockBytes,
                    TotalDataBytes = space.TotalDataBlocks * DataBlockBytes,
                    FreeDataBytes = space.FreeDataBlocks * DataBlockBytes,
                    Inodes = space.Inodes,
                });
            }
        }

        return Volatile.Read(ref _space);
    }

    /// <summary>Ends whatever still runs; a volume that was not left is cut off.</summary>
    public async ValueTask DisposeAsync()
    {
        _deviceTimer?.Dispose();
        if (_frontEnd is not null && !_ended.Task.IsCompleted)
            _ = await CloseAsync(_frontEnd);
        if (_node is not null && !IsStuck)
        {
            var stopping = Task.Run(async () => await _node.DisposeAsync());
            IsStuck = !await HasEndedAsync(stopping, CloseTimeout, CancellationToken.None);
            if (IsStuck)
            {
                // What a device that hangs was given may still be written: the mount is dead only with its process.
                _ = GCHandle.Alloc(_record);
                _record = null;
            }
        }

        if (_exchange is not null)
            await _exchange.DisposeAsync();
        if (_fences is not null)
            await _fences.DisposeAsync();
        _record?.Dispose();
        _datagrams.Dispose();
        _forceLeaving.Dispose();
        Calls.Dispose();
    }

    private void ListenTo(IMountedNode node)
    {
        node.Mount.Transaction.OnRetry = error =>
        {
            if (error == FsError.None)
            {
                _log.CommitRecovered();
                SetMessage("");
                return;
            }

            string reason = FsErrorTable.TextOf(error);
            string trouble = RawBlockDevice.TroubleOf(_devices);
            _log.CommitFailed(trouble.Length > 0 ? $"{reason}.{trouble}" : reason);
            SetMessage($"Changes cannot be committed ({reason}); trying again every few seconds.{trouble}");
        };
        node.Mount.Isolated += OnIsolated;
        if (node.IsolationReason is { Length: > 0 } already)
            OnIsolated(already);
    }

    private void OnIsolated(string reason)
    {
        lock (_lock)
        {
            // While stopping the answer to the unmount says it.
            if (_state != NodeState.Mounted)
                return;
            _state = NodeState.Isolated;
            _message = reason;
        }

        _log.Isolated(reason);
    }

    // It stays visible while it is waited for its users: what was taken out of the tree could not be forced any more.
    private async Task TakeOffAsync(IFrontEnd frontEnd, CancellationToken force)
    {
        long start = _time.GetTimestamp();
        string busy = "";
        while (!frontEnd.Completion.IsCompleted)
        {
            bool isForced = force.IsCancellationRequested || _time.GetElapsedTime(start) >= _plan.UnmountTimeout;
            try
            {
                if (isForced)
                    _log.Forcing(_plan.MountPoint);
                await Task.Run(() => frontEnd.Unmount(isForced), CancellationToken.None);
                if (!isForced)
                    await WaitForRemainingUsersAsync(frontEnd, _time.GetElapsedTime(start), force);
                return;
            }
            catch (NodeException refused)
            {
                if (refused.Message != busy)
                {
                    busy = refused.Message;
                    _log.WaitingForUsers(busy, _plan.UnmountTimeout);
                    SetMessage($"Told to end, and waiting for the last user. {busy}");
                }

                // Closing the front end, which comes next, ends it for good.
                if (isForced)
                    return;
            }

            _ = await HasEndedAsync(frontEnd.Completion, UnmountPause, force);
        }
    }

    // Who has it in a tree of mounts of its own can go on to use it, so the volume is not left before that ends.
    private async Task WaitForRemainingUsersAsync(IFrontEnd frontEnd, CancellationToken cancellationToken)
    {
        string last = "";
        while (!await HasEndedAsync(frontEnd.Completion, UnmountPause, cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            string reason = await Task.Run(frontEnd.ExplainRemaining, cancellationToken);
            if (reason == last)
                continue;
            last = reason;
            _log.StillUsed(_plan.MountPoint, reason);
            SetMessage($"{reason} A forced unmount ends it at once.");
        }
    }

    private async Task WaitForRemainingUsersAsync(IFrontEnd frontEnd, TimeSpan waited, CancellationToken force)
    {
        var timeout = _plan.UnmountTimeout - waited;
        using var limit = new CancellationTokenSource(timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero, _time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, force);
        try
        {
            await WaitForRemainingUsersAsync(frontEnd, end.Token);
        }
        catch (OperationCanceledException)
        {
            _log.Forcing(_plan.MountPoint);
        }
    }

    private async Task<bool> HasEndedAsync(Task task, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            await task.WaitAsync(timeout, _time, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return false;
        }
        catch (TimeoutException)
        {
            return false;
        }
        catch (Exception exception)
        {
            // It has ended all the same.
            _log.FrontEndFailed(exception);
        }

        return true;
    }

    // False: its users still have it, until this process ends.
    private async Task<bool> CloseAsync(IFrontEnd frontEnd)
    {
        try
        {
            await frontEnd.DisposeAsync().AsTask().WaitAsync(CloseTimeout, _time);
            return true;
        }
        catch (Exception exception)
        {
            // The volume must be left whatever the front end does.
            _log.FrontEndFailed(exception);
            return false;
        }
    }

    // Empty, or why the volume still counts as in use. Told by force it ends within seconds, whatever happens inside.
    private async Task<string> LeaveVolumeAsync(IMountedNode node, bool isClosed, CancellationToken force)
    {
        var leaving = Task.Run(() => LeaveAsync(node, isClosed), CancellationToken.None);
        for (int turn = 1; !await HasEndedAsync(leaving, UnmountPause, force); turn++)
        {
            if (force.IsCancellationRequested)
                break;
            string step = node.UnmountStep;
            SetMessage($"Committing and leaving the volume. {step} A forced unmount does not wait for that.");
            if (turn % LoggedTurns == 0)
                _log.StillLeaving(step);
        }

        if (!leaving.IsCompleted && !await HasHurriedAsync(node, leaving))
        {
            IsStuck = true;
            return NotCleanly($"It was told to end by force, and something in it does not end. {node.UnmountStep}");
        }

        var error = await leaving;
        if (error == FsError.None)
        {
            if (_fences is not null)
                await _fences.Agent.LeaveAsync();
            _record?.Dispose();
            _record = null;
            _records.Forget(_rid);
            return "";
        }

        return NotCleanly(node.IsolationReason.Length > 0 ? node.IsolationReason : FsErrorTable.TextOf(error));
    }

    private string NotCleanly(string reason) => $"The volume on {_plan.Meta} was not left cleanly: {reason} What was "
        + "committed last is safe; the next mount recovers it.";

    private static async Task<FsError> LeaveAsync(IMountedNode node, bool isClosed)
    {
        try
        {
            if (isClosed)
                return await node.UnmountAsync();

            // Somebody could still write after the volume was given back. So it is not: what there is gets committed,
            // and the next mount recovers the volume.
            _ = await node.Fs.SyncAsync(CancellationToken.None);
            node.Mount.Isolate("Files were still open when the program had to end.");
        }
        catch (Exception exception)
        {
            node.Mount.Isolate("Leaving the volume met a broken invariant: " + exception);
        }

        return FsError.Isolated;
    }

    // What is being deleted can wait for the next mount, what was written should not. False: it does not end.
    private async Task<bool> HasHurriedAsync(IMountedNode node, Task leaving)
    {
        _ = Task.Run(node.Mount.Deletion.Abandon);
        if (await HasEndedAsync(leaving, CommitTimeout, CancellationToken.None))
            return true;
        string step = node.UnmountStep;
        _ = Task.Run(() => node.Mount.Isolate("It was told to end by force and could not do so in time. " + step));
        return await HasEndedAsync(leaving, EndTimeout, CancellationToken.None);
    }

    private void SetState(NodeState state, string message)
    {
        lock (_lock)
            (_state, _message) = (state, message);
    }

    private void SetMessage(string message)
    {
        lock (_lock)
        {
            if (_state != NodeState.Isolated)
                _message = message;
        }
    }
}
