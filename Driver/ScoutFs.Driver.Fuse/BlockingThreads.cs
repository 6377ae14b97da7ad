using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse;

/// <summary>Threads for system calls that may wait for requests to this very mount.</summary>
/// <remarks>
/// A page of a caller's memory may be a page of a file of ours, and a page that the kernel is told to drop may be one
/// that it waits for. On a thread that serves requests, or on one of a limited number, such a wait could be for itself.
/// So every call gets a thread at once, an idle one or a new one.
/// </remarks>
/// <param name="sharesHandles">False: the threads have open files of their own, and none in the beginning; a system
/// that cannot do that leaves them the process's.</param>
/// <param name="kept">One that they have all the same; 0: none.</param>
internal sealed class BlockingThreads(bool sharesHandles = true, int kept = 0)
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    private static readonly int CodeHandle = OperatingSystem.IsLinux() ? FuseNative.FindCodeHandle() : 0;

    [ThreadStatic]
    private static SharedFdThread? _companionOfThread;

    private readonly Lock _latch = new();
    private readonly List<Worker> _idle = [];

    /// <summary>Uses the open files of the calling thread, one of these, while it waits.</summary>
    public static SharedFdThread Companion => _companionOfThread ??= new SharedFdThread();

    /// <summary>Runs a call; what awaits it goes on elsewhere.</summary>
    public Task<T> RunAsync<T>(Func<T> call)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Start(() => Run(call, done));
        return done.Task;
    }

    private void Start(Action next)
    {
        if (!sharesHandles)
            CompletionThread.Require();
        lock (_latch)
        {
            if (_idle.Count > 0)
            {
                var worker = _idle[^1];
                _idle.RemoveAt(_idle.Count - 1);
                worker.Next = next;
                _ = worker.Wake.Release();
                return;
            }
        }

        var thread = new Thread(() => Work(new Worker { Next = next })) { IsBackground = true, Name = "fuse caller" };
        thread.Start();
    }

    private void Run<T>(Func<T> call, TaskCompletionSource<T> done)
    {
        Action complete;
        try
        {
            var result = call();
            complete = () => done.SetResult(result);
        }
        catch (Exception failure)
        {
            complete = () => done.SetException(failure);
        }

        if (sharesHandles)
            complete();
        else
            CompletionThread.Post(complete);
    }

    private void Work(Worker worker)
    {
        if (!sharesHandles)
            _ = FuseNative.LeaveHandles([CodeHandle, kept]);
        using (worker.Wake)
        {
            do
            {
                worker.Next();
                lock (_latch)
                    _idle.Add(worker);
            }
            while (worker.Wake.Wait(IdleTime) || !Leave(worker));
        }

        _companionOfThread?.End();
    }

    // Whoever is not idle any more has got work, and is being woken.
    private bool Leave(Worker worker)
    {
        lock (_latch)
        {
            if (_idle.Remove(worker))
                return true;
        }

        worker.Wake.Wait();
        return false;
    }

    private sealed class Worker
    {
        public SemaphoreSlim Wake { get; } = new(0);

        public required Action Next { get; set; }
    }
}
