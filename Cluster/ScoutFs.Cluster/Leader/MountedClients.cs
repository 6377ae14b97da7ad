using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Recovery;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Maintains the mounted client items: greetings, farewells and the reclaim of fenced mounts.</summary>
/// <remarks>
/// The item makes a mount recoverable. It is durable before the greeting is answered, and is removed last, after
/// everything that the mount owned has been reclaimed.
/// </remarks>
internal sealed class MountedClients
{
    private readonly LeaderCommit _commit;
    private readonly ILeaderPeers _peers;
    private readonly RecoveryTracker _recovery;
    private readonly LeaderOptions _options;
    private readonly TimeProvider _time;
    private readonly List<ILeaderJobs> _jobs = [];

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly List<Farewell> _farewells = [];
    private bool _isEvaluating;
    private bool _evaluateAgain;

    // Used by the evaluation only: a farewell waits for a disconnected member to reconnect or be reclaimed.
    private bool _isDeferred;

    /// <summary>Creates the service.</summary>
    public MountedClients(
        LeaderCommit commit,
        ILeaderPeers peers,
        RecoveryTracker recovery,
        LeaderOptions options,
        TimeProvider time)
    {
        _commit = commit;
        _peers = peers;
        _recovery = recovery;
        _options = options;
        _time = time;
    }

    /// <summary>The error that delays the last farewell; None if there is none.</summary>
    public FsError FarewellError { get; private set; }

    /// <summary>Registers a coordinator that takes part in reclaiming mounts. Call before serving requests.</summary>
    public void AddJobs(ILeaderJobs jobs) => _jobs.Add(jobs);

    /// <summary>Records a mount that greets a leader for the first time; idempotent.</summary>
    /// <returns>None once durable; NoSpace; or a device error.</returns>
    public async ValueTask<FsError> GreetAsync(
        ulong rid, InetAddress address, bool isMember, CancellationToken cancellationToken)
    {
        if (rid is 0 or ulong.MaxValue)
            return FsError.Invalid;
        var error = await _commit.RunAsync(
            transaction =>
            {
                if (transaction.Clients.ContainsKey(rid))
                    return new(FsError.None);
                var client = new MountedClient
                {
                    Address = address,
                    Flags = isMember ? MountedClient.FlagQuorum : (byte)0,
                };
                return transaction.StoreClientAsync(rid, client);
            },
            cancellationToken);
        if (error == FsError.None)
        {
            _recovery.OnGreeted(rid);
            Evaluate();
        }

        return error;
    }

    /// <summary>Reclaims everything owned by a mount that can no longer write. Idempotent.</summary>
    /// <returns>None once durable; NoSpace, or a device or corruption error, after which the caller retries.</returns>
    public async ValueTask<FsError> ReclaimAsync(ulong rid)
    {
        var error = await ReclaimOneAsync(rid);
        if (error == FsError.None)
            Evaluate();
        return error;
    }

    /// <summary>Waits until a mount may unmount, and reclaims what it owned.</summary>
    /// <returns>None: send the response. Cancelled: the connection closed. Isolated: the leader is stopping. Any other
    /// error: corruption prevents the reclaim, and the mount stays recorded.</returns>
    public async ValueTask<FsError> LeaveAsync(ulong rid, CancellationToken cancellationToken)
    {
        var farewell = new Farewell(rid);
        lock (_mutex)
            _farewells.Add(farewell);
        await using var registration = cancellationToken.UnsafeRegister(
            static state => ((Farewell)state!).TryEnd(FsError.Cancelled), farewell);
        Evaluate();
        return await farewell.Ended;
    }

    /// <summary>Re-evaluates pending farewells after a farewell, greeting, reclaim, lock recovery or online change.
    /// </summary>
    public void Evaluate()
    {
        lock (_mutex)
        {
            _evaluateAgain = true;
            if (_isEvaluating || _farewells.Count == 0)
                return;
            _isEvaluating = true;
        }

        _ = RunFarewellsAsync();
    }

    /// <summary>Fails all pending farewells with Isolated, because the leader is stopping.</summary>
    public void Stop()
    {
        lock (_mutex)
        {
            foreach (var farewell in _farewells)
                farewell.TryEnd(FsError.Isolated);
            _farewells.Clear();
        }
    }

    private async Task RunFarewellsAsync()
    {
        while (true)
        {
            List<Farewell> waiting;
            lock (_mutex)
            {
                _ = _farewells.RemoveAll(farewell => farewell.Ended.IsCompleted);
                if (!_evaluateAgain || _farewells.Count == 0)
                {
                    _isEvaluating = false;
                    return;
                }

                _evaluateAgain = false;
                waiting = [.. _farewells];
            }

            var error = await EndAllowedAsync(waiting);
            FarewellError = error;
            if (error == FsError.None && !_isDeferred)
                continue;
            if (error == FsError.Isolated)
                Stop();
            else
                await Task.Delay(_options.FarewellRetry, _time, CancellationToken.None);
            lock (_mutex)
                _evaluateAgain = true;
        }
    }

