using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Identity;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Leases;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>One term as leader, from fencing the previous leaders to the last commit.</summary>
/// <remarks>
/// <para>Earlier leaders are fenced before anything is read that they could change. The leader then waits for their
/// mounts. A mount that fails to connect or reconnect in time is fenced and reclaimed.</para>
/// <para>Call <see cref="StartAsync"/> once; <see cref="Sessions"/> is valid afterward. <see cref="Ended"/> completes
/// when the leader cannot continue. Always call <see cref="DisposeAsync"/>.</para>
/// </remarks>
internal sealed class LeaderTerm : IAsyncDisposable
{
    private const string SlotsChanged = "the quorum slots have changed since the election";

    private static readonly TimeSpan RivalPollInterval = TimeSpan.FromSeconds(1);

    private readonly NodeContext _context;
    private readonly ulong _term;
    private readonly LeaderHost _host;
    private readonly GrantedLeases _leases;
    private readonly ReclaimedSlots _reclaimed;
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, MountLiveness> _mounts = [];

    // Used by StartAsync only.
    private QuorumSnapshot _quorumAtStart = new([]);

    private volatile bool _hasMissingMounts = true;

    /// <summary>Creates the term; nothing is read yet.</summary>
    /// <param name="context">The node.</param>
    /// <param name="term">The term that the node was elected for.</param>
    /// <param name="damaged">See <see cref="LeaderHost.Damaged"/>.</param>
    public LeaderTerm(NodeContext context, ulong term, Action<string> damaged)
    {
        _context = context;
        _term = term;
        _leases = new GrantedLeases(context);
        _reclaimed = new ReclaimedSlots(context);
        _host = new LeaderHost(term, context.Time, context.Counters)
        {
            Node = context,
            Broken = End,
            Damaged = damaged,
            Renewed = _leases.OnRenewed,
            Greeted = OnAlive,
            MayHaveLinux = () => context.Admission.MayHaveLinux,
        };
    }

    /// <summary>The slots whose votes were counted. The election is void unless the superblock still has them once the
    /// former leaders have stopped.</summary>
    public required SlotConfiguration Electors { get; init; }

    /// <summary>Runs the leader of this term.</summary>
    public LeaderHost Host => _host;

    /// <summary>Sessions of the mounts; null while the leader starts.</summary>
    public SessionTable? Sessions => _host.Sessions;

    /// <summary>The leader; null while it starts.</summary>
    public LeaderServer? Leader => _host.Server;

    /// <summary>Completes with the reason when the leader cannot continue.</summary>
    public Task<string> Ended => _ended.Task;

    /// <summary>Whether a recorded mount is not connected to this leader. Thread-safe.</summary>
    public bool HasMissingMounts => _hasMissingMounts;

    // Other nodes need the disks to reconnect or to step down, so an outage of the array must not count against them.
    private TimeSpan HealthyTime => _context.Storage.HealthyTime;

    /// <summary>Time since a mount joined this leader.</summary>
    public TimeSpan AgeOf(ulong rid)
    {
        lock (_mutex)
            return _mounts.TryGetValue(rid, out var mount) ? _context.Time.GetElapsedTime(mount.JoinedAt) : default;
    }

    /// <summary>Fences earlier leaders, reads the volume and begins to serve.</summary>
    /// <returns>Empty, or the reason why this node cannot be the leader.</returns>
    public async ValueTask<string> StartAsync()
    {
        var (fault, former) = await FenceFormerLeadersAsync();
        if (fault.Length > 0)
            return fault;
        _leases.OnFormerLeaders(former, _quorumAtStart);
        var error = await _host.StartAsync(
            _context.Meta.Open(), _context.Data, _context.Leader with { Electors = Electors },
            _context.Prng.Fork("leader " + _term), _host.Stopping);
        if (error == FsError.WouldBlock)
            return SlotsChanged;
        if (Leader is not { } leader)
            return _host.Damage.Length > 0 ? _host.Damage : $"the leader cannot start: {FsErrorTable.TextOf(error)}";
        var stamps = new PairStamps(_context.Meta.Open(), _context.SharedData.Open(), _context.Super.Header.Fsid);
        if (_context.Network.ComparesDisks)
        {
            await stamps.AdoptAsync(_context.Rid);
            _host.Track(stamps.RunAsync(leader, _context.Rid, _context.Time, _host.Stopping));
        }

        var expected = leader.Recovery.PendingRids;
        if (expected.Count > 0)
            ReportRecovery("waiting for the locks of " + string.Join(", ", expected.Select(rid => $"{rid:x16}")));
        foreach (ulong rid in expected)
        {
            bool hasIsolated = IsolationRecord.Exists(_quorumAtStart, rid);
            if (hasIsolated)
                ReportRecovery($"mount {rid:x16} has isolated itself and needs no fence; its log says why");
            if (hasIsolated || former.Contains(rid))
                StartRemoval(rid, reason: null);
        }

        _host.Track(_context.Admission.CheckForLinuxAsync(_host.Stopping).AsTask());
        _host.Track(WatchMountsAsync(leader));
        _host.Track(WatchRivalAsync());
        return "";
    }

