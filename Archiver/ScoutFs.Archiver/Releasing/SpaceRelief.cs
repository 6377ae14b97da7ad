using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;

namespace ScoutFs.Archiver.Releasing;

/// <summary>Answers the calls on all nodes that wait for free space. It lets them fail only on evidence that this mover
/// cannot make room.</summary>
/// <remarks>That evidence is a <i>round</i>: all changes that existed at a demand have been archived, and a release
/// pass after that has freed nothing. One task runs the rounds; the other members are thread-safe.</remarks>
internal sealed class SpaceRelief(IArchiveVolume volume, SpaceRequests recalls, MoverReport report, TimeProvider time)
{
    /// <summary>The end of the warning that a volume stays full.</summary>
    public const string Exhausted = "no file may be released any more: the others lack required copies, are too small, "
        + "were used recently, are pinned or are kept by a policy (release.*, policies).";

    private const ulong RecallBytes = 1 << 20;

    /// <summary>How long a store may fail before the waiting calls do.</summary>
    public static readonly TimeSpan MaxOutage = TimeSpan.FromMinutes(1);

    // Longer than the pauses between two attempts, and between two heartbeats.
    private static readonly TimeSpan MaxRetryInterval = TimeSpan.FromSeconds(25);

    private readonly Lock _mutex = new();
    private volatile IReadOnlyList<SpaceDemand> _demands = [];
    private volatile Round? _round;

    // Guarded by _mutex.
    private (SpaceOutlook Outlook, ulong LastId) _verdict = (SpaceOutlook.Releasing, 0);
    private (long First, long Last)? _failures;
    private Dictionary<ulong, long> _knownSince = [];
    private long _answeredAt = time.GetTimestamp();

    /// <summary>Raised when <see cref="Horizon"/> grows, and when a file is no longer being written.</summary>
    public Signal Changed { get; } = new();

    /// <summary>The free blocks that all waiting calls need; 0 if none waits.</summary>
    public ulong WantedBlocks => _demands.Aggregate(0UL, (sum, demand) => sum + ((ulong)demand.Bytes / 4096) + 1);

    /// <summary>The changes up to this seq are archived without their quiet time.</summary>
    public ulong Horizon => _round?.Horizon ?? 0;

    /// <summary>An application waits for work that this mover can do at once.</summary>
    public bool IsUrgent
    {
        get
        {
            var (outlook, lastId) = Judge();
            return _demands.Any(demand => demand.Ino != 0
                && (outlook == SpaceOutlook.Releasing
                    || (outlook == SpaceOutlook.NothingReleasable && demand.Id > lastId)));
        }
    }

    /// <summary>Whether a call waits to write to a file, which a copy or a release would therefore not help.</summary>
    public bool IsWritten(ulong ino) => _demands.Any(demand => demand.Ino == ino);

    /// <summary>Exchanges demands and answers with the node until it is canceled.</summary>
    public async Task WatchAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                var (before, (outlook, lastId)) = (_demands, Judge());
                var demands = await volume.PollSpaceDemandsAsync(
                    outlook, lastId, recalls.IsWanted ? RecallBytes : 0, cancellationToken);
                lock (_mutex)
                {
                    _knownSince = demands.ToDictionary(
                        one => one.Id, one => _knownSince.GetValueOrDefault(one.Id, time.GetTimestamp()));
                }

