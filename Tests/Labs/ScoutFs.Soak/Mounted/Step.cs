using System;
using System.Threading;

namespace ScoutFs.Soak.Mounted;

/// <summary>Something that runs on a thread of its own, since it may never end.</summary>
internal sealed class Step
{
    private readonly Thread _thread;

    public Step(Action action)
    {
        _thread = new Thread(() =>
        {
            try
            {
                action();
            }
            catch (Exception exception)
            {
                Failure = exception is SoakFailure or ProgramFailure
                    ? exception
                    : new SoakFailure(exception.ToString());
            }
        })
        {
            IsBackground = true,
        };
        _thread.Start();
    }

    /// <summary>What it threw, when it has ended.</summary>
    public Exception? Failure { get; private set; }

    public bool HasEnded(TimeSpan timeout) => _thread.Join(timeout);
}
