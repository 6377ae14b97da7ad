using System;
using System.Threading;

namespace ScoutFs.Archiver.Commands;

/// <summary>Tells the user what to check when a command stops making progress, once for each stall.</summary>
internal sealed class StallNotice : IDisposable
{
    /// <summary>A stall is reported after one to two of these.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly Func<string> _sample;
    private readonly Action<string> _report;
    private readonly ITimer _timer;
    private string _last;
    private bool _isReported;

    /// <summary>Starts watching.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="sample">Returns a text that changes with any progress.</param>
    /// <param name="report">Prints the notice.</param>
    public StallNotice(TimeProvider time, Func<string> sample, Action<string> report)
    {
        (_sample, _report, _last) = (sample, report, sample());
        _timer = time.CreateTimer(_ => Check(), null, Interval, Interval);
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        lock (_lock)
        {
            string now = _sample();
            bool isStalled = now == _last;
            if (isStalled && !_isReported)
            {
                _report(
                    "Still waiting for the volume or the store. \"scoutfs status\" shows whether the volume is "
                    + "blocked.");
            }

            (_last, _isReported) = (now, isStalled);
        }
    }
}
