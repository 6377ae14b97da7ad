using System.Threading;

namespace ScoutFs.Archiver.Stores;

/// <summary>The immediate retries that all layers and ranges of one recall share. Thread-safe.</summary>
/// <remarks>Progress refills it. When it is spent, the failure reaches the caller, who can say why it waits.</remarks>
internal sealed class RetryBudget
{
    /// <summary>How many retries it allows without progress.</summary>
    public const int MaxRetries = 16;

    private static readonly AsyncLocal<RetryBudget?> Ambient = new();

    // Interlocked.
    private int _spent;

    /// <summary>The budget of the recall that the caller works for, or null.</summary>
    public static RetryBudget? Current => Ambient.Value;

    /// <summary>Starts a budget, which is current until the calling async method returns.</summary>
    public static RetryBudget Begin() => Ambient.Value = new RetryBudget();

    /// <summary>Whether one more retry is allowed.</summary>
    public bool TrySpend() => Interlocked.Increment(ref _spent) <= MaxRetries;

    /// <summary>Notes progress.</summary>
    public void Refill() => Volatile.Write(ref _spent, 0);
}
