using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Detects a leader that cluster nodes must not depose: a standalone mount, or a kernel-module node that is
/// not allowed to have sessions with them.</summary>
/// <remarks>Electing another leader would cause split brain. Detection uses the quorum blocks, because that leader's
/// heartbeats may not reach this node.</remarks>
internal static class IncompatibleLeader
{
    /// <summary>Finds an incompatible leader that may still be running.</summary>
    public static async ValueTask<QuorumLeader?> FindAsync(
        QuorumSnapshot snapshot, NodeContext context, CancellationToken cancellationToken) =>
        snapshot.TryFindLeader(out var leader) && await MayLiveAsync(leader, context, cancellationToken)
            ? leader
            : null;

    /// <summary>Whether a leader is incompatible and not known to be dead.</summary>
    public static async ValueTask<bool> MayLiveAsync(
        QuorumLeader leader, NodeContext context, CancellationToken cancellationToken)
    {
        if (leader.IsInCluster || context.Fencing.IsDead(leader.Rid))
            return false;
        return leader.IsStandalone || !context.Network.HearsLinux
            || !await context.Admission.MayTalkAsync(leader.Rid, leader.Slot.Address, cancellationToken);
    }

    /// <summary>Checks whether a node may mount.</summary>
    /// <param name="snapshot">The quorum blocks.</param>
    /// <param name="context">The node.</param>
    /// <param name="ownSlot">Its quorum slot; null: none.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    /// <returns>Empty, or an error message.</returns>
    public static async ValueTask<string> FindMountObstacleAsync(
        QuorumSnapshot snapshot, NodeContext context, int? ownSlot, CancellationToken cancellationToken)
    {
        if (await FindAsync(snapshot, context, cancellationToken) is { } foreign)
        {
            return await DescribeAsync(foreign, context, cancellationToken) + (foreign.IsStandalone
                ? " " + StandaloneNode.TakeOverAdvice
                : " If no Linux node is running any more, see docs/how-to/join-a-kernel-cluster.md.");
        }

        if (!snapshot.TryFindLeader(out var leader) || leader.IsInCluster || context.Fencing.IsDead(leader.Rid))
            return "";

        // This node would not follow such a member if it became the leader, and would be fenced for that.
        var allowed = (await context.Admission.GetAsync(cancellationToken)).Allowed;
        foreach (var (slot, block) in snapshot.Slots)
        {
            if (slot.Nr != ownSlot && QuorumSnapshot.HasLinux(block) && !allowed.Contains(slot.Address))
            {
                return $"The Linux node in slot {slot} is not allowed on the volume, and would fence this node if it "
                    + $"became the leader. To allow it, {await AdviseAsync(slot.Address, context, cancellationToken)}";
            }
        }

        return "";
    }

    /// <summary>Returns an error message that names the leader and the next step.</summary>
    public static async ValueTask<string> DescribeAsync(
        QuorumLeader leader, NodeContext context, CancellationToken cancellationToken)
    {
        if (leader.IsStandalone)
        {
            return $"The volume is mounted in standalone mode, in slot {leader.Slot}, mount {leader.Rid:x16}. "
                + "Unmount it there first.";
        }

        string way = !context.Network.HearsLinux
            ? "stop the process that is using the UDP port of this node's slot."
            : "let this node join without TLS: "
                + await AdviseAsync(leader.Slot.Address, context, cancellationToken);
        return $"The leader is a Linux scoutfs node, in slot {leader.Slot}. Unmount the volume on the Linux nodes "
            + $"first, or {way}";
    }

    // setfattr replaces the list, and a Linux node that is missing from it fences a user-mode node or is fenced by one.
    private static async ValueTask<string> AdviseAsync(
        uint address, NodeContext context, CancellationToken cancellationToken)
    {
        var addresses = (await context.Admission.GetAsync(cancellationToken)).Allowed.Add(address);
        using var records = context.OpenRecords();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: true, cancellationToken);
        var slots = error == FsError.None ? snapshot.Slots : [];
        addresses = addresses.Union(slots.Where(static slot => QuorumSnapshot.WasLastUsedByLinux(slot.Block))
            .Select(static slot => slot.Slot.Address));

        // The volume does not record whether a mount without a slot runs the kernel module, so list them all.
        var clients = await RecordedClients.ReadAsync(context.Meta.Open(), cancellationToken) ?? [];
        addresses = addresses.Union(clients
            .Where(client => client.Rid != context.Rid && (client.Client.Flags & MountedClient.FlagQuorum) == 0)
            .Select(static client => client.Client.Address.Addr.Value)).Remove(0);
        return $"run \"setfattr -n {LinuxNodes.XattrName} -v '{new LinuxNodes(addresses)}' DIR && sync DIR\" on a "
            + "Linux node. The list must name every Linux node of the volume: add those that are missing.";
    }
}
