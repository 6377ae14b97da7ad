using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Hosting;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Logging;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Service.Clusters;

/// <summary><c>--take-over -o cluster</c>: confirms all mounts that the volume records.</summary>
/// <remarks>User-mode cluster nodes refute that by their reports. Kernel-module and standalone nodes do not report,
/// so this node first listens for their election messages and heartbeats.</remarks>
internal static class TakeOver
{
    // A leader sends ten heartbeats a second, and a voter without a leader asks for votes about three times.
    private static readonly TimeSpan ListenTime = TimeSpan.FromSeconds(3);

    /// <summary>Confirms the mounts, unless a kernel-module node may be running.</summary>
    /// <returns>False: nothing is confirmed, and the node must join as it does without the option.</returns>
    /// <exception cref="NodeException">A standalone node is running.</exception>
    public static async Task<bool> ConfirmHoldersAsync(
        IBlockDevice meta,
        GrpcNodeNetwork network,
        FenceCoordinator fences,
        TimeProvider time,
        ILogger log,
        CancellationToken cancellationToken)
    {
        if (await StandaloneOwnership.InspectAsync(meta, cancellationToken) is not { Use: { } use })
            return false;
        var linux = use.Quorum.Slots.Where(static slot => QuorumSnapshot.HasLinux(slot.Block)).ToArray();
        bool isStandalone = use.Quorum.TryFindLeader(out var leader) && leader.IsStandalone;
        if (linux.Length > 0 && (network.OwnSlot is null || !network.HearsLinux))
        {
            log.TakeOverIgnored("without a quorum slot and its UDP port, this node cannot hear kernel-module nodes");
            return false;
        }

        if (linux.Length > 0 || isStandalone)
            await Task.Delay(ListenTime, time, cancellationToken);
        if (isStandalone && network.HasOverheard(leader.Slot))
        {
            throw new NodeException(
                $"--take-over is refused: mount {leader.Rid:x16} in slot {leader.Slot} is alive and sending "
                + "heartbeats. It has the volume in standalone mode. Unmount it on its host.");
        }

        if (linux.Any(slot => network.HasOverheard(slot.Slot)))
        {
            log.TakeOverIgnored("a kernel-module node of the volume is alive and sending election messages");
            return false;
        }

        foreach (var holder in use.Holders)
        {
            if (!fences.Confirm(holder.Rid, DeathClaimKind.TakeOver))
                log.ConfirmationRefuted(holder.Rid);
        }

        return true;
    }
}
