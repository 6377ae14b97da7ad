using System;
using System.Linq;
using System.Threading;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Context;

namespace ScoutFs.Service.Logging;

/// <summary>Reports the devices of a standalone mount on which a request hangs. A cluster node finds that out with its
/// peers instead. Thread-safe.</summary>
internal sealed class StallMonitor : IDisposable
{
    private const int StallSeconds = 15;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly (string Path, DeviceHealth Health)[] _devices;
    private readonly ILogger _log;
    private readonly ITimer _timer;
    private volatile string _notice = "";

    /// <summary>Starts to watch the devices.</summary>
    public StallMonitor((string Path, DeviceHealth Health)[] devices, TimeProvider time, ILogger log)
    {
        (_devices, _log) = (devices, log);
        _timer = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        ScheduleCheck();
    }

    /// <summary>The message for the node's status; empty while no request hangs.</summary>
    public string Notice => _notice;

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        foreach (var (path, health) in _devices)
        {
            int before = health.HungSamples;
            _ = health.Sample(path);
            if (health.HungSamples == StallSeconds)
                _log.DeviceStalled(path, StallSeconds);
            else if (health.HungSamples == 0 && before >= StallSeconds)
                _log.DeviceResumed(path, before);
        }

        _notice = string.Join(' ', _devices.Where(static one => one.Health.HungSamples >= StallSeconds).Select(
            static one => $"A request to {one.Path} has not completed for {one.Health.HungSamples} seconds, so calls "
                + "wait. Check this host's paths to it."));
        ScheduleCheck();
    }

    // After each check, so that checks never overlap.
    private void ScheduleCheck() => _ = _timer.Change(CheckInterval, Timeout.InfiniteTimeSpan);
}
