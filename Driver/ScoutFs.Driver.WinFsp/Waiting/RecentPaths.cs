using System;
using System.Collections.Generic;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>A set of paths that keeps each for at least a fixed time.</summary>
internal sealed class RecentPaths(TimeSpan lifetime, TimeProvider time)
{
    private Dictionary<PathKey, long> _young = [];
    private Dictionary<PathKey, long> _old = [];
    private long _rotatedAt = time.GetTimestamp();

    /// <summary>Adds a path, or renews it.</summary>
    public void Add(PathKey key)
    {
        if (time.GetElapsedTime(_rotatedAt) >= lifetime)
        {
            (_young, _old, _rotatedAt) = (_old, _young, time.GetTimestamp());
            _young.Clear();
        }

        _young[key] = time.GetTimestamp();
    }

    /// <summary>The time since a path was added; the maximum if it is not in the set.</summary>
    public TimeSpan AgeOf(PathKey key) => _young.TryGetValue(key, out long at) || _old.TryGetValue(key, out at)
        ? time.GetElapsedTime(at)
        : TimeSpan.MaxValue;
}