    private async ValueTask<FsError> EndAllowedAsync(List<Farewell> waiting)
    {
        List<Farewell> allowed = [];
        try
        {
            (var error, byte _) = await _commit.InspectAsync<byte>(
                () =>
                {
                    allowed = Choose(waiting);
                    return new((FsError.None, (byte)0));
                },
                CancellationToken.None);
            for (int i = 0; error == FsError.None && i < allowed.Count; i++)
            {
                error = await ReclaimOneAsync(allowed[i].Rid);
                if (!LeaderServer.IsDamage(error))
                    continue;
                allowed[i].TryEnd(error);
                error = FsError.None;
            }

            if (error != FsError.None)
                return error;
        }
        catch (InvariantException)
        {
            // The leader has stopped itself and reports that through LeaderCommit.Broken.
            return FsError.Isolated;
        }

        foreach (var farewell in allowed)
            farewell.TryEnd(FsError.None);
        return FsError.None;
    }

    // Quorum members may unmount while more than a majority remains. The last majority unmounts together, after all
    // other mounts.
    private List<Farewell> Choose(List<Farewell> waiting)
    {
        // Skip mounts in lock recovery: a late response would restore the locks of a reclaimed mount. They must not
        // count either: unless the last majority unmounts together, the rest has no leader for its farewells.
        waiting = waiting.FindAll(farewell => !_recovery.AreLocksPending(farewell.Rid));
        var clients = _commit.Clients;
        int members = clients.Values.Count(client => (client.Flags & MountedClient.FlagQuorum) != 0);
        int others = clients.Count - members;
        var allowed = new HashSet<ulong>();
        var candidates = new SortedSet<ulong>();
        foreach (var farewell in waiting)
        {
            if (!clients.TryGetValue(farewell.Rid, out var client))
                _ = allowed.Add(farewell.Rid);
            else if ((client.Flags & MountedClient.FlagQuorum) != 0)
                _ = candidates.Add(farewell.Rid);
            else if (allowed.Add(farewell.Rid))
                others--;
        }

        int remaining = candidates.Count;
        int votesNeeded = QuorumMember.VotesNeeded(QuorumSlot.MaskOf(_commit.Super.QuorumConfig));
        int absent = clients.Count(client => (client.Value.Flags & MountedClient.FlagQuorum) != 0
            && !candidates.Contains(client.Key) && !_peers.IsConnected(client.Key));
        _isDeferred = false;
        foreach (ulong rid in candidates)
        {
            if (members <= votesNeeded && !(remaining == members && others == 0))
                continue;

            // If the disconnected members are dead, those that stay could not elect a leader, not even to unmount.
            int staying = members - absent - 1;
            if (absent > 0 && staying > 0 && staying < votesNeeded)
            {
                _isDeferred = true;
                continue;
            }

            _ = allowed.Add(rid);
            members--;
            remaining--;
        }

        // Quorum members go last: if the leader fails midway, the remaining mounts need a node that can lead.
        waiting = waiting.FindAll(farewell => allowed.Contains(farewell.Rid));
        return [.. waiting.OrderBy(farewell => candidates.Contains(farewell.Rid))];
    }

    private async ValueTask<FsError> ReclaimOneAsync(ulong rid)
    {
        var error = await _commit.RunAsync(
            async transaction =>
            {
                var error = await LogTreesRelease.FinalizeAsync(transaction, rid, isGone: true);
                for (int i = 0; error == FsError.None && i < _jobs.Count; i++)
                    error = await _jobs[i].ReclaimAsync(transaction, rid);
                return error == FsError.None ? await transaction.RemoveClientAsync(rid) : error;
            },
            CancellationToken.None);
        if (error != FsError.None)
            return error;

        // Not earlier: the mount's last commit may still have been in progress. The next holder of its locks would
        // read the roots from before that commit, and then overwrite its items with stale ones.
        _peers.DropLocks(rid);
        _peers.DropOpenMap(rid);
        _recovery.Finish(rid);
        return FsError.None;
    }

    private sealed class Farewell(ulong rid)
    {
        private readonly TaskCompletionSource<FsError> _ended =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ulong Rid { get; } = rid;

        public Task<FsError> Ended => _ended.Task;

        public void TryEnd(FsError error) => _ = _ended.TrySetResult(error);
    }
}
