using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.WinFsp.Host.Threads;

/// <summary>Does what the driver leaves to a system thread: later, one after the other.</summary>
internal sealed class WorkQueue(CallActivity activity)
{
    private readonly Lock _lock = new();
    private readonly Queue<Action> _work = [];
    private bool _isRunning;

    public void Post(Action work)
    {
        activity.Begin();
        lock (_lock)
        {
            _work.Enqueue(work);
            if (_isRunning)
                return;
            _isRunning = true;
        }

        ThreadPool.UnsafeQueueUserWorkItem(static queue => queue.Run(), this, preferLocal: false);
    }

    /// <summary>Waits for the work that was posted so far.</summary>
    public void Drain()
    {
        lock (_lock)
        {
            if (!_isRunning)
                return;
        }

        using var call = activity.Enter();
        var point = new WaitPoint(activity);
        Post(point.Open);
        point.Wait();
    }

    private void Run()
    {
        while (true)
        {
            Action? work;
            lock (_lock)
            {
                if (!_work.TryDequeue(out work))
                {
                    _isRunning = false;
                    return;
                }
            }

            work();
            activity.End();
        }
    }
}
