using System;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>Both ends of the call <c>CompareDisks</c>. Thread-safe.</summary>
internal sealed class DiskComparisons(NodeDialer dialer)
{
    private const VolumeDisks Both = VolumeDisks.Meta | VolumeDisks.Data;

    /// <summary>Passes a request to the node.</summary>
    public static async Task<DiskComparisonResult> RespondAsync(INodeReceiver node, DiskComparison request)
    {
        int? slot = request is { HasSlot: true, Slot: < FormatConstants.QuorumSlots } ? (int)request.Slot : null;
        var response = await node.CompareDisksAsync(new DiskChallenge(request.Rid, slot, request.IsMounted)
        {
            To = request.To,
            Serial = request.Serial,
            Different = (VolumeDisks)request.Different & Both,
        });
        var result = new DiskComparisonResult { Rid = response.Rid, IsMounted = response.IsMounted };
        if (response.Missing is { } missing)
            result.Missing = (uint)missing;
        return result;
    }

    /// <summary>See <see cref="INodeNetwork.CompareDisksAsync"/>.</summary>
    /// <remarks>Each call has its own connection, because nodes compare their disks only once.</remarks>
    public async Task<DiskResponse?> SendAsync(
        QuorumSlot to, DiskChallenge challenge, CancellationToken cancellationToken)
    {
        if (!dialer.MayReach(to))
            return null;
        var request = new DiskComparison
        {
            Rid = challenge.Rid,
            IsMounted = challenge.IsMounted,
            To = challenge.To,
            Serial = challenge.Serial,
            Different = (uint)challenge.Different,
        };
        if (challenge.Slot is { } slot)
            request.Slot = (uint)slot;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(2 * NetworkTiming.Connect);
        using var channel = dialer.Open(to);
        try
        {
            using var call = new Peers.PeersClient(channel).CompareDisksAsync(
                request, new CallOptions(cancellationToken: limit.Token));
            var result = await call;
            return new(result.Rid, result.IsMounted, result.HasMissing ? (VolumeDisks)result.Missing & Both : null);
        }
        catch (Exception exception) when (exception is RpcException or OperationCanceledException)
        {
            return exception is RpcException { StatusCode: StatusCode.Unimplemented } ? default(DiskResponse) : null;
        }
    }
}
