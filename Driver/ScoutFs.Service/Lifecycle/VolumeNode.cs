using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.AdminApi.Admin;
using ScoutFs.Cluster.Grpc.Fencing;
using ScoutFs.Cluster.Grpc.KernelPeers;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Devices;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Archive;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Observability;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Lifecycle;

/// <summary>Runs one mount of one volume, from claiming the volume to unmounting it.</summary>
/// <remarks>
/// <para>Call <see cref="StartAsync"/>, then <see cref="ServeAsync"/>, which returns once the volume is unmounted. An
/// unmount (by the daemon, umount(8) or the admin API) only detaches the mount point. <see cref="ServeAsync"/> detects
/// that and releases the volume, so there is a single shutdown path.</para>
/// <para>All other members are thread-safe.</para>
/// </remarks>
internal sealed partial class VolumeNode : IAsyncDisposable
{
    private const ulong MetaBlockBytes = FormatConstants.LargeBlockBytes;
    private const ulong DataBlockBytes = FormatConstants.SmallBlockBytes;

    // Status is polled often and must return even when the leader is unresponsive.
    private static readonly TimeSpan SpaceTimeout = TimeSpan.FromSeconds(2);

    // Retry interval for unmounting a busy mount.
    private static readonly TimeSpan UnmountRetryInterval = TimeSpan.FromSeconds(1);

    // While an unmount is in progress, log one line per this many polls.
    private const int PollsPerLogLine = 10;

    // A forced unmount still commits pending changes if that finishes within this time.
    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(10);

    // Operations on an isolated mount fail immediately, unless a hung device or a bug blocks them.
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(3);

    // A front end closes immediately unless the OS blocks it.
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
    private string _message = "Mounting the volume.";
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

    /// <summary>Creates a node that has not started.</summary>
    /// <param name="plan">The devices, mount point and options.</param>
    /// <param name="records">Registry that shows which mounts of this host are dead.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Logger.</param>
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

    /// <summary>Version of the daemon.</summary>
    public static string Version { get; } =
        typeof(VolumeNode).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion
        ?? "unknown";

    /// <summary>The mounted engine; null until it is mounted.</summary>
    public Mount? Mount => Volatile.Read(ref _node)?.Mount;

    /// <summary>The filesystem and its front end; null when not mounted.</summary>
    public (FileSystem Fs, IFrontEnd FrontEnd)? Mounted =>
        Volatile.Read(ref _frontEnd) is { } frontEnd ? (_node!.Fs, frontEnd) : null;

    /// <summary>In-flight admin calls that use the mount.</summary>
    public InFlightAdminCalls Calls { get; } = new();

    /// <summary>Recalls requested in advance, before any application reads the files.</summary>
    public RequestedRecalls Recalls { get; }

    /// <summary>Reasons for slow recalls, as reported by archive agents.</summary>
    public WaitReasons WaitReasons { get; }

    /// <summary>The mount point.</summary>
    public string MountPoint => _plan.MountPoint;

    /// <summary>Volume and mount ID as in the paths and log lines of Linux scoutfs: "f.FFFFFF.r.RRRRRR".</summary>
    public string Id { get; private set; } = "";

    /// <summary>True if a task of the node is hung, so that only process exit can stop it.</summary>
    public bool IsStuck { get; private set; }

    /// <summary>Completes after the unmount or a failed mount, with an error message or an empty string.</summary>
    public Task<string> Ended => _ended.Task;

    /// <summary>The current state and its status message.</summary>
    public (NodeState State, string Message) Condition
    {
        get
        {
            lock (_lock)
            {
                // A pending fence is the root cause of any other problem, so report it first.
                var pending = _fences?.Waits.FirstOrDefault(static wait => wait.IsWanted);
                if (pending is null || _state == NodeState.Isolated)
                    return (_state, _message);
                return (_state, $"Mount {pending.Request.Rid:x16} at {pending.Address} is unresponsive and must be "
                    + "fenced before its locks are released. Run \"scoutfs status\" for next steps.");
            }
        }
    }

    /// <summary>Request and byte counters of the front end.</summary>
    public FrontEndCounts Counts => Volatile.Read(ref _frontEnd)?.ReadCounts() ?? default;

    /// <summary>Memory limit of the daemon.</summary>
    public long MemoryLimitBytes => (long)_plan.Options.MemoryMib << 20;

    /// <summary>Commits since the mount.</summary>
    public ulong CountCommits => (ulong)(Mount?.Transaction.CommitCount ?? 0);

    /// <summary>Fences other nodes' mounts; null in standalone mode or before the start.</summary>
    public FenceCoordinator? Fences => _fences;

