using System;
using System.Linq;
using System.Threading;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Service.Observability;

/// <summary>Reports the devices of a standalone mount on which a request hangs. A cluster node finds that out with its
/// peers instead. Thread-safe.</summary>
internal sealed class StallMonitor : IDisposable
{
    private const int StallSeconds = 15;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly (string Path, DeviceLatencies Times)[] _devices;
    private readonly ILogger _log;
    private readonly ITimer _timer;

    // For each device, the checks that its oldest requests have outlasted.
    private readonly int[] _ages;
    private volatile string _notice = "";

    /// <summary>Starts to watch the devices.</summary>
    public StallMonitor((string Path, DeviceLatencies Times)[] devices, TimeProvider time, ILogger log)
    {
        (_devices, _log, _ages) = (devices, log, new int[devices.Length]);
        _timer = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        ScheduleCheck();
    }

    /// <summary>The message for the node's status; empty while no request hangs.</summary>
    public string Notice => _notice;

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        for (int i = 0; i < _devices.Length; i++)
        {
            var (path, times) = _devices[i];
            int age = times.TryAdvanceEpoch() ? 0 : _ages[i] + 1;
            if (age == StallSeconds)
                _log.DeviceStalled(path, StallSeconds);
            else if (age == 0 && _ages[i] >= StallSeconds)
                _log.DeviceResumed(path, _ages[i]);
            _ages[i] = age;
        }

        _notice = string.Join(' ', _devices.Zip(_ages).Where(static one => one.Second >= StallSeconds).Select(
            static one => $"A request to {one.First.Path} has not completed for {one.Second} seconds, so calls wait. "
                + "Check this host's paths to it."));
        ScheduleCheck();
    }

    // After each check, so that checks never overlap.
    private void ScheduleCheck() => _ = _timer.Change(CheckInterval, Timeout.InfiniteTimeSpan);
}
