using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Hosting;

namespace ScoutFs.Service.Clusters;

/// <summary>Takes whoever is gone for dead. A mount that lives destroys the volume then, so this is for trials whose
/// volumes nobody needs, and their environment must say so.</summary>
internal sealed class NoFence : IFenceAgent
{
    /// <summary>Must be 1 in the environment.</summary>
    public const string Permission = "SCOUTFS_ALLOW_NO_FENCING";

    private NoFence()
    {
    }

    /// <inheritdoc/>
    public string Name => "none";

    /// <inheritdoc/>
    public string Remedy => "";

    /// <summary>Makes it where that is allowed.</summary>
    /// <exception cref="NodeException">It is not.</exception>
    public static NoFence Create() => Environment.GetEnvironmentVariable(Permission) == "1"
        ? new NoFence()
        : throw new NodeException(
            $"With fence=none a node that is gone but lives destroys the volume. Only trials may do that, with "
            + $"{Permission}=1 in the environment. Choose another fence.", ExitCodes.Usage);

    /// <inheritdoc/>
    public Task<FenceResult> TryAsync(FenceRequest request, CancellationToken cancellationToken) =>
        Task.FromResult(new FenceResult(true, "It is taken for dead, as fence=none says."));

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
