using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.Fuse.Threads;

/// <summary>Completes tasks on behalf of threads that have a private descriptor table.</summary>
/// <remarks>Completing a task can make .NET start a thread for the continuation, and a new thread inherits the
/// descriptor table of its creator. On such a thread the daemon's device descriptors would be closed or refer to other
/// files.</remarks>
internal static class CompletionThread
{
    private static readonly Queue<Action> Waiting = Start();

    /// <summary>Starts the thread if necessary. Call it from a thread with the process's descriptor table.</summary>
    public static void Require() => _ = Waiting;

    /// <summary>Queues a short action.</summary>
    public static void Post(Action action)
    {
        lock (Waiting)
        {
            Waiting.Enqueue(action);
            Monitor.Pulse(Waiting);
        }
    }

    private static Queue<Action> Start()
    {
        var waiting = new Queue<Action>();
        new Thread(() => Work(waiting)) { IsBackground = true, Name = "fuse completions" }.Start();
        return waiting;
    }

    private static void Work(Queue<Action> waiting)
    {
        while (true)
        {
            Action action;
            lock (waiting)
            {
                while (waiting.Count == 0)
                    _ = Monitor.Wait(waiting);
                action = waiting.Dequeue();
            }

            action();
        }
    }
}