    /// <summary>The node's cluster status, read without I/O; null in standalone mode.</summary>
    public ClusterStatus? ClusterStatus => _fences is { } fences
        ? ClusterStatusText.Of(
            Volatile.Read(ref _node) as ClusterNode, fences, _plan.MountPoint, Volatile.Read(ref _clusterNode))
        : null;

    /// <summary>Number of operations that are blocked on offline data.</summary>
    public int WaitingCount => Mount?.FileSystem.ListWaiting(0, 0, int.MaxValue).Count ?? 0;

    /// <summary>Claims the volume and mounts it.</summary>
    /// <param name="meta">Metadata device. The caller owns it and keeps it open until this node is disposed.</param>
    /// <param name="data">Data device, with the same ownership.</param>
    /// <param name="mount">Attaches the filesystem to the mount point.</param>
    /// <param name="cancellationToken">Cancels the mount.</param>
    /// <exception cref="NodeException">The mount failed and was rolled back.</exception>
    /// <exception cref="OperationCanceledException">The mount was canceled and rolled back.</exception>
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
            await ClaimUnlessRemovedAsync(meta, data, cancellationToken);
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
                SetMessage($"{_plan.Meta} is too small: almost no files can be created on this volume. Create a new "
                    + $"one with at least {SizeText.Of(MetaReserve.MinTotalBlocks * MetaBlockBytes)} of metadata.");
            }
        }
        catch (Exception exception)
        {
            _ = _ended.TrySetResult(exception.Message);
            throw;
        }
    }

    /// <summary>Serves requests until the mount is detached and unused, then releases the volume.</summary>
    /// <param name="stop">Requests an unmount; processes that use the mount get a grace period.</param>
    /// <param name="force">Requests a forced unmount, even if the mount is busy.</param>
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
            await DetachAsync(frontEnd, leaveNow.Token);
        }

        SetState(NodeState.Stopping, "Committing and unmounting.");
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

    /// <summary>Detaches the mount point and waits until the volume is released.</summary>
    /// <param name="isForced">Unmount even if the mount is busy.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>An empty string, or the reason why the unmount was not clean.</returns>
    /// <exception cref="NodeException">The mount is busy, or the volume is not mounted yet.</exception>
    public async Task<string> UnmountAsync(bool isForced, CancellationToken cancellationToken)
    {
        var frontEnd = Volatile.Read(ref _frontEnd)
            ?? throw new NodeException($"{_plan.MountPoint} is not mounted yet; try again when it is.");
        if (!frontEnd.Completion.IsCompleted)
        {
            if (isForced)
                _log.Forcing(_plan.MountPoint);

            // The OS calls back into the filesystem before the unmount returns.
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
    /// <exception cref="NodeException">The value is invalid, or the option cannot change while mounted.</exception>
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

    /// <summary>Records an administrator's confirmation that another node's mount is fenced.</summary>
    /// <exception cref="NodeException">The confirmation is rejected.</exception>
    public async Task ConfirmFenceAsync(ulong rid, CancellationToken cancellationToken)
    {
        if (_fences is null)
        {
            throw new NodeException(
                $"{_plan.MountPoint} is mounted without -o cluster, so there are no other nodes to fence.");
        }

        if (rid == _rid)
            throw new NodeException($"Mount {rid:x16} is the one at {_plan.MountPoint} itself and is still running.");

        // A mistyped rid must not mark a running node as fenced, now or later.
        var node = Volatile.Read(ref _clusterNode)
            ?? throw new NodeException($"{_plan.MountPoint} has not joined its cluster yet; try again in a moment.");
        await ClusterView.ConfirmAsync(node, _fences, _exchange!, rid, cancellationToken);
    }

    /// <summary>Lists all mounts of the volume.</summary>
    /// <exception cref="NodeException">The list is currently unavailable.</exception>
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

    /// <summary>Transfers leadership to another node.</summary>
    /// <param name="slot">Quorum slot of the new leader; null for any other member.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NodeException">The transfer is not possible, or there is no leader yet.</exception>
    public async Task<LeaderReply> MoveLeaderAsync(int? slot, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _node) is not ClusterNode node)
        {
            throw new NodeException(
                $"{_plan.MountPoint} is not mounted with -o cluster, so leadership cannot be transferred.");
        }

        var reply = await ClusterView.MoveLeaderAsync(node, slot, cancellationToken);
        _log.LeaderMoved(reply.Slot, reply.Address, reply.Term);
        return reply;
    }

    /// <summary>Returns the current status of the node.</summary>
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

    /// <summary>Returns space usage, or the last known values if the leader does not respond.</summary>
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

    /// <summary>Stops all remaining work and isolates the mount if it was not unmounted.</summary>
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
                // Writes queued on a hung device may still complete, so the mount counts as live until the process
                // exits.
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
            SetMessage($"Changes cannot be committed ({reason}); retrying every few seconds.{trouble}");
        };
        node.Mount.Isolated += OnIsolated;
        if (node.IsolationReason is { Length: > 0 } already)
            OnIsolated(already);
    }

    private void OnIsolated(string reason)
    {
        lock (_lock)
        {
            // During shutdown the result of the unmount reports the isolation.
            if (_state != NodeState.Mounted)
                return;
            _state = NodeState.Isolated;
            _message = reason;
        }

        _log.Isolated(reason);
    }

    // Keeps the mount attached while it is busy: a lazily detached mount could no longer be unmounted by force.
    private async Task DetachAsync(IFrontEnd frontEnd, CancellationToken force)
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
                    SetMessage($"Shutdown requested; waiting until the mount is no longer in use. {busy}");
                }

                // The next step, closing the front end, terminates the mount regardless.
                if (isForced)
                    return;
            }

            _ = await HasEndedAsync(frontEnd.Completion, UnmountRetryInterval, force);
        }
    }

    // Processes in other mount namespaces can still use the mount, so the volume is not released until they stop.
    private async Task WaitForRemainingUsersAsync(IFrontEnd frontEnd, CancellationToken cancellationToken)
    {
        string last = "";
        while (!await HasEndedAsync(frontEnd.Completion, UnmountRetryInterval, cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            string reason = await Task.Run(frontEnd.ExplainRemaining, cancellationToken);
            if (reason == last)
                continue;
            last = reason;
            _log.StillUsed(_plan.MountPoint, reason);
            SetMessage($"{reason} A forced unmount disconnects it immediately.");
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
            // A faulted task has also completed.
            _log.FrontEndFailed(exception);
        }

        return true;
    }

    // Returns false if applications can still reach the front end until this process exits.
    private async Task<bool> CloseAsync(IFrontEnd frontEnd)
    {
        try
        {
            await frontEnd.DisposeAsync().AsTask().WaitAsync(CloseTimeout, _time);
            return true;
        }
        catch (Exception exception)
        {
            // The volume must be released even if the front end fails.
            _log.FrontEndFailed(exception);
            return false;
        }
    }

    // Returns an empty string, or why the volume is still marked in use. Once forced, it always returns within seconds.
    private async Task<string> LeaveVolumeAsync(IMountedNode node, bool isClosed, CancellationToken force)
    {
        var leaving = Task.Run(() => LeaveAsync(node, isClosed), CancellationToken.None);
        for (int poll = 1; !await HasEndedAsync(leaving, UnmountRetryInterval, force); poll++)
        {
            if (force.IsCancellationRequested)
                break;
            string step = node.UnmountStep;
            SetMessage($"Committing and unmounting. {step} A forced unmount does not wait for this step.");
            if (poll % PollsPerLogLine == 0)
                _log.StillLeaving(step);
        }

        if (!leaving.IsCompleted && !await TryExpediteAsync(node, leaving))
        {
            IsStuck = true;
            return NotCleanly($"A task did not stop after the forced unmount. {node.UnmountStep}");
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

    private string NotCleanly(string reason) => $"The volume on {_plan.Meta} was not unmounted cleanly: {reason} The "
        + "last commit is intact; the next mount recovers the volume.";

    private static async Task<FsError> LeaveAsync(IMountedNode node, bool isClosed)
    {
        try
        {
            if (isClosed)
                return await node.UnmountAsync();

            // An application could still write after the volume is released, so keep the claim: commit pending changes
            // and let the next mount recover the volume.
            _ = await node.Fs.SyncAsync(CancellationToken.None);
            node.Mount.Isolate("Files were still open when the daemon had to exit.");
        }
        catch (Exception exception)
        {
            node.Mount.Isolate("Internal error during unmount: " + exception);
        }

        return FsError.Isolated;
    }

    // Abandons pending deletions, which the next mount resumes, so that written data commits in time. Returns false if
    // the unmount still hangs.
    private async Task<bool> TryExpediteAsync(IMountedNode node, Task leaving)
    {
        _ = Task.Run(node.Mount.Deletion.Abandon);
        if (await HasEndedAsync(leaving, CommitTimeout, CancellationToken.None))
            return true;
        string step = node.UnmountStep;
        _ = Task.Run(() => node.Mount.Isolate("The forced unmount timed out. " + step));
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
