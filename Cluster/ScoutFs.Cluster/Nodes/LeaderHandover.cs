using System;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Has another node lead in place of one that does.</summary>
/// <remarks>The leader ends first and records it, so that nobody is fenced for it; mounts go on with the next leader as
/// after any other one.</remarks>
internal static class LeaderHandover
{
    // From the last commit of the one to the first answer of the other, with every mount's locks told again.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Hands over, and waits until somebody leads again.</summary>
    /// <param name="parts">The node that leads.</param>
    /// <param name="voter">Its voter.</param>
    /// <param name="own">Its slot.</param>
    /// <param name="wanted">Slot of the node that is to lead; null: any other.</param>
    /// <param name="cancellationToken">Stops waiting; what has begun goes on.</param>
    /// <returns>Who leads now; or null, and a sentence that says why.</returns>
    public static async ValueTask<(QuorumLeader? Leader, string Obstacle)> RunAsync(
        NodeContext parts, Voter voter, int own, int? wanted, CancellationToken cancellationToken)
    {
        using var records = parts.OpenRecords();
        var (error, before) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        if (error != FsError.None)
            return (null, $"The quorum blocks cannot be read: {FsErrorTable.TextOf(error)}.");
        if (!before.TryFindLeader(out var last) || last.Rid != parts.Rid)
            return (null, "This node leads no longer.");
        if (wanted == own)
            return (last, "");
        int[] others = [.. before.Slots.Where(other => other.Slot.Nr != own && QuorumSnapshot.HasNode(other.Block))
            .Select(static other => other.Slot.Nr)];
        if (others.Length == 0 || (wanted is { } slot && !others.Contains(slot)))
            return (null, Describe(before, wanted, others));
        voter.HandOver(wanted ?? others[0]);

        long start = parts.Time.GetTimestamp();
        while (parts.Time.GetElapsedTime(start) < WaitTimeout)
        {
            if (!await parts.Time.DelayAsync(parts.Timing.Connect, cancellationToken))
                return (null, "Nobody waits for the new leader any more.");
            (error, var now) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);

            // It has recorded that it serves, and not only that it was elected.
            if (error == FsError.None && now.TryFindLeader(out var next) && next.Term > last.Term
                && now.FencedTerm == next.Term)
            {
                return (next, "");
            }
        }

        return (null, string.Create(
            CultureInfo.InvariantCulture, $"No node has begun to lead within {WaitTimeout.TotalSeconds} s."));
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

        string known = $"Other nodes that could lead have slot {string.Join(", ", others)}.";
        return snapshot.Slots.Any(slot => slot.Slot.Nr == wanted)
            ? $"The node of quorum slot {wanted} does not have the volume mounted. {known}"
            : $"The volume has no quorum slot {wanted}. {known}";
    }
}
