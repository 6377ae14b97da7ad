using System;
using System.Collections.Concurrent;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;

namespace ScoutFs.Testing.Windows.Drives;

/// <summary>Simulated time for front ends that run on real threads. It advances only while a call is blocked.</summary>
/// <remarks>Each step of one call takes longer in real time than the last, so that a thread that merely lacks the CPU
/// does not reach <see cref="Limit"/>.</remarks>
internal sealed class PacedClock : FakeTimeProvider, IDisposable
{
    /// <summary>How long a call on a file that nobody waits for may take.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    [ThreadStatic]
    private static bool _isInCall;

    private readonly BlockingCollection<Task> _calls = [];

    /// <summary>Starts the thread that makes the calls.</summary>
    public PacedClock() => new Thread(() =>
    {
        _isInCall = true;
        foreach (var call in _calls.GetConsumingEnumerable())
            call.RunSynchronously(TaskScheduler.Default);
        _calls.Dispose();
    })
    { IsBackground = true }.Start();

    /// <summary>The longest time that a call has taken.</summary>
    public TimeSpan Longest { get; private set; }

    /// <summary>Makes a call that must return within <see cref="Limit"/>.</summary>
    /// <exception cref="TimeoutException">It has not.</exception>
    public T Promptly<T>(Func<T> call)
    {
        if (_isInCall)
            return call();
        var task = new Task<T>(call);
        _calls.Add(task);
        UntilAny(task);
#pragma warning disable VSTHRD002 // The call has a thread of its own.
        return task.GetAwaiter().GetResult();
    }

    /// <summary>Lets time pass until a task has ended, which must be within <see cref="Limit"/>.</summary>
    public void UntilAny(params Task[] tasks)
    {
        var waited = TimeSpan.Zero;
        for (double pause = 5; Task.WaitAny(tasks, (int)pause) < 0; pause *= 1.35)
        {
            if ((waited += Step) > Limit)
                throw new TimeoutException($"A call has been blocked for {Limit.TotalSeconds} s of simulated time.");
            Advance(Step);
        }

        Longest = waited > Longest ? waited : Longest;
#pragma warning restore VSTHRD002
    }

    /// <summary>Lets time pass until a condition holds, which must be within <see cref="Limit"/>.</summary>
    public void Until(Func<bool> isDone) => Promptly(() =>
    {
        SpinWait.SpinUntil(() => _calls.IsAddingCompleted || isDone());
        return true;
    });

    /// <inheritdoc/>
    public void Dispose() => _calls.CompleteAdding();
}
