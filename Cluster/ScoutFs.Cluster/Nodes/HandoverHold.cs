using System;
using System.Globalization;
using System.Linq;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Reserves the election after a transfer of leadership for the successor.</summary>
/// <remarks>
/// <para>Invariant: while a handover is open, only its successor starts elections and receives votes. The former leader
/// opens it with its STOP event. Every voter reads the quorum blocks before it starts an election, so none can miss it,
/// whichever messages are late or lost.</para>
/// <para>A voter's hold ends with the first heartbeat of a later term, on evidence that the successor is gone, or after
/// <see cref="Limit"/>. It only withholds candidacies and votes, so the safety of elections does not depend on it.
/// </para>
/// <para>Only the voter's loop may call it, except for <see cref="Limit"/> and <see cref="FailureSince"/>.</para>
/// </remarks>
/// <param name="context">The node.</param>
internal sealed class HandoverHold(NodeContext context)
{
    private readonly long _createdAt = context.Time.GetTimestamp();
    private Handover? _open;
    private TimeSpan _openedAt;
    private TimeSpan _changedAt;
    private ulong _writeNr;
    private ulong _watchedRid;
    private ulong _leaderTerm;
    private volatile Failure? _failure;

    /// <summary>The longest time for which a running successor may keep the volume without a leader.</summary>
    public TimeSpan Limit => 2 * context.Timing.Heartbeat;

    /// <summary>The only slot that may start an election; null: any.</summary>
    public int? Successor => _open?.To;

    /// <summary>Bit n: slot n gets no vote.</summary>
    public ushort Excluded => _open is { } open ? (ushort)~(1 << open.To) : default;

    /// <summary>A clause that says why the handover of the last known leader has failed; empty if none has.</summary>
    public string LastFailure => FailureSince(_leaderTerm);

    // This clock runs during storage faults too: the fault may be permanent, and affect only the successor.
    private TimeSpan Now => context.Time.GetElapsedTime(_createdAt);

    /// <summary>A clause that says why a handover in this term or a later one has failed; empty if none has.</summary>
    public string FailureSince(ulong term) => _failure is { } failure && failure.Term >= term ? failure.Reason : "";

    /// <summary>Begins to hold for a recorded handover, unless it has ended already.</summary>
    public void Open(Handover handover)
    {
        if (handover == _open || handover.Term < _leaderTerm || handover.Term <= _failure?.Term)
            return;
        _open = handover;
        _openedAt = _changedAt = Now;
    }

    /// <summary>Records that a term has a leader, which ends the handovers of earlier terms.</summary>
    public void OnLeader(ulong term)
    {
        _leaderTerm = Math.Max(_leaderTerm, term);
        if (_open?.Term < term)
            Close();
    }

    /// <summary>Applies the message or the timeout of the voter's next step.</summary>
    public void Step(QuorumMessage? message)
    {
        if (message is { Kind: QuorumMessageKind.Heartbeat } heartbeat)
            OnLeader(heartbeat.Term);
        if (_open is not { } open)
            return;

        // The former leader has held for the longest time. Others may have read its record much later.
        if (message is { Kind: QuorumMessageKind.RequestVote } request && request.From == open.From
            && request.Term > open.Term)
        {
            Fail(open, "was abandoned by the former leader");
        }
        else if (Now - _openedAt >= Limit)
        {
            Fail(open, $"got no majority within {TextOf(Limit)}");
        }
    }

    /// <summary>Applies a successful read of all quorum blocks.</summary>
    /// <param name="snapshot">The blocks.</param>
    /// <param name="start">Timestamp from before the read.</param>
    public void Observe(QuorumSnapshot snapshot, long start)
    {
        if (snapshot.FindHandover() is { } found)
            Open(found);
        else
            Close();
        if (_open is not { } open)
            return;
        var (_, block) = snapshot.Slots.FirstOrDefault(one => one.Slot.Nr == open.To);

        // A voter without a leader keeps rewriting its block.
        if (block.WriteNr != _writeNr)
            (_writeNr, _changedAt) = (block.WriteNr, Now);
        _watchedRid = QuorumSnapshot.Event(block, QuorumEventKind.Begin).Rid;
        if (!QuorumSnapshot.HasNode(block))
        {
            Fail(open, "has unmounted");
        }
        else if (context.Exits.HasExited(_watchedRid, hasSlot: true))
        {
            // The next leader needs this evidence too.
            _watchedRid = 0;
            Fail(open, "has exited");
        }
        else if (Now - context.Time.GetElapsedTime(start) - _changedAt >= context.Timing.Heartbeat)
        {
            Fail(open, $"was unresponsive for {TextOf(context.Timing.Heartbeat)}");
        }
    }

    private static string TextOf(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds} s");

    private void Fail(Handover open, string predicate)
    {
        _failure = new(open.Term, $"the successor in slot {open.To} {predicate}");
        Close();
    }

    // A watch has a limited number of probes, so the next leader must not inherit this one.
    private void Close()
    {
        if (_watchedRid != 0)
            context.Exits.Unwatch(_watchedRid);
        (_open, _watchedRid) = (null, 0);
    }

    private sealed record Failure(ulong Term, string Reason);
}
