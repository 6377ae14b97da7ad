using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.WinFsp.Host.Threads;

/// <summary>As many threads as there are slots go on at a time; the others wait in order.</summary>
internal sealed class Slots(int count, CallActivity activity)
{
    private readonly Lock _lock = new();
    private readonly Queue<WaitPoint> _waiting = [];
    private int _free = count;

    public void Enter()
    {
        WaitPoint point;
        lock (_lock)
        {
            if (_free > 0)
            {
                _free--;
                return;
            }

            point = new WaitPoint(activity);
            _waiting.Enqueue(point);
        }

        point.Wait();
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
