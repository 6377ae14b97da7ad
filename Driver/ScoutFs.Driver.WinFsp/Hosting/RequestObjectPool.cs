using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Objects that requests use again: each thread keeps one for itself, the others lie in a heap for
/// all.</summary>
/// <remarks>Requests begin on threads of the system, and some end on others. Any thread.</remarks>
/// <typeparam name="T">What they are.</typeparam>
internal static class RequestObjectPool<T>
    where T : class
{
    private const int MaxShared = 1024;

    private static readonly Lock Latch = new();
    private static readonly Stack<T> Shared = new();

    // Read without the latch: most of the time there is none.
    private static volatile int _countShared;

    [ThreadStatic]
    private static T? _own;

    /// <summary>Takes one; null when a new one has to be made.</summary>
    public static T? TryTake()
    {
        var own = _own;
        _own = null;
        if (own is not null || _countShared == 0)
            return own;
        lock (Latch)
        {
            _ = Shared.TryPop(out own);
            _countShared = Shared.Count;
            return own;
        }
    }

    /// <summary>Gives one back; nobody may use it any more.</summary>
    public static void Add(T spare)
    {
        if (_own is null)
        {
            _own = spare;
            return;
        }

        lock (Latch)
        {
            if (Shared.Count < MaxShared)
                Shared.Push(spare);
            _countShared = Shared.Count;
        }
    }
}
