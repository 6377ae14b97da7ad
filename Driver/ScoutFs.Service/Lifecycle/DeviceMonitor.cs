using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Devices;
using ScoutFs.Service.Logging;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Service.Lifecycle;

/// <summary>Watches for devices that shrink or are removed.</summary>
/// <remarks>This is not a loop of the mount, because a disk can also vanish while the node waits for a leader,
/// unmounts, or is already isolated.</remarks>
/// <param name="findLoss">Checks a device for a permanent failure.</param>
/// <param name="isolate">Isolates the mount with a reason.</param>
/// <param name="removed">Called after a removal has isolated the mount.</param>
/// <param name="log">Logger.</param>
internal sealed class DeviceMonitor(
    Func<IBlockDevice, DeviceLoss?> findLoss, Action<string> isolate, Action removed, ILogger log) : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private ITimer? _timer;
    private string[] _warnings = [];
    private volatile string? _removal;

    /// <summary>The message about a removed device; null while both are present.</summary>
    public string? Removal => _removal;

    /// <summary>Checks the devices periodically until a task completes.</summary>
    /// <remarks>The timer is rearmed after each check, so that checks of a hung disk do not pile up.</remarks>
    public void Start(IBlockDevice[] devices, Task until, TimeProvider time)
    {
        _timer = time.CreateTimer(_ => Check(devices, until), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _ = _timer.Change(CheckInterval, Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc/>
    public void Dispose() => _timer?.Dispose();

    private void Check(IBlockDevice[] devices, Task until)
    {
        try
        {
            if (until.IsCompleted)
                return;
            DeviceLoss[] losses = [.. devices.Select(findLoss).OfType<DeviceLoss>()];
            if (losses.FirstOrDefault(static loss => loss.IsRemoved) is { } removal)
            {
                OnRemoved(removal.Message);
            }
            else if (losses.Length > 0)
            {
                // Further writes would extend the device again and hide the loss: the missing blocks would read as
                // zeros.
                isolate($"{losses[0].Message} Unmount, restore its original size, restore the lost data from a "
                    + "backup if you have one, and run \"scoutfs check\".");
            }

            string[] warnings =
                [.. devices.OfType<RawBlockDevice>().Select(static device => device.FindWarning()).OfType<string>()];
            foreach (string warning in warnings.Except(_warnings))
                log.DeviceAtRisk(warning);
            _warnings = warnings;
            _ = _timer!.Change(CheckInterval, Timeout.InfiniteTimeSpan);
        }
        catch (ObjectDisposedException)
        {
            // The node has exited during the check.
        }
    }

    // The handle of a removed disk never works again. Only a new process can open the disk when it returns.
    private void OnRemoved(string message)
    {
        if (_removal is null)
            log.DeviceRemoved(message);
        _removal = message;
        isolate(message);
        removed();
    }
}
