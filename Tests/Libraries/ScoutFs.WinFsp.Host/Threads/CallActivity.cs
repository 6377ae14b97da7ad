using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.WinFsp.Host.Threads;

/// <summary>
/// Counts what goes on inside a volume, so that a test knows without sleeping when every call has ended or waits for
/// something that only the test can bring about.
/// </summary>
/// <param name="waitLimit">How long a call may wait before it is taken to wait for ever.</param>
public sealed class CallActivity(TimeSpan waitLimit)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>Whose call the thread makes.</summary>
    [ThreadStatic]
    private static CallActivity? _current;

    private readonly Lock _lock = new();
    private readonly ManualResetEventSlim _settled = new(initialState: true);
    private int _running;

    /// <summary>How long a call may wait before it is taken to wait for ever.</summary>
    public TimeSpan WaitLimit { get; set; } = waitLimit;

    /// <summary>A thread goes on, or is about to: whoever wakes it counts it.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            if (++_running == 1)
                _settled.Reset();
        }
    }

    /// <summary>A thread has ended its call, or begins to wait.</summary>
    public void End()
    {
        lock (_lock)
        {
            if (--_running == 0)
                _settled.Set();
        }
    }

    /// <summary>Counts a call until the result is disposed of; a call inside another is a part of it.</summary>
    public Call Enter()
    {
        var call = new Call(this, _current);
        if (_current != this)
            Begin();
        _current = this;
        return call;
    }

    /// <summary>Makes a call on a thread of its own. It is counted from here on, whenever that thread begins.</summary>
    public Task Start(Action call)
    {
        Begin();
        return Task.Factory.StartNew(
            () =>
            {
                _current = this;
                using var counted = new Call(this, null);
                call();
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Returns when nothing goes on. The caller must not be inside a call itself.</summary>
    public void WaitUntilSettled()
    {
        if (!_settled.Wait(Limit))
            throw new TimeoutException("Calls neither end nor wait.");
    }

    /// <summary>A call that goes on.</summary>
    public readonly ref struct Call(CallActivity activity, CallActivity? outer)
    {
        public void Dispose()
        {
            _current = outer;
            if (outer != activity)
                activity.End();
        }
    }
}
