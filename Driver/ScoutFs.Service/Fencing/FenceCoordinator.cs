using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Service.Logging;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Fencing;

/// <summary>Fences unresponsive mounts: those on this host by killing their processes, and all others through the
/// volume's <see cref="IFenceAgent"/> or an administrator's confirmation.</summary>
/// <remarks>
/// <para>Thread-safe. Fencing is permanent, because a rid is never reused.</para>
/// <para>A confirmation or a vouch may be wrong, so it is kept apart from proofs, in the <see cref="Ledger"/>.</para>
/// <para>A leader that cannot fence a mount steps down after a timeout, and the next leader, on this node or another,
/// repeats the request. The state of a mount therefore outlives the request, and an attempt in progress is never
/// aborted.</para>
/// </remarks>
internal sealed class FenceCoordinator : IFencing, IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    // An unresponsive disk must not hold up the result for a mount that is already known to be dead.
    private static readonly TimeSpan SafeFenceTimeout = TimeSpan.FromSeconds(5);

    // Longer than it takes to elect a leader that repeats the request.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    // The log is written by a background thread.
    private static readonly TimeSpan LogFlushTime = TimeSpan.FromSeconds(1);

    private readonly LocalMountRegistry _records;
    private readonly bool _areLocalImages;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private volatile IFenceAgent[] _agents;
    private readonly CancellationTokenSource _stop = new();

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, Work> _works = [];
    private readonly HashSet<ulong> _dead = [];
    private readonly Dictionary<ulong, (long At, IReadOnlyList<FenceWait> Waits)> _reported = [];
    private long _countFenced;

    private volatile IReadOnlyList<VolumeHolder> _holders = [];

    /// <summary>Creates the coordinator of a mount.</summary>
    /// <param name="records">Mounts of this host.</param>
    /// <param name="areLocalImages">The volume is in image files that only this host can access.</param>
    /// <param name="agent">Fences mounts of other hosts; the coordinator disposes it.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Log.</param>
    public FenceCoordinator(
        LocalMountRegistry records, bool areLocalImages, IFenceAgent agent, TimeProvider time, ILogger log)
    {
        _records = records;
        _areLocalImages = areLocalImages;
        _agents = [agent];
        Ledger = new FenceLedger(time);
        _time = time;
        _log = log;
    }

    /// <summary>Fences mounts of other hosts.</summary>
    public IFenceAgent Agent => _agents[^1];

    /// <summary>Confirmations, vouches and signs of life.</summary>
    public FenceLedger Ledger { get; }

    /// <summary>How long after the first election the agent spares mounts that this node has never seen alive: after
    /// a power failure their hosts may still be booting.</summary>
    public TimeSpan BootWait { get; set; }

    /// <summary>False: this host does not vouch for mounts of earlier boots, because it may be a clone.</summary>
    public bool TrustsHostIdentity { get; set; } = true;

    /// <summary>Number of mounts fenced so far.</summary>
    public long FencedCount => Interlocked.Read(ref _countFenced);

    /// <summary>Mounts that are waiting to be fenced, oldest first. Entries remain for a while after the leader cancels
    /// its request.</summary>
    public IReadOnlyList<FenceWait> Waits
    {
        get
        {
            lock (_mutex)
            {
                Evict(Retention);
                return
                [
                    .. _works.Values.Select(static work => work.Wait with { IsWanted = work.RequestCount > 0 })
                        .OrderBy(static wait => wait.Since),
                ];
            }
        }
    }

    /// <summary>The mounts of <see cref="Waits"/> that are not known to be dead. If there are any and only an
    /// administrator can fence, also all other missing mounts, which the leader would ask for next.</summary>
    public IReadOnlyList<FenceWait> OwnPending
    {
        get
        {
            var waits = Waits.Where(wait => NeedsFence(wait)
                && (wait.IsWanted || !(Ledger.TimeSinceSeen(wait.Request.Rid) < FenceLedger.LivenessWindow))).ToArray();
            if (waits.Length == 0 || Agent.IsAutomatic)
                return waits;
            var missing = _holders.Where(holder => holder.IsClient && Ledger.IsMissing(holder.Rid)).Select(holder =>
                waits[0] with { Request = new(holder.Rid, AddressOf(holder), FenceReason.MissedRecovery) });
            return [.. waits.Concat(missing).DistinctBy(static wait => wait.Request.Rid).Where(NeedsFence)];
        }
    }

    /// <summary>The <see cref="OwnPending"/> of this node and of all others, each mount once.</summary>
    public IReadOnlyList<FenceWait> Pending
    {
        get
        {
            FenceWait[] reported;
            lock (_mutex)
                reported = [.. ReportedWaits()];
            return [.. OwnPending.Concat(reported.Where(NeedsFence)).OrderByDescending(static wait => wait.IsWanted)
                .DistinctBy(static wait => wait.Request.Rid).OrderBy(static wait => wait.Since)];
        }
    }

    /// <summary>Records an administrator's confirmation that a mount can never write to the devices again.</summary>
    /// <returns>False: refused, because its process is running on this host.</returns>
    public bool Confirm(ulong rid, DeathClaimKind kind = DeathClaimKind.Confirmation) =>
        !_records.IsRunning(rid) && Ledger.Claim(rid, kind);

    /// <summary>Withdraws the confirmations of one kind that were given on this node.</summary>
    public void Expire(DeathClaimKind kind)
    {
        if (Ledger.Withdraw(claim => claim.Kind == kind) is > 0 and var count)
            _log.ConfirmationsExpired(count);
    }

    /// <summary>Updates the other mounts that the volume records, and vouches for the dead ones of this host.</summary>
    public void OnHolders(IReadOnlyList<VolumeHolder> holders)
    {
        _holders = holders;
        foreach (var holder in holders)
        {
            bool isDead = _records.IsDead(holder.Rid, _areLocalImages)
                || (TrustsHostIdentity && _records.FindRebootObjection(holder.Rid) is null);
            if (isDead && Ledger.Claim(holder.Rid, DeathClaimKind.Vouch))
                _log.Vouching(holder.Rid);
        }
    }

    /// <summary>Records the <see cref="OwnPending"/> of another node.</summary>
    public void OnReported(ulong source, IReadOnlyList<FenceWait> waits)
    {
        lock (_mutex)
        {
            if (waits.Count == 0)
                _ = _reported.Remove(source);
            else
                _reported[source] = (_time.GetTimestamp(), waits);
        }
    }

    /// <summary>Records proof that a mount can never write to the devices again.</summary>
    public void MarkDead(ulong rid)
    {
        lock (_mutex)
            _ = _dead.Add(rid);
    }

    /// <inheritdoc/>
    public bool IsDead(ulong rid) => Ledger.IsDead(rid) || IsDeadWithoutClaim(rid);

    /// <inheritdoc/>
    public bool IsDeadWithoutClaim(ulong rid) => IsRecordedDead(rid) || _records.IsDead(rid, _areLocalImages);

    /// <inheritdoc/>
    public bool HasProcessExited(ulong rid) =>
        _records.IsDead(rid, _areLocalImages) || (Ledger.IsVouchedFor(rid) && Ledger.IsDead(rid));

    /// <inheritdoc/>
    public void OnAlive(ulong rid, TimeSpan age)
    {
        if (Ledger.OnAlive(rid, age))
            _log.ConfirmationRefuted(rid);
    }

    /// <inheritdoc/>
    public void OnFollowing()
    {
        lock (_mutex)
            Evict(TimeSpan.Zero);
        Ledger.OnQuorum();
        Expire(DeathClaimKind.TakeOver);
    }

    /// <inheritdoc/>
    public async ValueTask<bool> FenceAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        Ledger.OnQuorum();
        var work = Begin(request);
        try
        {
            await work.Done.Task.WaitAsync(cancellationToken);
            return true;
        }
        catch (OperationCanceledException)
        {
            if (NeedsFence(work.Wait))
                _log.NotFenced(request.Rid, work.Wait.Address);
            throw;
        }
        finally
        {
            lock (_mutex)
            {
                work.RequestCount--;
                work.LastRequestAt = _time.GetTimestamp();
            }
        }
    }

    /// <summary>Takes over another agent for all later attempts. The old one may still power a host on.</summary>
    public void Replace(IFenceAgent agent) => _agents = [.. _agents, agent];

    /// <summary>Cancels all attempts.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (var agent in _agents)
            await agent.DisposeAsync();
        _stop.Dispose();
    }

    private static InetAddress AddressOf(VolumeHolder holder) =>
        new() { Family = InetAddress.FamilyIPv4, Addr = holder.Address, Port = holder.Port };

    private bool NeedsFence(FenceWait wait) => !IsDead(wait.Request.Rid) && !Ledger.IsVouchedFor(wait.Request.Rid);

    private bool IsRecordedDead(ulong rid)
    {
        lock (_mutex)
            return _dead.Contains(rid);
    }

    private Work Begin(FenceRequest request)
    {
        Work? work;
        lock (_mutex)
        {
            Evict(Retention);
            if (!_works.TryGetValue(request.Rid, out work))
            {
                // The wait began when the first leader requested the fence.
                var since = ReportedWaits().Where(wait => wait.Request.Rid == request.Rid)
                    .Select(static wait => wait.Since).Append(_time.GetUtcNow()).Min();
                work = new Work(new FenceWait(request, since, 0, ""));
                _works.Add(request.Rid, work);
                _log.Fencing(request.Rid, work.Wait.Address, TextOf(request.Reason));
            }

            work.RequestCount++;
            if (work.IsRunning)
                return work;
            work.IsRunning = true;
        }

        _ = RunAsync(work);
        return work;
    }

    // The caller holds _mutex.
    private IEnumerable<FenceWait> ReportedWaits() => _reported.Values
        .Where(report => _time.GetElapsedTime(report.At) < FenceLedger.Lease).SelectMany(static report => report.Waits);

    // The caller holds _mutex.
    private void Evict(TimeSpan age)
    {
        foreach (var (rid, work) in _works.ToArray())
        {
            if (!work.IsRunning && _time.GetElapsedTime(work.LastRequestAt) >= age)
                _ = _works.Remove(rid);
        }
    }

    // Retries until the mount is dead or no request for it remains.
    private async Task RunAsync(Work work)
    {
        ulong rid = work.Wait.Request.Rid;
        int before = work.Wait.TryCount;
        long start = _time.GetTimestamp();
        long last = start;
        Task<FenceResult>? attempt = null;
        bool isFencedByAgent = false;
        while (!IsDead(rid) || (Agent.IsSafeForDeadMounts && work.Wait.TryCount == before
            && _time.GetElapsedTime(start) < SafeFenceTimeout))
        {
            if (!ShouldContinue(work, attempt is not null))
                return;
            _records.EndProcess(rid, processId => AnnounceKill(work, processId));
            bool isTime = work.Wait.TryCount == before || _time.GetElapsedTime(last) >= RetryInterval;
            if (attempt is null && isTime && MayTry(work))
                attempt = TryAsync(work.Wait.Request);
            var poll = Task.Delay(PollInterval, _time, CancellationToken.None);
            if (attempt is null || await Task.WhenAny(attempt, poll) != attempt)
            {
                await poll;
                continue;
            }

            var answer = await attempt;
            attempt = null;
            last = _time.GetTimestamp();
            isFencedByAgent = answer.IsFenced;
            RecordResult(work, answer);
        }

        lock (_mutex)
            _ = _works.Remove(rid);
        _ = Interlocked.Increment(ref _countFenced);
        string proof = isFencedByAgent ? $"fence={Agent.Name} succeeded"
            : IsRecordedDead(rid) ? "it was fenced earlier, or it ran on this host before a reboot"
            : Ledger.IsConfirmed(rid) ? "an administrator confirmed that it is dead"
            : IsDeadWithoutClaim(rid) ? "its process on this host has exited"
            : "its host vouches that its process has exited";
        _log.Fenced(rid, proof);
        _ = work.Done.TrySetResult();
    }

    private static string TextOf(FenceReason reason) => reason switch
    {
        FenceReason.FormerLeader => "it was the leader and did not step down after a new election",
        FenceReason.MissedRecovery => "it did not connect to the new leader in time",
        _ => "it lost its connection to the leader and did not reconnect in time",
    };

    // A killed process cannot log why it died, so its killer does. False: this process is the victim, and the line may
    // not have been written yet.
    private bool AnnounceKill(Work work, int processId)
    {
        var request = work.Wait.Request;
        bool isSelf = processId == Environment.ProcessId;
        if (work.KillAnnouncedAt is null)
        {
            work.KillAnnouncedAt = _time.GetTimestamp();
            if (isSelf)
                _log.KillingSelf(request.Rid, TextOf(request.Reason));
            else
                _log.Killing(processId, request.Rid, TextOf(request.Reason));
        }

        return !isSelf || _time.GetElapsedTime(work.KillAnnouncedAt.Value) >= LogFlushTime;
    }

    // An agent that powers hosts off must spare this host, and those that have rebooted or are still booting.
    private bool MayTry(Work work)
    {
        ulong rid = work.Wait.Request.Rid;
        if (!Agent.IsAutomatic || Agent.IsSafeForDeadMounts)
            return Agent.IsAutomatic;
        if (_records.IsHere(rid) || Ledger.IsVouchedFor(rid))
            return false;
        if (!Ledger.MayBeBooting(rid, BootWait))
            return true;
        if (work.Wait.Result.Length == 0)
        {
            string result = $"Waiting up to {BootWait.TotalSeconds:0} seconds for its host to boot and rejoin "
                + "(fence_boot_wait_s).";
            work.Wait = work.Wait with { Result = result };
            _log.FenceDelayed(rid, work.Wait.Address, result);
        }

        return false;
    }

    private bool ShouldContinue(Work work, bool isTrying)
    {
        lock (_mutex)
        {
            work.IsRunning = isTrying || (work.RequestCount > 0 && !_stop.IsCancellationRequested);
            return work.IsRunning;
        }
    }

    private void RecordResult(Work work, FenceResult answer)
    {
        var wait = work.Wait;
        if (answer.IsFenced)
            MarkDead(wait.Request.Rid);
        else if (answer.Text != wait.Result)
            _log.FenceFailed(wait.Request.Rid, wait.Address, Agent.Name, answer.Text);
        work.Wait = wait with { TryCount = wait.TryCount + 1, Result = answer.Text };
    }

    private async Task<FenceResult> TryAsync(FenceRequest request)
    {
        try
        {
            return await Agent.TryAsync(request, _stop.Token);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            return new FenceResult(false, "The node is shutting down.");
        }
        catch (Exception exception)
        {
            _log.Fault(exception);
            return new FenceResult(false, $"Internal error in the fence agent: {exception.Message}");
        }
    }

    /// <summary>The state of one mount that must be fenced.</summary>
    private sealed class Work(FenceWait wait)
    {
        /// <summary>Completes when the mount is fenced.</summary>
        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The state as shown in the status. Only the retry loop changes it.</summary>
        public FenceWait Wait { get; set; } = wait;

        /// <summary>When the kill of its process was logged; null: not yet.</summary>
        public long? KillAnnouncedAt { get; set; }

        /// <summary>Number of pending requests. This and the next two properties are guarded by the lock.</summary>
        public int RequestCount { get; set; }

        /// <summary>True while the retry loop runs.</summary>
        public bool IsRunning { get; set; }

        /// <summary>Timestamp at which the last request ended.</summary>
        public long LastRequestAt { get; set; }
    }
}
