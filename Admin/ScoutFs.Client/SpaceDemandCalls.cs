using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Client;

/// <summary>Lets an agent make room for the applications that find the volume full.</summary>
public static class SpaceDemandCalls
{
    /// <summary>Lists the calls on all nodes that wait for free space, and answers them.</summary>
    /// <remarks>Applications wait only while an agent calls this in a loop. It returns after a new demand, or within 2
    /// seconds.</remarks>
    /// <param name="volume">The volume.</param>
    /// <param name="outlook">The answer, which lasts for 2 minutes, or until the call is canceled or the volume is
    /// disposed.</param>
    /// <param name="lastId">The last demand to which an answer applies that ends its wait.</param>
    /// <param name="recallBytes">Space that this agent needs for its recalls, which other agents may free.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task<IReadOnlyList<SpaceDemand>> PollSpaceDemandsAsync(
        this ScoutFsVolume volume,
        SpaceOutlook outlook,
        ulong lastId = 0,
        long recallBytes = 0,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(volume);
        ArgumentOutOfRangeException.ThrowIfNegative(recallBytes);
        var request = new SpaceDemandsRequest
        {
            Outlook = (Cluster.Grpc.Archive.SpaceOutlook)outlook,
            LastId = lastId,
            RecallBytes = (ulong)recallBytes,
        };
        var reply = await volume.Stub.CallAsync(volume.Stub.PollSpaceDemandsAsync, request, cancellationToken);
        return [.. reply.Demands.Select(
            static demand => new SpaceDemand { Id = demand.Id, Ino = demand.Ino, Bytes = (long)demand.Bytes })];
    }
}
