using System;
using System.Collections.Generic;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Locking;

/// <summary>Measures the waits for locks.</summary>
public sealed partial class LockClient
{
    /// <summary>Raised on any thread when a wait ends, with or without the lock. A subscriber must not block or throw,
    /// because the mount lock may be held.</summary>
    public event Action<LockWait>? WaitEnded;

    /// <summary>The durations of all waits that have ended. May be read from any thread.</summary>
    public LatencyHistogram WaitTimes { get; }

    /// <summary>Lists the waits in progress. Takes the mount lock itself.</summary>
    public List<LockWait> ListWaits()
    {
        var waits = new List<LockWait>();
        lock (_gate)
        {
            if (WaitingCount == 0)
                return waits;
            foreach (var clusterLock in _locks.Values)
            {
                if (clusterLock.Waiters is not { } waiters)
                    continue;
                foreach (var waiter in waiters)
                    waits.Add(new LockWait(clusterLock.Range, waiter.Ino, waiter.Timer.ElapsedNs));
            }
        }

        return waits;
    }

    private readonly struct WaitScope(LockClient owner, LockRange range, LockWaiter waiter) : IDisposable
    {
        public void Dispose()
        {
            long durationNs = waiter.Timer.Stop();
            owner.WaitEnded?.Invoke(new LockWait(range, waiter.Ino, durationNs));
        }
    }
}
