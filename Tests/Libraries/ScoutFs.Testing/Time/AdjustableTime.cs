using System;
using System.Threading;

namespace ScoutFs.Testing.Time;

/// <summary>The real clock with timestamps that a test can advance or speed up. Timers keep real time.</summary>
public sealed class AdjustableTime : TimeProvider
{
    private readonly Lock _mutex = new();
    private long _offset;

    /// <summary>Factor by which elapsed times appear longer.</summary>
    public int Speed { get; init; } = 1;

    /// <inheritdoc/>
    public override long TimestampFrequency => base.TimestampFrequency / Speed;

    /// <inheritdoc/>
    public override long GetTimestamp()
    {
        lock (_mutex)
            return base.GetTimestamp() + _offset;
    }

    /// <summary>Adds to all later timestamps.</summary>
    public void Advance(TimeSpan time)
    {
        lock (_mutex)
            _offset += (long)(time.TotalSeconds * TimestampFrequency);
    }
}
