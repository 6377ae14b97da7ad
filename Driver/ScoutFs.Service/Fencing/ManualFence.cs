using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;

namespace ScoutFs.Service.Fencing;

/// <summary><c>fence=confirm</c>: only an administrator can confirm that a mount is dead.</summary>
internal sealed class ManualFence : IFenceAgent
{
    /// <inheritdoc/>
    public string Name => "confirm";

    /// <inheritdoc/>
    public string Remedy => "";

    /// <inheritdoc/>
    public bool IsAutomatic => false;

    /// <inheritdoc/>
    public Task<FenceResult> TryAsync(FenceRequest request, CancellationToken cancellationToken) =>
        Task.FromResult(new FenceResult(false, "It has not been confirmed."));

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
