using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>A set of paths that forgets each after a fixed time. Thread-safe.</summary>
internal sealed class RecentPaths(TimeSpan lifetime, TimeProvider time)
{
    private readonly Lock _mutex = new();
    private Dictionary<PathKey, long> _young = [];
    private Dictionary<PathKey, long> _old = [];
    private long _rotatedAt = time.GetTimestamp();

    /// <summary>Adds a path, or renews it.</summary>
    public void Add(PathKey key)
    {
        lock (_mutex)
        {
            if (time.GetElapsedTime(_rotatedAt) >= lifetime)
            {
                (_young, _old, _rotatedAt) = (_old, _young, time.GetTimestamp());
                _young.Clear();
            }

            _young[key] = time.GetTimestamp();
        }
    }

    /// <summary>Whether a path was added within the lifetime.</summary>
    public bool Contains(PathKey key)
    {
        lock (_mutex)
        {
            return (_young.TryGetValue(key, out long addedAt) || _old.TryGetValue(key, out addedAt))
                && time.GetElapsedTime(addedAt) < lifetime;
        }
    }
}
