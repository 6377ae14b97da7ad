using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.WinFsp.Host.Threads;

/// <summary>
/// A lock of the kernel: shared or exclusive, first come, first served, so that a waiting writer holds off readers who
/// come later. It belongs to no thread: one may take it, another give it back.
/// </summary>
internal sealed class FairLock(CallActivity activity)
{
    private readonly Lock _lock = new();
    private readonly Queue<(bool IsExclusive, WaitPoint Point)> _waiting = [];
    private Queue<WaitPoint>? _unqueued;
    private int _readers;
    private bool _hasWriter;

    public void EnterShared() => Enter(isExclusive: false);

    public void EnterExclusive() => Enter(isExclusive: true);

    /// <summary>Takes it shared if that needs no wait.</summary>
    public bool TryEnterShared()
    {
        lock (_lock)
            return _waiting.Count == 0 && TryTake(isExclusive: false);
    }

    /// <summary>Takes it exclusively as soon as it is free, without holding off later readers.</summary>
    /// <returns>The wait for it; null if it was free.</returns>
    public WaitPoint? EnterExclusiveUnqueued()
    {
        lock (_lock)
        {
            if (TryTake(isExclusive: true))
                return null;
            var point = new WaitPoint(activity);
            (_unqueued ??= []).Enqueue(point);
            return point;
        }
    }

    public void Exit()
    {
        lock (_lock)
        {
            if (_hasWriter)
                _hasWriter = false;
            else
                _readers--;
            if (_unqueued is { Count: > 0 } && TryTake(isExclusive: true))
                _unqueued.Dequeue().Open();
            while (_waiting.TryPeek(out var next) && TryTake(next.IsExclusive))
            {
                _waiting.Dequeue();
                next.Point.Open();
            }
        }
    }

    private void Enter(bool isExclusive)
    {
        WaitPoint point;
        lock (_lock)
        {
            if (_waiting.Count == 0 && TryTake(isExclusive))
                return;
            point = new WaitPoint(activity);
            _waiting.Enqueue((isExclusive, point));
        }

        point.Wait();
    }

    private bool TryTake(bool isExclusive)
    {
        if (_hasWriter || (isExclusive && _readers > 0))
            return false;
        if (isExclusive)
            _hasWriter = true;
        else
            _readers++;
        return true;
    }
}
