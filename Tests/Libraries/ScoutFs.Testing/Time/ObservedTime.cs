using System;
using System.Threading;

namespace ScoutFs.Testing.Time;

/// <summary>The system's clock, with an action before each reading of the date.</summary>
/// <param name="onRead">Receives the number of readings so far.</param>
public sealed class ObservedTime(Action<long> onRead) : TimeProvider
{
    private long _count;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        onRead(Interlocked.Increment(ref _count));
        return base.GetUtcNow();
    }
}
