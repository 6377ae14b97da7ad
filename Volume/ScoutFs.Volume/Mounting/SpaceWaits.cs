using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <summary>An application's call that has found no free data blocks.</summary>
/// <param name="Ino">The file that it writes, or the directory in which it creates one.</param>
/// <param name="Bytes">The space that it needs at once.</param>
/// <param name="CallerId">Its thread or process, as the front end knows it; 0: unknown.</param>
public sealed record SpaceNeed(ulong Ino, ulong Bytes, int CallerId)
{
    /// <summary>The OS blocks other writers of the file during the call.</summary>
    public bool BlocksWriters { get; init; } = true;

    /// <summary>A timeout that applies if it is shorter than that of the mount.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.MaxValue;

    /// <summary>Whether the caller has exited, if the OS does not cancel its call.</summary>
    public Func<bool>? IsAbandoned { get; init; }
}

/// <summary>A call that waits for space, or that has failed after a wait.</summary>
/// <param name="Need">The call.</param>
/// <param name="Since">When it began to wait, or failed.</param>
/// <param name="Outlook">The last answer. In a failure, one that is not final means a timeout.</param>
public sealed record SpaceWait(SpaceNeed Need, DateTimeOffset Since, SpaceOutlook Outlook);

/// <summary>Ensures that no application gets ENOSPC while an archive agent on any node can make room
/// (docs/internals/space-waits.md).</summary>
/// <remarks>Thread-safe.</remarks>
public sealed class SpaceWaits
{
    // An agent may have given its final answer before the last files were closed, so it is asked twice.
    private const int Rounds = 2;

    // How often a demand is repeated while a mount that may have an agent is unreachable.
    private const int MaxUnanswered = 10;

    // Apart from the IDs of waits for offline data.
    private const ulong FirstId = 1UL << 62;

    private static readonly TimeSpan MinPoll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxPoll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan NoticeTimeout = TimeSpan.FromSeconds(3);

    // For so long, a refusal applies to further calls too, unless the mount has allocated blocks.
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(5);

    private readonly Mount _mount;
    private readonly IChangeNotices? _notices;
    private readonly TimeProvider _time;

    // Guarded by the mount-wide lock.
    private readonly List<Waiter> _waiters = [];
    private (long At, long Allocated)? _refused;
    private ulong _lastId = FirstId;

    /// <summary>Creates the waits of a mount. The notices are null in standalone mode.</summary>
    internal SpaceWaits(Mount mount, IChangeNotices? notices, TimeProvider time)
    {
        (_mount, _notices, _time) = (mount, notices, time);
        Demands = new SpaceDemands(time);
    }

    /// <summary>What this mount's agent sees and answers.</summary>
    public SpaceDemands Demands { get; }

    /// <summary>Receives each wait that ends with ENOSPC after an agent has answered. Must not block.</summary>
    public Action<SpaceWait>? Refused { get; set; }

    /// <summary>Lists the calls that wait, oldest first.</summary>
    public List<SpaceWait> List()
    {
        lock (_mount.Gate)
            return _waiters.ConvertAll(static waiter => waiter.State);
    }

    /// <summary>Repeats a call that has failed with NoSpace whenever space has become free.</summary>
    /// <param name="need">The call. It must hold no cluster lock and no lease, and must not be a writeback.</param>
    /// <param name="attempt">Repeats it. After NoSpace it must have changed nothing.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The result of the last attempt; NoSpace; Cancelled; Isolated.</returns>
    public async ValueTask<FsError> RetryAsync(
        SpaceNeed need, Func<ValueTask<FsError>> attempt, CancellationToken cancellationToken)
    {
        var timeout = need.Timeout < _mount.Options.SpaceWait ? need.Timeout : _mount.Options.SpaceWait;
        var waiter = new Waiter { State = new(need, _time.GetUtcNow(), SpaceOutlook.None) };
        lock (_mount.Gate)
        {
            if (timeout == TimeSpan.Zero || (_notices is null && !Demands.HasAgent) || IsRefusalCurrent())
                return FsError.NoSpace;
            waiter.Id = ++_lastId;
            _waiters.Add(waiter);
        }

        try
        {
            return await WaitAsync(waiter, timeout, attempt, cancellationToken);
        }
        finally
        {
            bool isLast;
            lock (_mount.Gate)
                isLast = _waiters.Remove(waiter) && !_waiters.Exists(other => other.State.Need.Ino == need.Ino);
            if (isLast && waiter.State.Outlook != SpaceOutlook.None)
                _ = AnnounceAsync(need.Ino, 0, CancellationToken.None);
        }
    }

