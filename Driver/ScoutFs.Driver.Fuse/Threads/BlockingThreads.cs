using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Primitives;

namespace ScoutFs.Driver.Fuse.Threads;

/// <summary>Runs system calls that may block on requests to this same mount.</summary>
/// <remarks>
/// A page of a caller's memory may map one of our files, and a page to invalidate may be locked for a pending request.
/// On a request thread, or in a bounded pool, such a call could deadlock. Every call therefore gets a thread
/// immediately, either an idle or a new one.
/// </remarks>
/// <param name="sharesHandles">False: each thread gets its own, initially empty descriptor table. If the kernel does
/// not support that, the threads keep the process's table.</param>
/// <param name="kept">A descriptor that the private tables keep; 0 for none.</param>
internal sealed class BlockingThreads(bool sharesHandles = true, int kept = 0)
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    private static readonly int CodeHandle = OperatingSystem.IsLinux() ? FuseNative.FindCodeHandle() : 0;

    [ThreadStatic]
    private static SharedFdThread? _companionOfThread;

    private readonly Lock _mutex = new();
    private readonly List<Worker> _idle = [];

    /// <summary>A helper thread that can use the calling worker's descriptors while the worker is blocked.</summary>
    public static SharedFdThread Companion => _companionOfThread ??= new SharedFdThread();

    /// <summary>Runs a call. Continuations run on another thread.</summary>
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
        lock (_mutex)
        {
            if (_idle.Count > 0)
            {
                var worker = _idle[^1];
                _idle.RemoveAt(_idle.Count - 1);
                worker.Next = next;
                worker.Wake.Set();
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
                worker.Wake.Reset();
                worker.Next();
                lock (_mutex)
                    _idle.Add(worker);
            }
            while (worker.Wake.Wait(IdleTime) || !Leave(worker));
        }

        _companionOfThread?.End();
    }

    // A worker that is no longer in the idle list has been assigned a call and is about to be woken.
    private bool Leave(Worker worker)
    {
        lock (_mutex)
        {
            if (_idle.Remove(worker))
                return true;
        }

        worker.Wake.Wait();
        return false;
    }

    private sealed class Worker
    {
        // A spinning worker would take the CPU from the continuation of its last call.
        public ManualResetEventSlim Wake { get; } = new(initialState: false, spinCount: 0);

        public required Action Next { get; set; }
    }
}
