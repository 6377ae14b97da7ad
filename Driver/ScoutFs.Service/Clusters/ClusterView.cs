using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Hosting;
using ScoutFs.Service.Fencing;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Clusters;

/// <summary>Cluster-wide admin operations, run on one node.</summary>
internal static class ClusterView
{
    /// <summary>Lists all mounts of the volume.</summary>
    /// <exception cref="NodeException">They cannot be read.</exception>
    public static async Task<SessionsReply> ListSessionsAsync(ClusterNode node, CancellationToken cancellationToken)
    {
        var members = await node.ListMembersAsync(cancellationToken) ?? throw new NodeException(
            "The mounts of the volume cannot be read at the moment. Try again, or check the node with "
            + "\"scoutfs status\".");
        return new SessionsReply { Sessions = { members.Select(member => SessionOf(member, node)) } };
    }

    /// <summary>Converts a cluster member to its admin API form.</summary>
    public static Session SessionOf(ClusterMember member, ClusterNode node)
    {
        var session = new Session
        {
            Rid = member.Rid,
            Address = TextOf(member.Address),
            IsVoter = member.IsVoter,
            IsLeading = member.IsLeading,
            IsOwn = member.Rid == node.Rid,
            State = member.IsConnected switch
            {
                null => SessionState.Unspecified,
                true => SessionState.Connected,
                false => SessionState.Disconnected,
            },
        };
        if (member.Age is { } age)
            session.AgeSeconds = (ulong)age.TotalSeconds;
        return session;
    }

    /// <summary>Records an administrator's confirmation that a mount is dead, and sends it to the other
    /// nodes.</summary>
    /// <exception cref="NodeException">The mount is unknown or alive, or this node cannot tell.</exception>
    public static async Task ConfirmAsync(
        ClusterNode node,
        FenceCoordinator fences,
        FenceExchange exchange,
        ulong rid,
        CancellationToken cancellationToken)
    {
        // A former leader may have no mounted client item.
        bool isAwaited = fences.Waits.Concat(fences.Pending).Any(wait => wait.Request.Rid == rid);
        if (!isAwaited && (await ListSessionsAsync(node, cancellationToken)).Sessions.All(known => known.Rid != rid))
        {
            throw new NodeException(
                $"The volume has no mount {rid:x16}. \"scoutfs status\" lists the mounts that wait to be fenced.");
        }

        var responders = await exchange.RefreshAsync(cancellationToken);
        if (await node.FindSignOfLifeAsync(rid, cancellationToken) is { Length: > 0 } sign)
            throw new NodeException($"Mount {rid:x16} is alive: {sign}. Unmount it on its host.");
        if (responders.Any(reply => reply.Report.Rid == rid || reply.Report.Connected.Contains(rid))
            || fences.Ledger.TimeSinceSeen(rid) < FenceLedger.LivenessWindow)
        {
            throw new NodeException(
                $"Mount {rid:x16} is alive: it has just been in contact with this node or the leader. Unmount it on "
                + "its host, or try again if you have just powered that host off.");
        }

        if (node.FollowedSlot is { } leader && responders.All(reply => reply.Slot != leader))
        {
            throw new NodeException(
                $"Only the leader can tell whether mount {rid:x16} is still connected, and it does not report to this "
                + $"node. Confirm it on the node of quorum slot {leader.Nr} at {leader.AddressText}.");
        }

        if (!fences.Confirm(rid))
            throw new NodeException($"Mount {rid:x16} is alive: its process is running on this host. Unmount it.");
        await exchange.AnnounceAsync(responders.Select(static reply => reply.Slot));
    }

    /// <summary>Transfers leadership and waits for the new leader.</summary>
    /// <exception cref="NodeException">The transfer is not possible; the message gives the reason.</exception>
    public static async Task<LeaderReply> MoveLeaderAsync(
        ClusterNode node, int? slot, CancellationToken cancellationToken)
    {
        if (node is { IsLedByLinux: true, FollowedSlot: { } linux })
        {
            throw new NodeException(
                $"The leader at {linux.AddressText} runs the Linux module, which cannot transfer leadership. Unmount "
                + "the volume there to let the others elect a leader.");
        }

        if (!node.IsLeading)
        {
            throw new NodeException(node.FollowedSlot is { } other
                ? $"This node is not the leader. Run the command on the node of quorum slot {other.Nr} at "
                    + $"{other.AddressText}, which \"scoutfs status\" shows as the leader."
                : LeaderChannel.NoLeader);
        }

        var (leader, obstacle) = await node.HandOverAsync(slot, cancellationToken);
        return leader is { } now
            ? new LeaderReply
            {
                Slot = (uint)now.Slot.Nr,
                Address = now.Slot.AddressText,
                Rid = now.Rid,
                Term = now.Term,
                Obstacle = obstacle,
            }
            : throw new NodeException(obstacle);
    }

    private static string TextOf(in InetAddress address) => address.Family == InetAddress.FamilyIPv4
        ? QuorumSlot.TextOf(address.Addr)
        : "";
}
