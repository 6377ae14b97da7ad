using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>A leader that nodes of a cluster leave in peace: one that has the volume alone, or one that runs the Linux
/// module and may have no sessions with them.</summary>
/// <remarks>Whoever cannot talk with a leader must not lead beside it. What it has written to its quorum block counts,
/// as its heartbeats may not come here.</remarks>
internal static class IncompatibleLeader
{
    /// <summary>Finds one that may live.</summary>
    public static async ValueTask<QuorumLeader?> FindAsync(
        QuorumSnapshot snapshot, NodeContext parts, CancellationToken cancellationToken) =>
        snapshot.TryFindLeader(out var leader) && await MayLiveAsync(leader, parts, cancellationToken) ? leader : null;

    /// <summary>Whether a leader is foreign, and not known to be dead.</summary>
    public static async ValueTask<bool> MayLiveAsync(
        QuorumLeader leader, NodeContext parts, CancellationToken cancellationToken)
    {
        if (leader.IsInCluster || parts.Fencing.IsDead(leader.Rid))
            return false;
        return leader.IsAlone || !parts.Network.HearsLinux
            || !await parts.Admission.MayTalkAsync(leader.Slot.Address, cancellationToken);
    }

    /// <summary>Checks whether a node may mount.</summary>
    /// <param name="snapshot">The quorum blocks.</param>
    /// <param name="parts">The node.</param>
    /// <param name="ownSlot">Its quorum slot; null: none.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    /// <returns>Empty, or an error message.</returns>
    public static async ValueTask<string> FindMountObstacleAsync(
        QuorumSnapshot snapshot, NodeContext parts, int? ownSlot, CancellationToken cancellationToken)
    {
        if (await FindAsync(snapshot, parts, cancellationToken) is { } foreign)
        {
            return await DescribeAsync(foreign, parts, cancellationToken) + (foreign.IsAlone
                ? " If it is dead, take it over."
                : " If no Linux node is running any more, see \"Beside Linux nodes\" in OPERATIONS.md.");
        }

        if (!snapshot.TryFindLeader(out var leader) || leader.IsInCluster || parts.Fencing.IsDead(leader.Rid))
            return "";

        // This node would not follow such a member if it became the leader, and would be fenced for that.
        var allowed = (await parts.Admission.GetAsync(cancellationToken)).Allowed;
        foreach (var (slot, block) in snapshot.Slots)
        {
            if (slot.Nr != ownSlot && QuorumSnapshot.HasLinux(block) && !allowed.Contains(slot.Address))
            {
                return $"The Linux node in slot {slot} is not allowed on the volume, and would fence this node if it "
                    + $"became the leader. To allow it, {await AdviseAsync(slot.Address, parts, cancellationToken)}";
            }
        }

        return "";
    }

    /// <summary>Says who leads, and what to do.</summary>
    public static async ValueTask<string> DescribeAsync(
        QuorumLeader leader, NodeContext parts, CancellationToken cancellationToken)
    {
        if (leader.IsAlone)
        {
            return $"One node has the volume alone, in slot {leader.Slot}, mount {leader.Rid:x16}. "
                + "Unmount it there first.";
        }

        string way = !parts.Network.HearsLinux
            ? "stop the program that has the UDP port of this node's slot."
            : "let this node take part, in plain text: "
                + await AdviseAsync(leader.Slot.Address, parts, cancellationToken);
        return $"A node of Linux scoutfs leads the volume, in slot {leader.Slot}. Unmount it on the Linux nodes first, "
            + $"or {way}";
    }

    // setfattr replaces the list, and a Linux node that is missing from it fences a user-mode node or is fenced by one.
    private static async ValueTask<string> AdviseAsync(
        uint address, NodeContext parts, CancellationToken cancellationToken)
    {
        var addresses = (await parts.Admission.GetAsync(cancellationToken)).Allowed.Add(address);
        using var records = parts.OpenRecords();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: true, cancellationToken);
        var slots = error == FsError.None ? snapshot.Slots : [];
        addresses = addresses.Union(slots.Where(static slot => QuorumSnapshot.WasLastUsedByLinux(slot.Block))
            .Select(static slot => slot.Slot.Address));

        // A mount without a slot leaves no trace of its kind, so all of them are listed.
        var clients = await RecordedClients.ReadAsync(parts.Meta.Open(), cancellationToken) ?? [];
        addresses = addresses.Union(clients
            .Where(client => client.Rid != parts.Rid && (client.Client.Flags & MountedClient.FlagQuorum) == 0)
            .Select(static client => client.Client.Address.Addr.Value)).Remove(0);
        return $"run \"setfattr -n {LinuxNodes.XattrName} -v '{new LinuxNodes(addresses)}' DIR && sync DIR\" on a "
            + "Linux node. The list must name every Linux node of the volume: add those that are missing.";
    }
}
