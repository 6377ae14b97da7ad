using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>A prerequisite that is met from the moment an event occurs. Thread-safe.</summary>
internal sealed class PendingEvent : IPrerequisite
{
    private readonly TaskCompletionSource _occurred = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Wakes all waiters. Call it once.</summary>
    public void Complete() => _occurred.SetResult();

    /// <inheritdoc/>
    public async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
        await _occurred.Task.OrCancelledAsync(cancellationToken);
}
