using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>A pool of per-request objects, with one slot per thread and a shared stack for the rest.</summary>
/// <remarks>Requests begin on dispatcher threads, and some complete on other threads. Thread-safe.</remarks>
/// <typeparam name="T">Type of the pooled objects.</typeparam>
internal static class RequestObjectPool<T>
    where T : class
{
    private const int MaxShared = 1024;

    private static readonly Lock SyncRoot = new();
    private static readonly Stack<T> Shared = new();

    // Read without the lock, because the shared stack is usually empty.
    private static volatile int _countShared;

    [ThreadStatic]
    private static T? _own;

    /// <summary>Rents an object; null if the pool is empty.</summary>
    public static T? TryTake()
    {
        var own = _own;
        _own = null;
        if (own is not null || _countShared == 0)
            return own;
        lock (SyncRoot)
        {
            _ = Shared.TryPop(out own);
            _countShared = Shared.Count;
            return own;
        }
    }

    /// <summary>Returns an object to the pool. It must not be used afterwards.</summary>
    public static void Add(T spare)
    {
        if (_own is null)
        {
            _own = spare;
            return;
        }

        lock (SyncRoot)
        {
            if (Shared.Count < MaxShared)
                Shared.Push(spare);
            _countShared = Shared.Count;
        }
    }
}
