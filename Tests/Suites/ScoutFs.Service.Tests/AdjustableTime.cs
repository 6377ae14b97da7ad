using System;
using System.Threading;

namespace ScoutFs.Service.Tests;

/// <summary>A clock whose timestamps a test can advance or pause. Its timers keep real time.</summary>
internal sealed class AdjustableTime : TimeProvider
{
    private readonly Lock _mutex = new();
    private long _offset;
    private long? _pausedAt;

    public override long GetTimestamp()
    {
        lock (_mutex)
            return (_pausedAt ?? base.GetTimestamp()) + _offset;
    }

    public void Advance(TimeSpan time)
    {
        lock (_mutex)
            _offset += (long)(time.TotalSeconds * TimestampFrequency);
    }

    public void Pause()
    {
        lock (_mutex)
            _pausedAt ??= base.GetTimestamp();
    }

    public void Resume()
    {
        lock (_mutex)
        {
            _offset -= base.GetTimestamp() - _pausedAt ?? 0;
            _pausedAt = null;
        }
    }
}