    /// <summary>Asks the term to end; does not wait.</summary>
    public void Cancel()
    {
        _ = _ended.TrySetResult("");
        _host.Cancel();
    }

    /// <summary>Stops serving. Nothing is written after this completes. Call once.</summary>
    public async ValueTask DisposeAsync()
    {
        Cancel();
        await _host.StopAsync();
        _host.Dispose();
    }

    private void ReportRecovery(string detail) => _context.Report(new(ClusterEventKind.Recovery, _term, detail));

    private void End(string reason) => _ended.TrySetResult(reason);

    private async ValueTask<(string Fault, HashSet<ulong> Former)> FenceFormerLeadersAsync()
    {
        var (error, former) = await FindFormerLeadersAsync();
        if (error == FsError.Exists)
            return ("another node was elected in the same or a later term", []);
        if (error == FsError.VolumeInUse)
            return (await IncompatibleLeader.DescribeAsync(former[0], _context, CancellationToken.None), []);
        if (error != FsError.None)
            return ($"the quorum blocks cannot be read: {FsErrorTable.TextOf(error)}", []);
        if (former.Count > 0 && await HaveSlotsChangedAsync())
            return (SlotsChanged, []);
        _context.Counters.Add(Counter.QuorumFenceLeader, former.Count);
        bool[] areFenced = await Task.WhenAll(former.Select(leader => FenceAsync(
            new FenceRequest(leader.Rid, AddressOf(leader), FenceReason.FormerLeader), _context.Timing.LeaderFence)));
        int alive = Array.IndexOf(areFenced, false);
        return alive < 0
            ? ("", [.. former.Select(leader => leader.Rid)])
            : ($"the leader of term {former[alive].Term}, mount {former[alive].Rid:x16}, could not be fenced", []);
    }

    // This only avoids a needless fence. The leader's own read of the superblock decides.
    private async ValueTask<bool> HaveSlotsChangedAsync()
    {
        _ = await _context.RefreshSlotsAsync(_host.Stopping);
        return _context.Quorum.Current != Electors;
    }

    // Nodes that start together can elect several leaders. A running former leader learns of the new term and steps
    // down by itself. With one or two slots, two can be elected in the same term, but only one may serve, because
    // mounts identify leaders by term. So each records ELECT before reading here, and abandons the term if it sees
    // another. It also abandons the term if there is a later one: that successor may have read the blocks before this
    // ELECT was written, and then has not fenced this node.
    private async ValueTask<(FsError Error, IReadOnlyList<QuorumLeader> Former)> FindFormerLeadersAsync()
    {
        using var records = _context.OpenRecords();
        var awaited = new MountLiveness(MountPhase.FormerLeader, HealthyTime);
        while (true)
        {
            long readAt = _context.Time.GetTimestamp();
            var (error, snapshot, _) = await _context.Heard.ReadAsync(records, _host.Stopping);
            if (error != FsError.None)
                return (error, []);
            if (snapshot.HasElectedAnother(_context.Rid, _term) || snapshot.HasElectedAfter(_term))
                return (FsError.Exists, []);
            _quorumAtStart = snapshot;
            _context.Witness?.Observe(snapshot, readAt);
            var former = snapshot.FindOldLeaders(_context.Rid, _term);
            if (!former.Any(leader => MayStepDown(leader, awaited, snapshot)))
            {
                // An incompatible leader that was elected concurrently must not be fenced by this node.
                foreach (var leader in former)
                {
                    if (await IncompatibleLeader.MayLiveAsync(leader, _context, _host.Stopping))
                        return (FsError.VolumeInUse, [leader]);
                }

                return (FsError.None, former);
            }

            if (!await DelayAsync(_context.Timing.Connect))
                return (FsError.Cancelled, []);
        }
    }

