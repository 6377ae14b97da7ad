using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;

namespace ScoutFs.Cluster.Nodes;

/// <summary>A leader that nodes of a cluster leave in peace: one that has the volume alone, or one that runs the Linux
/// module and may have no sessions with them.</summary>
/// <remarks>Whoever cannot talk with a leader must not lead beside it. What it has written to its quorum block counts,
/// as its heartbeats may not come here.</remarks>
internal static class ForeignLeader
{
    /// <summary>Finds one that may live.</summary>
    public static async ValueTask<QuorumLeader?> FindAsync(
        QuorumSnapshot snapshot, NodeParts parts, CancellationToken cancellationToken) =>
        snapshot.TryFindLeader(out var leader) && await MayLiveAsync(leader, parts, cancellationToken) ? leader : null;

    /// <summary>Whether a leader is foreign, and not known to be dead.</summary>
    public static async ValueTask<bool> MayLiveAsync(
        QuorumLeader leader, NodeParts parts, CancellationToken cancellationToken)
    {
        if (leader.IsInCluster || parts.Fencing.IsDead(leader.Rid))
            return false;
        return leader.IsAlone || !parts.Network.HearsLinux
            || !await parts.Admission.MayTalkAsync(leader.Slot.Address, cancellationToken);
    }

    /// <summary>Says who leads, and what to do.</summary>
    public static string Describe(in QuorumLeader leader, NodeParts parts)
    {
        if (leader.IsAlone)
        {
            return $"One node has the volume alone, in slot {leader.Slot}, mount {leader.Rid:x16}. "
                + "Unmount it there first.";
        }

        string way = !parts.Network.HearsLinux
            ? "stop the program that has the UDP port of this node's slot"
            : "let this node take part, in plain text, with this command there: \"setfattr -n "
                + $"{LinuxNodes.XattrName} -v 'allow {leader.Slot.AddressText}' DIR\"";
        return $"A node of Linux scoutfs leads the volume, in slot {leader.Slot}. Unmount it on the Linux nodes first, "
            + $"or {way}.";
    }
}
