using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Hosting;

namespace ScoutFs.Service.Fencing;

/// <summary><c>fence=none</c>: presumes every unresponsive mount dead. One that is still running then corrupts the
/// volume, so this is only for disposable test volumes and must be enabled in the environment.</summary>
internal sealed class NoFence : IFenceAgent
{
    /// <summary>Environment variable that must be 1.</summary>
    public const string Permission = "SCOUTFS_ALLOW_NO_FENCING";

    private NoFence()
    {
    }

    /// <inheritdoc/>
    public string Name => "none";

    /// <inheritdoc/>
    public string Remedy => "";

    /// <summary>Creates the agent if the environment allows it.</summary>
    /// <exception cref="NodeException">The environment variable is not set.</exception>
    public static NoFence Create() => Environment.GetEnvironmentVariable(Permission) == "1"
        ? new NoFence()
        : throw new NodeException(
            "With fence=none, an unresponsive node that is still running corrupts the volume. It is only for tests, "
            + $"with {Permission}=1 in the environment. Choose another fence method.", ExitCodes.Usage);

    /// <inheritdoc/>
    public Task<FenceResult> TryAsync(FenceRequest request, CancellationToken cancellationToken) =>
        Task.FromResult(new FenceResult(true, "It is presumed dead because of fence=none."));

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
