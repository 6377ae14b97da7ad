using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.WinFsp.Host.Threads;

/// <summary>As many threads as there are slots go on at a time; the others wait in order.</summary>
internal sealed class Slots(int count, CallActivity activity)
{
    private readonly Lock _lock = new();
    private readonly Queue<WaitPoint> _waiting = [];
    private int _free = count;

    /// <summary>False if that many threads wait already.</summary>
    public bool TryEnter(int maxWaiting)
    {
        WaitPoint point;
        lock (_lock)
        {
            if (_free > 0)
            {
                _free--;
                return true;
            }

            if (_waiting.Count >= maxWaiting)
                return false;
            point = new WaitPoint(activity);
            _waiting.Enqueue(point);
        }

        point.Wait();
        return true;
    }

    public void Exit()
    {
        lock (_lock)
        {
            if (_waiting.TryDequeue(out WaitPoint? next))
                next.Open();
            else
                _free++;
        }
    }
}