    private bool MayStepDown(QuorumLeader leader, MountLiveness mount, QuorumSnapshot snapshot)
    {
        var evidence = new LivenessEvidence
        {
            IsDead = _context.Fencing.IsDead(leader.Rid),
            HasSlot = snapshot.Slots.Any(
                one => QuorumSnapshot.Event(one.Block, QuorumEventKind.Begin).Rid == leader.Rid),
            IsSilent = _context.Heard.IsSilent(leader.Slot.Nr),
            MayPulse = _context.Witness?.MayBeRunning(leader) == true,
        };
        return mount.Judge(evidence, HealthyTime, _context.Timing) != LivenessVerdict.Fence
            && !_context.Exits.HasExited(leader.Rid, hasSlot: true);
    }

    private static InetAddress AddressOf(in QuorumLeader leader) => new()
    {
        Family = InetAddress.FamilyIPv4,
        Port = leader.Slot.Port,
        Addr = leader.Slot.Address,
    };

    private async Task<bool> FenceAsync(FenceRequest request, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout, _context.Time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, _host.Stopping);
        try
        {
            return _context.Witness is { } witness && !_context.Fencing.IsDead(request.Rid)
                ? await witness.FenceAsync(request, _term, both.Token)
                : await _context.Fencing.FenceAsync(request, both.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    // Polls the recorded mounts instead of relying on closed connections. A mount may have died during its greeting, or
    // been refused after it was recorded, and would then block the last members' unmount forever.
    private async Task WatchMountsAsync(LeaderServer leader)
    {
        bool wasRecovering = true;
        do
        {
            var recovering = leader.Recovery.PendingRids;
            if (wasRecovering && recovering.Count == 0)
                ReportRecovery("complete; all earlier mounts have reconnected or were reclaimed");
            wasRecovering = recovering.Count > 0;
            var clients = leader.Commit.Stable.Clients;
            var mounts = clients.Keys.Union(recovering).Select(rid => Observe(rid, recovering.Contains(rid))).ToArray();
            lock (_mutex)
            {
                var gone = _mounts.Keys.Except(mounts.Select(static one => one.Rid));
                foreach (ulong rid in gone.Where(rid => _mounts[rid].Phase != MountPhase.Leaving).ToArray())
                    _ = _mounts.Remove(rid);
            }

            _hasMissingMounts = mounts.Any(static one => !one.IsConnected);
            int missing = mounts.Count(static one => !one.IsConnected && one.Mount.Phase != MountPhase.Leaving);
            foreach (var (rid, mount, isConnected) in mounts)
            {
                _ = clients.TryGetValue(rid, out var client);
                bool hasSlot = (client.Flags & MountedClient.FlagQuorum) != 0;
                if (mount.Phase != MountPhase.Connected)
                    Judge(rid, mount, isConnected, hasSlot, areOthersMissing: missing > 1);
            }
        }
        while (await DelayAsync(_context.Timing.LivenessPollInterval));
    }

    private (ulong Rid, MountLiveness Mount, bool IsConnected) Observe(ulong rid, bool isRecovering)
    {
        // A confirmation may have crossed the mount's greeting.
        bool isConnected = Sessions!.IsConnected(rid);
        if (isConnected)
            OnAlive(rid);
        var phase = isRecovering ? MountPhase.Recovering : isConnected ? MountPhase.Connected : MountPhase.Disconnected;
        return (rid, Enter(rid, phase), isConnected);
    }

    private MountLiveness Enter(ulong rid, MountPhase phase)
    {
        var (now, timestamp) = (HealthyTime, _context.Time.GetTimestamp());
        lock (_mutex)
            return _mounts[rid] = _mounts.GetValueOrDefault(rid, new(phase, now, timestamp)).Enter(phase, now);
    }

    private void OnAlive(ulong rid)
    {
        _context.Fencing.OnAlive(rid, TimeSpan.Zero);
        _context.Exits.Unwatch(rid);
    }

    private void Judge(ulong rid, MountLiveness mount, bool isConnected, bool hasSlot, bool areOthersMissing)
    {
        bool isDead = _context.Fencing.IsDead(rid);
        bool isProven = isDead && _context.Fencing.IsDeadWithoutClaim(rid);
        var evidence = new LivenessEvidence(isDead, isProven, isConnected, hasSlot, areOthersMissing);
        var verdict = mount.Judge(evidence, HealthyTime, _context.Timing);
        bool hasExited = verdict == LivenessVerdict.FenceIfExited && _context.Exits.HasExited(rid, hasSlot);
        if (hasExited)
            ReportRecovery($"the process of mount {rid:x16} has exited");
        var reason = mount.Phase == MountPhase.Recovering ? FenceReason.MissedRecovery : FenceReason.LostConnection;
        if (verdict == LivenessVerdict.Wait)
            _context.Exits.Unwatch(rid);
        else if (verdict == LivenessVerdict.Fence || hasExited)
            StartRemoval(rid, reason);
    }

    // With two slots the other node can elect itself unheard, and then waits for this leader to step down. It may also
    // win the same term and crash before it abandons that. Mounts would follow its record forever, and only a later
    // term supersedes it.
    private async Task WatchRivalAsync()
    {
        using var records = _context.OpenRecords();
        long? seenAt = null;
        while (await DelayAsync(RivalPollInterval))
        {
            if (_context.Witness is not { } witness)
                continue;
            long start = _context.Time.GetTimestamp();
            var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: false, _host.Stopping);
            if (error != FsError.None)
                continue;
            witness.Observe(snapshot, start);
            seenAt = snapshot.TryFindLeader(out var leader) && leader.Rid != _context.Rid ? seenAt ?? start : null;
            if (seenAt is { } at && (leader.Term > _term
                || _context.Time.GetElapsedTime(at) >= _context.Timing.StepDown + _context.Timing.LeaderFence))
            {
                End($"the quorum blocks name mount {leader.Rid:x16} as the leader of term {leader.Term}");
            }
        }
    }

    /// <summary>Reclaims a mount that is not leaving yet, after fencing it if a reason is given.</summary>
    private void StartRemoval(ulong rid, FenceReason? reason)
    {
        _ = Enter(rid, MountPhase.Leaving);
        _host.Track(RemoveAsync(rid, reason));
    }

    private async Task RemoveAsync(ulong rid, FenceReason? reason)
    {
        if (reason is { } why)
        {
            if (await FindSuccessorAsync() is { Length: > 0 } obstacle)
            {
                End(obstacle);
                return;
            }

            _ = Leader!.Commit.Stable.Clients.TryGetValue(rid, out var client);
            if (!await FenceAsync(new FenceRequest(rid, client.Address, why), _context.Timing.Fence))
            {
                End($"mount {rid:x16} is unresponsive and could not be fenced");
                return;
            }
        }

        // A fence stops only writes. The mount may read under its locks until its lease expires.
        Sessions!.Close(rid);
        if (!await _leases.WaitForExpiryAsync(rid, _host.Stopping))
            return;
        FsError error, reported = FsError.None;
        while ((error = await _host.ReclaimAsync(rid)) is not (FsError.None or FsError.Isolated))
        {
            if (_host.Damage.Length > 0)
                return;
            if (error != reported)
                ReportRecovery($"mount {rid:x16} cannot be reclaimed ({FsErrorTable.TextOf(error)}); retrying");
            reported = error;
            if (!await DelayAsync(_context.Timing.Reclaim))
                return;
        }

        if (error == FsError.None)
        {
            ReportRecovery($"reclaimed the locks and space of fenced mount {rid:x16}");
            await _reclaimed.RecordAsync(rid);
        }

        lock (_mutex)
            _ = _mounts.Remove(rid);
    }

    // A partitioned leader sees all other nodes as failed and receives no messages from its successor, so the two would
    // fence each other. The quorum blocks show whether there is a successor.
    private async ValueTask<string> FindSuccessorAsync()
    {
        using var records = _context.OpenRecords();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: false, _host.Stopping);
        return error != FsError.None ? $"the quorum blocks cannot be read: {FsErrorTable.TextOf(error)}"
            : snapshot.HasElectedAfter(_term) ? "another node was elected in a later term"
            : "";
    }

    private ValueTask<bool> DelayAsync(TimeSpan delay) => _context.Time.DelayAsync(delay, _host.Stopping);
}
