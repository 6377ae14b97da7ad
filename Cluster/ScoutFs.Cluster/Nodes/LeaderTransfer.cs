using System;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Changes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Transfers leadership to another node.</summary>
/// <remarks>The leader first stops and records that, so it need not be fenced. Mounts then reconnect as after any other
/// change of leader. The successor only starts its election first, so a slow one can lose. The winner is then asked to
/// pass leadership on.</remarks>
internal static class LeaderTransfer
{
    // Covers the time from the old leader's last commit to the new one's first response, including lock recovery.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    // How long an unintended winner may wait for the successor to connect, and how often one is asked.
    private static readonly TimeSpan PassOnTimeout = TimeSpan.FromSeconds(5);
    private const int MaxPasses = 3;

    /// <summary>Transfers leadership and waits for the new leader.</summary>
    /// <param name="context">The current leader's node.</param>
    /// <param name="voter">Its voter.</param>
    /// <param name="changes">Sends its requests to later leaders.</param>
    /// <param name="own">Its slot.</param>
    /// <param name="wanted">Slot of the successor; null: any other node.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a transfer that has begun.</param>
    /// <returns>The new leader; or null and an error message.</returns>
    public static async ValueTask<(QuorumLeader? Leader, string Obstacle)> RunAsync(
        NodeContext context,
        Voter voter,
        NodeChanges changes,
        int own,
        int? wanted,
        CancellationToken cancellationToken)
    {
        using var records = context.OpenRecords();
        var (error, before) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        if (error != FsError.None)
            return (null, $"The quorum blocks cannot be read: {FsErrorTable.TextOf(error)}.");
        if (!before.TryFindLeader(out var last) || last.Rid != context.Rid)
            return (null, "This node is no longer the leader.");
        if (wanted == own)
            return (last, "");
        int[] others = [.. before.Slots.Where(other => other.Slot.Nr != own && QuorumSnapshot.HasNode(other.Block))
            .Select(static other => other.Slot.Nr)];
        if (others.Length == 0 || (wanted is { } slot && !others.Contains(slot)))
            return (null, Describe(before, wanted, others));
        voter.HandOver(wanted ?? others[0]);

        long start = context.Time.GetTimestamp();
        int passes = 0;
        while (context.Time.GetElapsedTime(start) < WaitTimeout)
        {
            if (!await context.Time.DelayAsync(context.Timing.Connect, cancellationToken))
                return (null, "The wait for the new leader was canceled.");
            (error, var now) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);

            // The FENCE event shows that the new leader is serving, not merely elected.
            if (error == FsError.None && now.TryFindLeader(out var next) && next.Term > last.Term
                && now.FencedTerm == next.Term)
            {
                if (wanted is not { } nr || next.Slot.Nr == nr || ++passes > MaxPasses
                    || !await TryPassOnAsync(context, changes, nr, cancellationToken))
                {
                    return (next, "");
                }

                (last, start) = (next, context.Time.GetTimestamp());
            }
        }

        return (null, string.Create(
            CultureInfo.InvariantCulture, $"No node became the leader within {WaitTimeout.TotalSeconds} s."));
    }

    /// <summary>Serves <see cref="AdminKind.MoveLeader"/>.</summary>
    /// <exception cref="VolumeException">No user-mode node is connected in that slot.</exception>
    public static async Task<string> PassOnAsync(NodeContext context, Participants all, ulong wanted)
    {
        using var records = context.OpenRecords();
        var (_, snapshot) = await records.ReadAllAsync(skipUnreadable: true, CancellationToken.None);
        var (slot, block) = snapshot.Slots.FirstOrDefault(one => (ulong)one.Slot.Nr == wanted);
        ulong rid = QuorumSnapshot.Event(block, QuorumEventKind.Begin).Rid;
        if (!QuorumSnapshot.HasNode(block) || !all.IsConnected(rid))
            throw new VolumeException(FsError.WouldBlock, $"The node of quorum slot {wanted} is not connected.");
        if (rid != context.Rid)
            context.HandOver(slot.Nr);
        return "";
    }

    // A leader that stops before it has responded makes the request go to its successor.
    private static async Task<bool> TryPassOnAsync(
        NodeContext context, NodeChanges changes, int wanted, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(PassOnTimeout, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        AdminMessage response;
        do
        {
            response = await changes.RequestAsync(new(AdminKind.MoveLeader, (ulong)wanted), either.Token);
        }
        while (response.IsTransient && await context.Time.DelayAsync(context.Timing.Connect, either.Token));
        return response.IsDone;
    }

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
