using System.Threading;
using NLog;
using NLog.Common;
using NLog.Targets;
using NLog.Targets.Wrappers;

namespace ScoutFs.Service.Logging;

/// <summary>Bounds the queue of log lines and drops new lines when it is full.</summary>
/// <remarks>The first lines of an incident are the most useful. A line with the number of dropped lines marks the
/// gap.</remarks>
internal sealed class BoundedLogTarget : WrapperTargetBase
{
    private readonly int _maxWaiting;
    private int _waiting;
    private int _dropped;

    /// <summary>Wraps a target that writes in the background.</summary>
    /// <param name="target">The target; it must not drop lines itself.</param>
    /// <param name="maxWaiting">Maximum number of queued lines.</param>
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
                $"{_dropped} lines are missing here: the log queue overflowed.");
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
