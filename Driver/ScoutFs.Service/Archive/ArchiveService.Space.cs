using System;
using System.Linq;
using System.Threading.Tasks;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Volume.Primitives;
using EngineOutlook = ScoutFs.Volume.Mounting.SpaceOutlook;

namespace ScoutFs.Service.Archive;

/// <content>Demands for free space.</content>
internal sealed partial class ArchiveService
{
    private static readonly TimeSpan MaxIdlePoll = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxBusyPoll = TimeSpan.FromMilliseconds(50);

    /// <inheritdoc/>
    public override Task<SpaceDemandsReply> PollSpaceDemands(SpaceDemandsRequest request, ServerCallContext context) =>
        RunAsync(context, async volume =>
        {
            if (request.Outlook == SpaceOutlook.Unspecified || !Enum.IsDefined(request.Outlook))
                throw ArchiveFailure.Of(FsError.Invalid, "State a valid outlook.");
            var waits = volume.Fs.SpaceWaits;
            var disconnected = context.GetHttpContext().Features.GetRequiredFeature<IConnectionLifetimeFeature>()
                .ConnectionClosed;
            waits.Demands.Answer((EngineOutlook)request.Outlook, request.LastId, disconnected);
            if (request.RecallBytes > 0)
                _ = await waits.AnnounceAsync(0, request.RecallBytes, volume.Cancelled);
            var timeout = waits.Demands.List(out var next).Exists(static demand => demand.Ino != 0)
                ? MaxBusyPoll
                : MaxIdlePoll;
            await next.WaitAsync(timeout, time, volume.Cancelled)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (volume.Cancelled.IsCancellationRequested)
                waits.Demands.Answer(EngineOutlook.None, 0, disconnected);
            volume.Cancelled.ThrowIfCancellationRequested();
            var demands = waits.Demands.List(out _).Select(
                static demand => new SpaceDemand { Id = demand.Id, Ino = demand.Ino, Bytes = demand.Bytes });
            return new SpaceDemandsReply { Demands = { demands } };
        });
}
