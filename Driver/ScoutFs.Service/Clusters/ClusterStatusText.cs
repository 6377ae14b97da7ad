using System.Collections.Generic;
using System.Linq;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Service.Fencing;

namespace ScoutFs.Service.Clusters;

/// <summary>Builds the cluster section of a node's status.</summary>
internal static class ClusterStatusText
{
    /// <summary>Returns the node's current cluster status.</summary>
    /// <param name="node">The node; null while it is joining.</param>
    /// <param name="fences">The node's fence coordinator.</param>
    /// <param name="mountPoint">Where the volume is mounted.</param>
    /// <param name="joining">The node while it is joining and already votes.</param>
    /// <param name="linuxWarning">See <see cref="LinuxSpaceMonitor.Warning"/>.</param>
    public static ClusterStatus Of(
        ClusterNode? node,
        FenceCoordinator fences,
        string mountPoint,
        ClusterNode? joining = null,
        string? linuxWarning = null)
    {
        var status = new ClusterStatus
        {
            Role = (node ?? joining)?.Role?.ToString().ToLowerInvariant() ?? "",
            IsLeading = node?.IsLeading ?? false,
            IsSuspended = node?.Suspension.Length > 0,
            Term = (node ?? joining)?.CurrentTerm ?? 0,
            LeaderFault = node?.LeaderFault ?? "",
            Locks = (ulong)(node?.Mount.Locks.Count ?? 0),
            LockWaits = (ulong)(node?.Mount.Locks.WaitingCount ?? 0),
            Leader = node?.LeaderSlot is { } slot ? $"{slot.AddressText}:{slot.Port}" : "",
            Sessions = { node?.LedMembers?.Select(member => ClusterView.SessionOf(member, node)) ?? [] },
            ShareModes = node is null ? "" : node.HasShareModes ? "cluster" : "node",
            Limits = { node is null ? [] : LimitsOf(node), fences.Agent.Warnings },
        };
        if (linuxWarning is { Length: > 0 })
            status.Limits.Add(linuxWarning);
        foreach (var refused in node?.RefusedLinuxNodes ?? [])
        {
            status.RefusedLinuxNodes.Add(new Cluster.Grpc.Admin.RefusedLinuxNode
            {
                Address = refused.AddressText,
                AtMs = refused.At.ToUnixTimeMilliseconds(),
                Reason = refused.Reason,
            });
        }

        var pending = fences.Pending;
        foreach (var wait in pending)
        {
            status.Fences.Add(new Cluster.Grpc.Admin.FenceWait
            {
                Rid = wait.Request.Rid,
                Address = wait.Address,
                Reason = wait.Request.Reason.ToString(),
                SinceMs = wait.Since.ToUnixTimeMilliseconds(),
                Agent = fences.Agent.Name,
                Tries = (uint)wait.TryCount,
                LastResult = wait.Result,
                Advice = AdviceOn(wait, pending, fences.Agent.Remedy, mountPoint),
            });
        }

        return status;
    }

    /// <summary>Describes the features that are limited under the current leader.</summary>
    public static IEnumerable<string> LimitsOf(ClusterNode node)
    {
        if (node.HasShareModes)
            yield break;
        bool isLinux = node.IsLedByLinux;
        yield return "Windows share modes are enforced per node only: the leader runs "
            + (isLinux ? "the Linux module." : "an earlier release.");
        if (!isLinux)
            yield break;
        yield return "The session with the leader is neither encrypted nor authenticated.";
        yield return "The leader fences with its own agents: unresponsive nodes are not listed here.";
        yield return "Leadership cannot be transferred: the leader remains until it unmounts or fails.";
    }

    private static string AdviceOn(
        Fencing.FenceWait wait, IReadOnlyList<Fencing.FenceWait> all, string remedy, string mountPoint)
    {
        if (remedy.Length == 0 && all.Count > 1)
        {
            string rids = string.Join(' ', all.Select(static one => $"{one.Request.Rid:x16}"));
            return $"Make sure that the hosts of these {all.Count} mounts are off or have rebooted since, and then "
                + $"confirm that on any node: \"scoutfs fence {mountPoint} {rids}\".";
        }

        string command = $"\"scoutfs fence {mountPoint} {wait.Request.Rid:x16}\"";
        string other = wait.IsWanted ? "" : "This node is not the leader now, and retries when it is reelected. ";
        return other + (remedy.Length > 0
            ? $"{remedy}. Or power its host off, and then confirm that: {command}."
            : $"Make sure that its host is off or has rebooted since, and then confirm that: {command}.");
    }
}
