using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>The cold objects of one store whose restore some work has requested, up to a limit. Thread-safe.</summary>
/// <remarks>Releases and replication examine every candidate. They must not have them all restored at once.</remarks>
/// <param name="time">The clock.</param>
/// <param name="lifetime">After this time a request is repeated.</param>
/// <param name="limit">No object is added while the weights add up to this.</param>
internal sealed class PendingRestores(TimeProvider time, TimeSpan lifetime, long limit = PendingRestores.MaxCount)
{
    /// <summary>How many may be pending for releases.</summary>
    public const int MaxCount = 1000;

    private readonly Lock _lock = new();

    // All guarded by _lock. The oldest request is first.
    private readonly LinkedList<(string Key, long Weight, long At)> _requests = new();
    private readonly Dictionary<string, LinkedListNode<(string Key, long Weight, long At)>> _byKey = [];
    private long _total;

    /// <summary>Adds an object, unless it is pending or too much else is. One without weight always fits.</summary>
    public bool TryAdd(string key, long weight = 1)
    {
        lock (_lock)
        {
            while (_requests.First?.Value is var (oldest, _, at) && time.GetElapsedTime(at) > lifetime)
                Remove(oldest);
            if ((weight > 0 && _total >= limit) || _byKey.ContainsKey(key))
                return false;
            _byKey[key] = _requests.AddLast((key, weight, time.GetTimestamp()));
            _total += weight;
            return true;
        }
    }

    /// <summary>Removes an object that could be read, or whose request failed.</summary>
    public void Remove(string key)
    {
        lock (_lock)
        {
            if (!_byKey.Remove(key, out var request))
                return;
            _requests.Remove(request);
            _total -= request.Value.Weight;
        }
    }
}
