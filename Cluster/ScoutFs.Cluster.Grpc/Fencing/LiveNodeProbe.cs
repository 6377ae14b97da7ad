using System;
using System.Linq;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Transport;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Grpc.Fencing;

/// <summary>Finds running cluster nodes of a volume, for a process that is not a cluster node itself.</summary>
/// <remarks>It connects only to slots that a user-mode cluster node holds: a standalone node does not listen, and a
/// kernel-module leader stops when a connection ends without a greeting.</remarks>
internal static class LiveNodeProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns a held slot that accepts a connection, or null.</summary>
    /// <exception cref="OperationCanceledException">The probe was cancelled.</exception>
    public static async Task<QuorumSlot?> FindAsync(QuorumSnapshot quorum, CancellationToken cancellationToken)
    {
        QuorumSlot[] held = [.. quorum.Slots.Where(static slot => QuorumSnapshot.HasNode(slot.Block))
            .Select(static slot => slot.Slot)];
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Timeout);
        bool[] accepts = await Task.WhenAll(held.Select(slot => AcceptsAsync(slot, timeout.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return Array.IndexOf(accepts, true) is >= 0 and var index ? held[index] : null;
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
