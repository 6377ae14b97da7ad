using System;
using System.Linq;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Runtime.Liveness;

/// <summary>Finds running nodes of a volume, for a process that is not a cluster node itself. Each result is a clause
/// that gives the evidence, or null.</summary>
/// <remarks>It connects only to slots that a user-mode cluster node holds: a standalone node does not listen, and a
/// kernel-module leader stops when a connection ends without a greeting.</remarks>
public static class RunningNodes
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Whether the administrator declares that the recorded mounts write to other devices.</summary>
    public static bool IsCopy => Environment.GetEnvironmentVariable(DeadMountProof.CopyVariable) == "1";

    /// <summary>Checks all holders of a volume, unless it is a metadump or declared to be a copy.</summary>
    internal static async Task<string?> FindAsync(
        LocalMountRegistry records, VolumeHolders use, CancellationToken cancellationToken)
    {
        if (IsCopy || use.Quorum.Slots.Any(static slot => MetadumpFsid.IsMatch(slot.Block.Header.Fsid)))
            return null;
        return use.Holders.Select(holder => FindProcess(records, holder.Rid)).FirstOrDefault(static s => s is not null)
            ?? await FindListenerAsync(use, cancellationToken);
    }

    /// <summary>Checks whether a mount runs on this host.</summary>
    internal static string? FindProcess(LocalMountRegistry records, ulong rid) =>
        records.IsRunning(rid) ? $"the process of mount {rid:x16} is still running on this host" : null;

    /// <summary>Checks whether a held slot accepts a connection.</summary>
    /// <exception cref="OperationCanceledException">The probe was cancelled.</exception>
    internal static async Task<string?> FindListenerAsync(VolumeHolders use, CancellationToken cancellationToken)
    {
        QuorumSlot[] held = [.. use.Quorum.Slots
            .Where(slot => QuorumSnapshot.HasNode(slot.Block) && use.Holders.Any(holder => holder.Slot == slot.Slot.Nr))
            .Select(static slot => slot.Slot)];
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Timeout);
        bool[] accepts = await Task.WhenAll(held.Select(slot => AcceptsAsync(slot, timeout.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return Array.IndexOf(accepts, true) is >= 0 and var index && held[index] is var live
            ? $"the cluster node in slot {live.Nr} is running: {live.AddressText}:{live.Port} accepts connections"
            : null;
    }

    private static async Task<bool> AcceptsAsync(QuorumSlot slot, CancellationToken cancellationToken)
    {
        using var client = new TcpClient(AddressFamily.InterNetwork);
        try
        {
            await client.ConnectAsync(PeerAddresses.EndPointOf(slot), cancellationToken);
            return true;
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
