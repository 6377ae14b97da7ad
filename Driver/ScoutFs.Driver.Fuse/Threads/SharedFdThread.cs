using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse.Threads;

/// <summary>A thread that shares the open files of another, and uses them while that one waits in a system
/// call.</summary>
/// <remarks>One piece of work at a time, from any thread.</remarks>
internal sealed class SharedFdThread
{
    private readonly object _latch = new();
    private (Action Work, TaskCompletionSource Done)? _next;
    private bool _isOver;

    /// <summary>Starts the companion of the calling thread.</summary>
    public SharedFdThread() => new Thread(Work) { IsBackground = true, Name = "fuse companion" }.Start();

    /// <summary>Does some work with the shared files.</summary>
    public Task RunAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_latch)
        {
            _next = (work, done);
            Monitor.Pulse(_latch);
        }

        return done.Task;
    }

    /// <summary>The other thread ends.</summary>
    public void End()
    {
        lock (_latch)
        {
            _isOver = true;
            Monitor.Pulse(_latch);
        }
    }

    private void Work()
    {
        while (Take() is var (work, done))
        {
            try
            {
                work();
                CompletionThread.Post(done.SetResult);
            }
            catch (Exception failure)
            {
                CompletionThread.Post(() => done.SetException(failure));
            }
        }
    }

    private (Action Work, TaskCompletionSource Done)? Take()
    {
        lock (_latch)
        {
            while (_next is null && !_isOver)
                _ = Monitor.Wait(_latch);
            var next = _next;
            _next = null;
            return next;
        }
    }
}
