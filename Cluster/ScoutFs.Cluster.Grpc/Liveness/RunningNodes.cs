using System;
using System.Linq;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Transport;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Liveness;

/// <summary>Finds running nodes of a volume, for a process that is not a cluster node itself. Each result is a clause
/// that gives the evidence, or null.</summary>
/// <remarks>It connects only to slots that a user-mode cluster node holds: a standalone node does not listen, and a
/// kernel-module leader stops when a connection ends without a greeting.</remarks>
public static class RunningNodes
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Whether the administrator declares that the recorded mounts write to other devices.</summary>
    public static bool IsCopy => Environment.GetEnvironmentVariable(DeadMountProof.CopyVariable) == "1";

    /// <summary>Checks all holders that are still readable on a volume that may be corrupt.</summary>
    /// <param name="records">Mounts of this host.</param>
    /// <param name="meta">Metadata device; only read.</param>
    /// <param name="data">Data device, whose super block lists the slots if the other one is lost.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    public static async Task<string?> FindAsync(
        LocalMountRegistry records, IBlockDevice meta, IBlockDevice data, CancellationToken cancellationToken)
    {
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(meta, cancellationToken);
        if (error != FsError.None)
            (error, super, _) = await SmallBlocks.ReadSuperAsync(data, cancellationToken);
        if (error != FsError.None || IsCopy || MetadumpFsid.IsMatch(super.Header.Fsid))
            return null;
        var (_, use) = await StandaloneOwnership.InspectAsync(meta, cancellationToken);
        if (use is null)
        {
            using var blocks = new QuorumRecords(meta, super);
            use = VolumeHolders.Of((await blocks.ReadAllAsync(skipUnreadable: true, cancellationToken)).Snapshot, []);
        }

        return use.Holders.Select(holder => FindProcess(records, holder.Rid)).FirstOrDefault(static s => s is not null)
            ?? await FindListenerAsync(use.Quorum, cancellationToken);
    }

    /// <summary>Checks whether a mount runs on this host.</summary>
    internal static string? FindProcess(LocalMountRegistry records, ulong rid) =>
        records.IsRunning(rid) ? $"the process of mount {rid:x16} is still running on this host" : null;

    /// <summary>Checks whether a held slot accepts a connection.</summary>
    /// <exception cref="OperationCanceledException">The probe was cancelled.</exception>
    internal static async Task<string?> FindListenerAsync(QuorumSnapshot quorum, CancellationToken cancellationToken)
    {
        QuorumSlot[] held = [.. quorum.Slots.Where(static slot => QuorumSnapshot.HasNode(slot.Block))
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
