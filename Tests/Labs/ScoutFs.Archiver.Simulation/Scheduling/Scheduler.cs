using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Simulation.Scheduling;

/// <summary>Owns the true time, and decides which pending call or timer completes next.</summary>
/// <remarks>The thread pool has one worker, on which this class and the archivers all run. Work items therefore run in
/// a fixed order, and once the pool's queues are empty, every archiver waits for an event of this class.</remarks>
internal sealed class Scheduler(Choices choices, EventTrace trace, DateTimeOffset start)
{
    private static readonly TimeSpan CallDuration = TimeSpan.FromMilliseconds(1);

    private readonly List<Wakeup> _pending = [];
    private readonly List<Wakeup> _due = [];
    private ViolationException? _violation;

    public Choices Choices { get; } = choices;

    public EventTrace Trace { get; } = trace;

    public DateTimeOffset Now { get; set; } = start;

    /// <summary>How many calls complete synchronously, so that nothing else can run before them.</summary>
    public int InlinePercent { get; set; } = 90;

    public void Log(string action, string subject = "") => Trace.Add(EventTrace.Steps, Now, "*", action, subject);

    /// <summary>Fails the run from inside a call, where the archiver could catch an exception.</summary>
    public void Fail(string rule, string detail) => _violation ??= new ViolationException(rule, detail);

    public Wakeup Schedule(SimProcess process, TimeSpan delay, Action action)
    {
        var wakeup = new Wakeup(process, Now + delay, action);
        if (process.IsAlive)
            _pending.Add(wakeup);
        return wakeup;
    }

    public void Cancel(Wakeup wakeup) => _pending.Remove(wakeup);

    public void CancelAll(SimProcess process) => _pending.RemoveAll(wakeup => wakeup.Process == process);

    /// <summary>Completes when a call may take effect; never if its process has exited.</summary>
    public Task AdmitAsync(SimProcess process, TimeSpan delay, TimeSpan? duration = null)
    {
        Now += duration ?? CallDuration;
        if (delay == TimeSpan.Zero && process is { IsAlive: true, IsPaused: false } && Choices.Percent(InlinePercent))
            return Task.CompletedTask;
        var turn = new TaskCompletionSource();
        _ = Schedule(process, delay, turn.SetResult);
        return turn.Task;
    }

    /// <summary>Runs the processes until a condition is true or a time has passed, and returns the condition.</summary>
    public async Task<bool> RunAsync(TimeSpan limit, Func<bool> isDone)
    {
        for (var end = Now + limit; ;)
        {
            while (ThreadPool.PendingWorkItemCount > 0)
                await Task.Yield();
            if (_violation is not null)
                throw _violation;
            if (isDone())
                return true;
            if (Now >= end)
                return false;
            RunNext(end);
        }
    }

    private void RunNext(DateTimeOffset end)
    {
        _due.Clear();
        foreach (var wakeup in _pending)
        {
            if (wakeup.Process.IsPaused)
                continue;
            if (wakeup.Time <= Now)
                _due.Add(wakeup);
            else if (wakeup.Time < end)
                end = wakeup.Time;
        }

        if (_due.Count == 0)
        {
            Now = end;
            return;
        }

        var next = Choices.Pick<Wakeup>(_due);
        Cancel(next);
        next.Action();
    }

    /// <summary>A pending call or timer.</summary>
    internal sealed class Wakeup(SimProcess process, DateTimeOffset time, Action action)
    {
        public SimProcess Process { get; } = process;

        public DateTimeOffset Time { get; } = time;

        public Action Action { get; } = action;
    }
}
