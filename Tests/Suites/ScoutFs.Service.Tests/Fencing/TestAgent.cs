using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Service.Fencing;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>An agent that answers when the test wants it.</summary>
internal sealed class TestAgent : IFenceAgent
{
    private int _countTries;

    public string Name => "test";

    public string Remedy => "See to the test";

    public bool IsSafeForDeadMounts { get; init; }

    public int TryCount => _countTries;

    /// <summary>What the tries wait for.</summary>
    public TaskCompletionSource<FenceResult> Answer { get; set; } = new();

    public Task<FenceResult> TryAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        _ = Interlocked.Increment(ref _countTries);
        return Answer.Task.WaitAsync(cancellationToken);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
