using System;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Hosting;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Logging;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Changes;

/// <summary>Replaces the fence agent of a running node when the volume stores another method or timeout.</summary>
/// <remarks>Any method proves that a mount is dead, so nodes may differ for a moment. SCSI reservations are the
/// exception: they must exist before a node writes.</remarks>
internal sealed class FenceMethod(
    MountConfiguration plan, FenceCoordinator fences, GrpcNodeNetwork network, IBlockDevice meta, ILogger log)
{
    private volatile TaskCompletionSource _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates the agent that options select.</summary>
    public required Func<NodeOptions, IFenceAgent> CreateAgent { get; init; }

    /// <summary>The node's options, combined with the stored ones that were last applied.</summary>
    public NodeOptions Options { get; private set; } = plan.Options;

    /// <summary>Fails unless this node could use stored settings, and could fence the other hosts with them.</summary>
    public async Task CheckAsync(ClusterSettings settings, CancellationToken cancellationToken)
    {
        if (settings.Fence is not null
            && ClusterSettings.Of(ClusterSettings.Split(plan.OptionLists)).Fence is { } own && own != settings.Fence)
        {
            throw new NodeException(
                $"Its own mount options have fence={own}, which overrides the volume's method. See "
                + "docs/how-to/configure-fencing.md.");
        }

        var options = Merge(settings);
        if (options.Fence == Options.Fence)
            return;
        await using var agent = CreateAgent(options);
        await agent.JoinAsync([], cancellationToken);
        if (await FenceSurvey.FindFaultAsync(agent, network, meta, cancellationToken) is { } fault)
            throw new NodeException(fault);
    }

    /// <summary>Uses the method and timeouts of stored settings. Calls must not overlap.</summary>
    public async Task ApplyAsync(ClusterSettings settings, CancellationToken cancellationToken)
    {
        var options = Merge(settings);
        if (options.Fence != Options.Fence
            || (options.FencesHosts && options.FenceTimeoutSec != Options.FenceTimeoutSec))
        {
            var agent = CreateAgent(options);
            await agent.JoinAsync([], cancellationToken);
            fences.Replace(agent);
            network.Fence = agent.Name;
            _ = _replaced.TrySetResult();
            log.OptionChanged("fence", agent.Name);
        }

        (Options, fences.BootWait) = (options, options.FenceBootWait);
    }

    /// <summary>Runs <see cref="IFenceAgent.WatchAsync"/> of each agent in turn.</summary>
    public async Task WatchAsync(Action<string> isolate, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var replaced = _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var ending = EndAsync();
            try
            {
                await fences.Agent.WatchAsync(isolate, end.Token);
            }
            catch (OperationCanceledException)
            {
                // The agent was replaced, or the node unmounts.
            }

            await ending;

            async Task EndAsync()
            {
                if (await replaced.Task.OrCancelledAsync(cancellationToken) == FsError.None)
                    await end.CancelAsync();
            }
        }
    }

    private NodeOptions Merge(ClusterSettings settings)
    {
        if (settings.IsEmpty)
            return Options;
        var options = StoredOptions.Merge(settings, plan.OptionLists, plan.ConfigurationFile);
        if (settings.Fence is null || options.Fence == Options.Fence)
            return options with { Fence = Options.Fence, FenceProgram = Options.FenceProgram };
        return options.Fence != FenceKind.Scsi && Options.Fence != FenceKind.Scsi ? options : throw new NodeException(
            "A change to or from fence=scsi needs a stop of all nodes. See docs/how-to/configure-fencing.md.");
    }
}
