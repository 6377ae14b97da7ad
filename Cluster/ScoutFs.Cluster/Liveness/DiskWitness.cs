using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Liveness;

/// <summary>Breaks the tie between two quorum slots through the metadata disk.</summary>
/// <remarks>
/// <para>One vote elects a leader there, so after a partition each node could fence the other. A leader without contact
/// to the other slot therefore keeps rewriting its quorum block. The other node neither starts an election nor fences
/// it until that block has been unchanged for <see cref="Silence"/>. In turn, a leader fences only while its last
/// write is younger than <see cref="Tenure"/>, which is shorter, and a read after that write showed no successor.
/// </para>
/// <para>Thread-safe.</para>
/// </remarks>
/// <param name="context">The node.</param>
/// <param name="other">The other quorum slot.</param>
internal sealed class DiskWitness(NodeEnvironment context, int other)
{
    // Silence accumulates only between reads that follow each other closely, so an outage of the array adds none.
    private static readonly TimeSpan MaxGap = TimeSpan.FromMilliseconds(500);

    // Longer than the other node needs to be elected.
    private static readonly TimeSpan HoldBack = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan FirstPoll = TimeSpan.FromMilliseconds(10);

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private QuorumBlock _block;
    private long? _readAt;
    private TimeSpan _unchanged;
    private long? _fenceFailedAt;

    /// <summary>The other quorum slot.</summary>
    public int Other => other;

    /// <summary>Whether a mount had the other slot at the last read. It may have crashed.</summary>
    public bool IsOtherTaken
    {
        get
        {
            lock (_mutex)
                return QuorumLiveness.IsTaken(_block);
        }
    }

    /// <summary>Whether the other node should be elected next. This one could not fence it, perhaps because this host
    /// has lost its whole network.</summary>
    public bool IsOthersTurn
    {
        get
        {
            lock (_mutex)
                return _fenceFailedAt is { } at && context.Time.GetElapsedTime(at) < HoldBack && _unchanged < Silence;
        }
    }

    private TimeSpan Silence => context.Timing.Heartbeat * 3 / 4;

    private TimeSpan Tenure => context.Timing.Heartbeat / 2;

    /// <summary>Records the result of a successful read of all quorum blocks.</summary>
    /// <param name="snapshot">The blocks.</param>
    /// <param name="start">Timestamp from before the read.</param>
    public void Observe(QuorumSnapshot snapshot, long start)
    {
        if (snapshot.Slots.FirstOrDefault(slot => slot.Slot.Nr == other) is not ({ Port: > 0 }, var block))
            return;
        lock (_mutex)
        {
            // A concurrent read may be overtaken.
            if (_readAt > start && block.WriteNr.Value <= _block.WriteNr.Value)
                return;
            if (_readAt is { } last && block.WriteNr == _block.WriteNr)
                _unchanged += TimeSpan.FromTicks(
                    Math.Min(context.Time.GetElapsedTime(last, start).Ticks, MaxGap.Ticks));
            else
                _unchanged = default;
            (_block, _readAt) = (block, context.Time.GetTimestamp());
        }
    }

    /// <summary>Whether a leader may still be rewriting its quorum block, and may therefore fence this node.</summary>
    public bool MayBeRunning(in QuorumLeader leader)
    {
        lock (_mutex)
        {
            return leader.IsInCluster && QuorumSnapshot.Event(_block, QuorumEventKind.Begin).Rid == leader.Rid
                && _unchanged < Silence;
        }
    }

    /// <summary>Fences a mount, for as long as the other node cannot have begun to fence this one.</summary>
    /// <param name="request">The mount.</param>
    /// <param name="term">This leader's term.</param>
    /// <param name="cancellationToken">Cancels the fence.</param>
    /// <returns>False if the fence failed, or this node may have a successor.</returns>
    /// <exception cref="OperationCanceledException">The fence was canceled.</exception>
    public async Task<bool> FenceAsync(FenceRequest request, ulong term, CancellationToken cancellationToken)
    {
        using var records = context.OpenRecords();
        var left = await ConfirmAsync(records, term, cancellationToken);
        if (left == TimeSpan.Zero)
            return false;
        using var lapse = new CancellationTokenSource(left, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(lapse.Token, cancellationToken);
        var renewing = RenewAsync(records, term, lapse, either.Token);
        bool isFenced = false;
        try
        {
            return isFenced = await context.Fencing.FenceAsync(request, either.Token);
        }
        finally
        {
            Stop(lapse);
            await renewing;
            lock (_mutex)
                _fenceFailedAt = isFenced ? _fenceFailedAt : context.Time.GetTimestamp();
        }
    }

    // Not CancelAsync, which would resume the waiters on thread pool threads.
    private static void Stop(CancellationTokenSource source) => source.Cancel();

    private async Task RenewAsync(
        QuorumRecords records, ulong term, CancellationTokenSource lapse, CancellationToken cancellationToken)
    {
        while (await context.Time.DelayAsync(Tenure / 8, cancellationToken))
            lapse.CancelAfter(await ConfirmAsync(records, term, cancellationToken));
    }

    // Writes before it reads. The other node records ELECT before it reads, so at least one of the two sees the other.
    // Returns how long this node may fence; zero if it has a successor, or after a cancellation.
    private async Task<TimeSpan> ConfirmAsync(QuorumRecords records, ulong term, CancellationToken cancellationToken)
    {
        var poll = FirstPoll;
        long? last = context.Pulse.WrittenAt;
        context.Pulse.Trigger();
        while (await context.Time.DelayAsync(poll, cancellationToken))
        {
            poll = TimeSpan.FromTicks(Math.Min(poll.Ticks * 2, context.Timing.Connect.Ticks));
            if (context.Pulse.WrittenAt is { } written && written != last)
            {
                long start = context.Time.GetTimestamp();
                var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
                if (error == FsError.None)
                    Observe(snapshot, start);
                if (snapshot.HasElectedAfter(term))
                    break;
                var left = Tenure - context.Time.GetElapsedTime(written);
                if (error == FsError.None && left > TimeSpan.Zero)
                    return left;
                last = written;
            }

            if (poll == context.Timing.Connect)
                context.Pulse.Trigger();
        }

        return TimeSpan.Zero;
    }
}