                _demands = demands;
                if (LastIdOf(_demands) > LastIdOf(before))
                    recalls.Wake();
                if (before.Any(demand => !IsWritten(demand.Ino)))
                    Changed.Raise();
            }
        }
        finally
        {
            // The next mount numbers its demands from 1 again.
            (_demands, _round) = ([], null);
            lock (_mutex)
                (_verdict, _knownSince) = ((SpaceOutlook.Releasing, 0), []);
        }
    }

    /// <summary>Notes that the first store has answered a heartbeat.</summary>
    public void OnStoreAnswered()
    {
        lock (_mutex)
            _answeredAt = time.GetTimestamp();
    }

    /// <summary>Notes that a store has kept a file from being copied or released.</summary>
    public void OnStoreFailed()
    {
        lock (_mutex)
            _failures = (IsFailing() ? _failures!.Value.First : time.GetTimestamp(), time.GetTimestamp());
    }

    /// <summary>Returns the round that the next pass belongs to; null if no call waits.</summary>
    public async Task<Round?> BeginPassAsync(CancellationToken cancellationToken)
    {
        ulong lastId = LastIdOf(_demands);
        if (lastId == 0)
            return _round = null;
        if (_round is { } open && (!open.HasEnded || open.LastId >= lastId))
            return open;
        ulong committed = await volume.GetCommittedSeqAsync(cancellationToken);
        ulong horizon = await volume.ListUncommittedAsync(committed, cancellationToken)
            .Select(change => change.Seq).Append(committed).MaxAsync(null, cancellationToken);
        var round = _round = new Round(lastId, horizon);
        Changed.Raise();
        return round;
    }

    /// <summary>Notes that a pass has released files, so that no earlier verdict holds.</summary>
    public void OnReleased()
    {
        lock (_mutex)
            (_verdict, _failures) = ((SpaceOutlook.Releasing, 0), null);
        _round = _round is { } round ? round with { LastId = 0, HasEnded = true } : null;
    }

    /// <summary>Notes that a pass has released nothing.</summary>
    /// <param name="round">Its round.</param>
    /// <param name="isConclusive">Nothing was left to copy before it, and too little space is free.</param>
    /// <param name="obstacles">What it has met.</param>
    public void OnNothingReleased(Round round, bool isConclusive, ReleaseObstacles obstacles)
    {
        if (obstacles.HasFlag(ReleaseObstacles.Outage))
            OnStoreFailed();
        if (!isConclusive)
            return;
        _round = round with { HasEnded = true };
        SetVerdict(
            obstacles == ReleaseObstacles.None ? SpaceOutlook.NothingReleasable : SpaceOutlook.AwaitsCopies,
            round.LastId);
        if (Judge().Outlook == SpaceOutlook.NothingReleasable)
            report.Warn($"The volume is full, and {Exhausted}");
    }

    private static ulong LastIdOf(IReadOnlyList<SpaceDemand> demands) =>
        demands.Select(demand => demand.Id).DefaultIfEmpty().Max();

    private void SetVerdict(SpaceOutlook outlook, ulong lastId)
    {
        lock (_mutex)
            _verdict = (outlook, lastId);
    }

    private bool IsFailing() => _failures is var (_, last) && time.GetElapsedTime(last) < MaxRetryInterval;

    private (SpaceOutlook Outlook, ulong LastId) Judge()
    {
        lock (_mutex)
        {
            var silence = time.GetElapsedTime(_answeredAt);
            bool isOut = silence >= MaxOutage
                || (IsFailing() && time.GetElapsedTime(_failures!.Value.First, _failures.Value.Last) >= MaxOutage);

            // The store may be back, so each demand gets another attempt.
            ulong tried = _knownSince.Where(one => time.GetElapsedTime(one.Value) >= MaxRetryInterval)
                .Select(one => one.Key).DefaultIfEmpty().Max();
            if (isOut && tried > 0)
                return (SpaceOutlook.StoreUnavailable, tried);
            if (silence >= MaxRetryInterval || IsFailing())
                return (SpaceOutlook.AwaitsStore, 0);
            return _verdict.Outlook == SpaceOutlook.AwaitsCopies && LastIdOf(_demands) > _verdict.LastId
                ? (SpaceOutlook.Releasing, 0)
                : _verdict;
        }
    }

    /// <summary>The work for the demands up to an ID.</summary>
    /// <param name="LastId">That ID.</param>
    /// <param name="Horizon">The seq of the last change that existed when the round began.</param>
    internal sealed record Round(ulong LastId, ulong Horizon)
    {
        /// <summary>A later demand needs a new round.</summary>
        public bool HasEnded { get; init; }
    }
}
