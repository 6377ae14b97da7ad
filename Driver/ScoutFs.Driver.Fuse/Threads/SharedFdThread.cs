using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse.Threads;

/// <summary>A thread that shares another thread's descriptor table, to use it while that one is blocked.</summary>
/// <remarks>Any thread may submit work, but only one item at a time.</remarks>
internal sealed class SharedFdThread
{
    private readonly object _mutex = new();
    private (Action Work, TaskCompletionSource Done)? _next;
    private bool _isOver;

    /// <summary>Starts the companion of the calling thread.</summary>
    public SharedFdThread() => new Thread(Work) { IsBackground = true, Name = "fuse companion" }.Start();

    /// <summary>Runs an action with the shared descriptors.</summary>
    public Task RunAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_mutex)
        {
            _next = (work, done);
            Monitor.Pulse(_mutex);
        }

        return done.Task;
    }

    /// <summary>Stops the thread; called when its owner exits.</summary>
    public void End()
    {
        lock (_mutex)
        {
            _isOver = true;
            Monitor.Pulse(_mutex);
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
        lock (_mutex)
        {
            while (_next is null && !_isOver)
                _ = Monitor.Wait(_mutex);
            var next = _next;
            _next = null;
            return next;
        }
    }
}