    /// <summary>Sends a demand to the agents of all nodes, or ends it with 0 bytes.</summary>
    /// <returns>Whether some mount may not have received it.</returns>
    public async Task<bool> AnnounceAsync(ulong ino, ulong bytes, CancellationToken cancellationToken)
    {
        var demand = new ChangeNotice(NoticeKind.SpaceWanted, ino, bytes);
        var (own, others) = (ReceiveAsync(demand), _notices?.SendAsync(demand) ?? Task.FromResult(false));
        await Task.WhenAll(own, (Task)others).WaitAsync(NoticeTimeout, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return !others.IsCompleted || await others;
    }

    /// <summary>As <see cref="OfflineWaiters.Find"/>. The caller holds the mount-wide lock.</summary>
    internal ulong Find(ulong ino, bool blocksWriters)
    {
        foreach (var waiter in _waiters)
        {
            if (waiter.Id != 0 && waiter.State.Need.Ino == ino && (waiter.State.Need.BlocksWriters || !blocksWriters))
                return waiter.Id;
        }

        return 0;
    }

    /// <summary>Handles a demand or an answer. A demand's answer has been delivered when this completes.</summary>
    internal async Task ReceiveAsync(ChangeNotice notice)
    {
        if (notice.Kind == NoticeKind.SpaceAnswer)
        {
            OnAnswer(notice.Ino, (SpaceOutlook)notice.SizeBytes);
        }
        else if (Demands.Put(notice.Ino, notice.SizeBytes) is not SpaceOutlook.None and var outlook)
        {
            OnAnswer(notice.Ino, outlook);
            if (_notices is not null)
                _ = await _notices.SendAsync(new ChangeNotice(NoticeKind.SpaceAnswer, notice.Ino, (ulong)outlook));
        }
    }

    private static bool IsHopeful(SpaceOutlook outlook) =>
        outlook is (> SpaceOutlook.None and < SpaceOutlook.NothingReleasable) or SpaceOutlook.Unresponsive;

    private void OnAnswer(ulong ino, SpaceOutlook outlook)
    {
        bool commits;
        lock (_mount.Gate)
        {
            // One agent that can make room is enough.
            foreach (var waiter in _waiters.Where(one => one.State.Need.Ino == ino && !IsHopeful(one.Heard)))
                waiter.Heard = outlook;
            commits = outlook == SpaceOutlook.Releasing && !_mount.IsFrozen;
        }

        // Agents can list a change only when every mount has ended the transactions up to its own.
        if (commits)
            _ = _mount.Transaction.CloseAsync(CancellationToken.None).AsTask();
    }

    private bool IsRefusalCurrent() => _refused is var (at, allocated) && _time.GetElapsedTime(at) < RefusalLifetime
        && allocated == _mount.Transaction.DataSpace.AllocatedBlocks;

    private async ValueTask<FsError> WaitAsync(
        Waiter waiter, TimeSpan timeout, Func<ValueTask<FsError>> attempt, CancellationToken cancellationToken)
    {
        var (need, start, delay) = (waiter.State.Need, _time.GetTimestamp(), MinPoll);
        ulong blocks = FileIoContext.BlocksOf(need.Bytes);
        for (int round = 1, unanswered = 0; ; delay = 1.5 * delay < MaxPoll ? 1.5 * delay : MaxPoll)
        {
            // A release frees no metadata.
            var (error, space) = await _mount.FileSystem.GetSpaceAsync(cancellationToken);
            if (error != FsError.None || space.FreeMetaBlocks == 0 || blocks > space.TotalDataBlocks)
                return error != FsError.None ? error : FsError.NoSpace;
            if (delay > MinPoll && blocks <= space.FreeDataBlocks
                && (error = await AttemptAsync(waiter, attempt)) != FsError.NoSpace)
            {
                return error;
            }

            var (heard, isUncertain) = await AskAsync(waiter, cancellationToken);
            unanswered = isUncertain && !IsHopeful(heard) ? unanswered + 1 : 0;
            bool isRefused = !IsHopeful(heard) && unanswered is 0 or > MaxUnanswered;
            if (isRefused && heard == SpaceOutlook.NothingReleasable && round++ < Rounds)
            {
                _ = await AnnounceAsync(need.Ino, 0, cancellationToken);
                delay = MinPoll;
            }
            else if (isRefused || _time.GetElapsedTime(start) >= timeout)
            {
                return await RefuseAsync(waiter, attempt, isRefused ? heard : waiter.State.Outlook);
            }

            if (!await _time.DelayAsync(delay, cancellationToken) || need.IsAbandoned?.Invoke() == true)
                return FsError.Cancelled;
        }
    }

    private async ValueTask<(SpaceOutlook Heard, bool IsUncertain)> AskAsync(Waiter waiter, CancellationToken end)
    {
        lock (_mount.Gate)
            waiter.Heard = SpaceOutlook.None;
        bool isUncertain = await AnnounceAsync(waiter.State.Need.Ino, Math.Max(waiter.State.Need.Bytes, 1), end);
        lock (_mount.Gate)
        {
            if (waiter.Heard != SpaceOutlook.None)
                waiter.State = waiter.State with { Outlook = waiter.Heard };
            return (waiter.Heard, isUncertain);
        }
    }

    // A front end relies on the file not changing while the ID of its wait stays the same.
    private async ValueTask<FsError> AttemptAsync(Waiter waiter, Func<ValueTask<FsError>> attempt)
    {
        lock (_mount.Gate)
            waiter.Id = 0;
        var error = await attempt();
        lock (_mount.Gate)
            waiter.Id = error == FsError.NoSpace ? ++_lastId : 0;
        return error;
    }

    private async ValueTask<FsError> RefuseAsync(Waiter waiter, Func<ValueTask<FsError>> attempt, SpaceOutlook outlook)
    {
        bool hasAgent = waiter.State.Outlook != SpaceOutlook.None;
        var error = hasAgent ? await AttemptAsync(waiter, attempt) : FsError.NoSpace;
        if (error != FsError.NoSpace || (!hasAgent && _time.GetUtcNow() - waiter.State.Since < MaxPoll))
            return error;
        lock (_mount.Gate)
            _refused = (_time.GetTimestamp(), _mount.Transaction.DataSpace.AllocatedBlocks);
        if (hasAgent)
            Refused?.Invoke(new SpaceWait(waiter.State.Need, _time.GetUtcNow(), outlook));
        return error;
    }

    private sealed class Waiter
    {
        public required SpaceWait State { get; set; }

        public ulong Id { get; set; }

        public SpaceOutlook Heard { get; set; }
    }
}
