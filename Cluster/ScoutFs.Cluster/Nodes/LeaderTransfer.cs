using System;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Transfers leadership to another node.</summary>
/// <remarks>The leader first stops and records that, so it need not be fenced. Mounts then reconnect as after any other
/// change of leader. <see cref="HandoverHold"/> reserves the election for the successor.</remarks>
internal static class LeaderTransfer
{
    // Covers an ordinary election after the hold has ended, and the new leader's start.
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Transfers leadership and waits for the new leader.</summary>
    /// <param name="context">The current leader's node.</param>
    /// <param name="voter">Its voter.</param>
    /// <param name="leadership">Its terms.</param>
    /// <param name="wanted">Slot of the successor; null: any other node.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a transfer that has begun.</param>
    /// <returns>The new leader, or null; and an error message unless that is the requested one.</returns>
    public static async ValueTask<(QuorumLeader? Leader, string Obstacle)> RunAsync(
        NodeContext context, Voter voter, Leadership leadership, int? wanted, CancellationToken cancellationToken)
    {
        using var records = context.OpenRecords();
        long start = context.Time.GetTimestamp();
        do
        {
            var (error, before) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
            if (error != FsError.None)
                return (null, Unreadable(error));
            if (!before.TryFindLeader(out var last) || last.Rid != context.Rid)
                return (null, "This node is no longer the leader.");
            if (wanted == last.Slot.Nr)
                return (last, "");
            var others = before.Slots.Where(other => other.Slot != last.Slot && QuorumSnapshot.HasNode(other.Block))
                .Select(static other => (other.Slot.Nr, QuorumSnapshot.Event(other.Block, QuorumEventKind.Begin).Rid))
                .ToArray();
            var eligible = Array.FindAll(others, other => wanted is null || other.Nr == wanted);
            if (eligible.Length == 0)
                return (null, Describe(before, wanted, [.. others.Select(static other => other.Nr)]));

            if (await FindUnlistedAsync(context, leadership.Term, cancellationToken) is { } unlisted)
            {
                return (null, $"The kernel-module node at {QuorumSlot.TextOf(unlisted)} is mounted but no longer "
                    + "allowed, so a new leader could fence it. First unmount it, or allow it again with \"scoutfs "
                    + "cluster restore-settings\" or \"scoutfs linux-nodes\".");
            }

            // The volume would be without a leader for as long as the voters wait for a successor that has failed.
            if (Array.FindAll(eligible, other => leadership.Term?.Sessions?.IsConnected(other.Rid) == true)
                is [var chosen, ..])
            {
                int successor = voter.HandOver(last.Term, chosen.Nr);
                return wanted is null || wanted == successor
                    ? await WaitAsync(
                        context, voter.Hold, new(last.Slot.Nr, successor, last.Term), wanted, cancellationToken)
                    : (null, $"Another command is already transferring leadership to quorum slot {successor}.");
            }

            if (!await context.Time.DelayAsync(context.Timing.Connect, cancellationToken))
                return (null, "The transfer was canceled before it began.");
        }
        while (context.Time.GetElapsedTime(start) < context.Timing.Heartbeat);

        string missing = wanted is null
            ? "No other node with a quorum slot is"
            : $"The node of quorum slot {wanted} is not";
        return (null, $"{missing} connected, so this node remains the leader. See \"scoutfs cluster sessions\".");
    }

    // The backup does not count here, because a successor that runs an earlier release ignores it.
    private static async ValueTask<uint?> FindUnlistedAsync(
        NodeContext context, LeaderTerm? term, CancellationToken cancellationToken)
    {
        if (term is not { Leader: { } leader, Sessions: { } sessions })
            return null;
        foreach (var (rid, client) in leader.Commit.Stable.Clients)
        {
            uint address = client.Address.Addr;
            if (sessions.Find(rid)?.Features == LinkFeatures.None
                && await context.Admission.IsWithdrawnAsync(address, cancellationToken))
            {
                return address;
            }
        }

        return null;
    }

    private static async ValueTask<(QuorumLeader? Leader, string Obstacle)> WaitAsync(
        NodeContext context, HandoverHold hold, Handover handover, int? wanted, CancellationToken cancellationToken)
    {
        using var records = context.OpenRecords();
        var timeout = hold.Limit + ElectionTimeout;
        long start = context.Time.GetTimestamp();
        while (context.Time.GetElapsedTime(start) < timeout)
        {
            if (!await context.Time.DelayAsync(context.Timing.Connect, cancellationToken))
                return (null, "The wait for the new leader was canceled.");
            var (error, now) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
            if (error == FsError.Isolated)
                return (null, Unreadable(error));

            // The FENCE event shows that the new leader is serving, not merely elected.
            if (error != FsError.None || !now.TryFindLeader(out var next) || next.Term <= handover.Term
                || now.FencedTerm != next.Term)
            {
                continue;
            }

            if (wanted is null ? next.Slot.Nr != handover.From : next.Slot.Nr == wanted)
                return (next, "");
            string failure = $"The transfer failed: {Explain(hold, handover, now)}.";
            return wanted is null ? (null, $"{failure} This node is the leader again.") : (next, failure);
        }

        string cause = hold.FailureSince(handover.Term) is { Length: > 0 } clause ? $": {clause}" : "";
        return (null, string.Create(
            CultureInfo.InvariantCulture,
            $"No node became the leader within {timeout.TotalSeconds} s{cause}. See \"scoutfs status\"."));
    }

    private static string Explain(HandoverHold hold, Handover handover, QuorumSnapshot now)
    {
        if (hold.FailureSince(handover.Term) is { Length: > 0 } failure)
            return failure;
        var (_, block) = now.Slots.FirstOrDefault(one => one.Slot.Nr == handover.To);
        return QuorumSnapshot.Event(block, QuorumEventKind.Elect).Term > handover.Term
            ? $"the successor in slot {handover.To} was elected, but did not remain the leader; its log says why"
            : $"another voter did not wait for the successor in slot {handover.To}. It runs the kernel module or an "
                + "earlier release, or the heartbeats timed out before this node had stopped";
    }

    private static string Unreadable(FsError error) =>
        $"The quorum blocks cannot be read: {FsErrorTable.TextOf(error)}.";

    private static string Describe(QuorumSnapshot snapshot, int? wanted, int[] others)
    {
        int[] linux = [.. snapshot.Slots.Where(static slot => QuorumSnapshot.HasLinux(slot.Block))
            .Select(static slot => slot.Slot.Nr)];
        if (wanted is { } nr ? linux.Contains(nr) : linux.Length > 0)
        {
            return $"The node of quorum slot {wanted ?? linux[0]} runs the Linux module, and leadership can only be "
                + "transferred to a user-mode node. Unmount this node to let the others elect a leader.";
        }

        if (others.Length == 0)
        {
            return linux.Length == 0
                ? "No other node with a quorum slot has the volume mounted."
                : "No other user-mode node with a quorum slot has the volume mounted.";
        }

        string known = $"Slots of other nodes that can become the leader: {string.Join(", ", others)}.";
        return snapshot.Slots.Any(slot => slot.Slot.Nr == wanted)
            ? $"The node of quorum slot {wanted} does not have the volume mounted. {known}"
            : $"The volume has no quorum slot {wanted}. {known}";
    }
}
