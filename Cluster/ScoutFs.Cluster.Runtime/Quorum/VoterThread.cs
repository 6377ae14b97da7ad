using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Quorum;

/// <summary>A dedicated thread with its own timers, so that a voter does not depend on the thread pool.</summary>
/// <remarks>The thread exits with the voter's loop; work posted later runs on the pool. Thread-safe.</remarks>
internal sealed class VoterThread : SynchronizationContext, IVoterThread
{
    // Guarded by _mutex, on which the thread waits. A voter has at most two timers.
    private readonly object _mutex = new();
    private readonly Queue<(SendOrPostCallback Work, object? State)> _ready = new();
    private readonly List<Alarm> _alarms = [];
    private bool _isOver;

    /// <summary>Creates the context; <c>RunAsync</c> starts the thread.</summary>
    public VoterThread() => Time = new Clock(this);

    /// <inheritdoc/>
    public TimeProvider Time { get; }

    /// <inheritdoc/>
    public Task RunAsync(Func<Task> voter)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        HighPriorityThreads.Start("voter", () =>
        {
            SetSynchronizationContext(this);
            var loop = voter();
            while (!loop.IsCompleted)
                RunNext();
            End();
            ended.SetFromTask(loop);
        });
        return ended.Task;
    }

    /// <inheritdoc/>
    public void RunDetached(Action action)
    {
        var own = Current;
        SetSynchronizationContext(null);
        try
        {
            action();
        }
        finally
        {
            SetSynchronizationContext(own);
        }
    }

    /// <inheritdoc/>
    public override void Post(SendOrPostCallback d, object? state)
    {
        lock (_mutex)
        {
            if (_isOver)
            {
                Elsewhere((d, state));
                return;
            }

            _ready.Enqueue((d, state));
            Monitor.Pulse(_mutex);
        }
    }

    private static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    private static void Elsewhere((SendOrPostCallback Work, object? State) next) =>
        _ = ThreadPool.QueueUserWorkItem(static next => next.Work(next.State), next, preferLocal: false);

    private void RunNext()
    {
        (SendOrPostCallback Work, object? State) next;
        lock (_mutex)
        {
            while (RingAlarms() is var pauseMs && !_ready.TryDequeue(out next))
                _ = Monitor.Wait(_mutex, pauseMs);
        }

        next.Work(next.State);
    }

    // Queues the expired timers and returns the milliseconds until the next one is due.
    private int RingAlarms()
    {
        _alarms.Sort(static (left, right) => left.Due.CompareTo(right.Due));
        for (; _alarms is [var first, ..]; _alarms.RemoveAt(0))
        {
            if ((first.Due - Now).TotalMilliseconds is > 0 and var leftMs)
                return (int)Math.Ceiling(leftMs);
            _ready.Enqueue(first.Ring);
        }

        return Timeout.Infinite;
    }

    private void End()
    {
        lock (_mutex)
        {
            _isOver = true;
            while (_ready.TryDequeue(out var left))
                Elsewhere(left);
        }
    }

    private void Set(Alarm alarm, TimeSpan delay)
    {
        lock (_mutex)
        {
            _ = _alarms.Remove(alarm);
            if (delay == Timeout.InfiniteTimeSpan)
                return;
            alarm.Due = Now + delay;
            _alarms.Add(alarm);
            Monitor.Pulse(_mutex);
        }
    }

    private sealed class Clock(VoterThread thread) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var alarm = new Alarm(thread, (callback.Invoke, state));
            _ = alarm.Change(dueTime, period);
            return alarm;
        }
    }

    // A one-shot timer.
    private sealed class Alarm(VoterThread thread, (SendOrPostCallback Work, object? State) ring) : ITimer
    {
        public (SendOrPostCallback Work, object? State) Ring => ring;

        public TimeSpan Due { get; set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Invariant.Require(period == Timeout.InfiniteTimeSpan);
            thread.Set(this, dueTime);
            return true;
        }

        public void Dispose() => thread.Set(this, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
