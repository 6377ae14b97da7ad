using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>The cold objects of one store whose restore was requested so that a release can verify them. Thread-safe.
/// </summary>
/// <remarks>While no copy counts, a release pass examines every candidate. It must not restore them all.</remarks>
internal sealed class PendingRestores(TimeProvider time, bool isTape = false)
{
    /// <summary>How many may be pending.</summary>
    public const int MaxCount = 1000;

    // The slowest restore takes two days. A tape mover drops requests that are not repeated.
    private readonly TimeSpan _lifetime = isTape ? TimeSpan.FromMinutes(1) : TimeSpan.FromDays(2);

    private readonly Lock _lock = new();

    // Guarded by _lock. When each was requested.
    private readonly Dictionary<string, long> _requests = new(StringComparer.Ordinal);

    /// <summary>Adds an object, unless it is pending or too many others are.</summary>
    public bool TryAdd(string key)
    {
        lock (_lock)
        {
            foreach (var expired in _requests.Where(one => time.GetElapsedTime(one.Value) > _lifetime).ToList())
                _ = _requests.Remove(expired.Key);
            return _requests.Count < MaxCount && _requests.TryAdd(key, time.GetTimestamp());
        }
    }

    /// <summary>Removes an object that could be read, or whose request failed.</summary>
    public void Remove(string key)
    {
        lock (_lock)
            _ = _requests.Remove(key);
    }
}
