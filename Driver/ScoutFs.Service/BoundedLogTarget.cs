using System.Threading;
using NLog;
using NLog.Common;
using NLog.Targets;
using NLog.Targets.Wrappers;

namespace ScoutFs.Service;

/// <summary>Lets so many lines of a log wait to be written, and drops those that come behind them.</summary>
/// <remarks>The first lines of an incident say what it was. How many are missing is told where they would be.</remarks>
internal sealed class BoundedLogTarget : WrapperTargetBase
{
    private readonly int _maxWaiting;
    private int _waiting;
    private int _dropped;

    /// <summary>Creates it in front of a target that writes in the background.</summary>
    /// <param name="target">The target; it must take whatever it is given.</param>
    /// <param name="maxWaiting">Lines that may wait.</param>
    public BoundedLogTarget(Target target, int maxWaiting)
    {
        Name = target.Name + "-first";
        WrappedTarget = target;
        _maxWaiting = maxWaiting;
    }

    /// <inheritdoc/>
    protected override void Write(AsyncLogEventInfo logEvent)
    {
        if (Volatile.Read(ref _waiting) >= _maxWaiting)
        {
            _dropped++;
            logEvent.Continuation(null);
            return;
        }

        if (_dropped > 0)
        {
            var note = LogEventInfo.Create(
                LogLevel.Warn,
                logEvent.LogEvent.LoggerName,
                null,
                $"{_dropped} lines are missing here: more came than could be written.");
            _dropped = 0;
            Pass(note, static _ => { });
        }

        Pass(logEvent.LogEvent, logEvent.Continuation);
    }

    private void Pass(LogEventInfo line, AsyncContinuation written)
    {
        _ = Interlocked.Increment(ref _waiting);
        WrappedTarget!.WriteAsyncLogEvent(line.WithContinuation(exception =>
        {
            _ = Interlocked.Decrement(ref _waiting);
            written(exception);
        }));
    }
}
