using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Hosting;
using ScoutFs.Service.Observability;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Service.Lifecycle;

// Watches for devices that shrink or are removed. The watch is not a loop of the mount, because a disk can also vanish
// while the node waits for a leader, unmounts, or is already isolated.
internal sealed partial class VolumeNode
{
    private static readonly TimeSpan DeviceCheckInterval = TimeSpan.FromSeconds(5);

    private ITimer? _deviceTimer;
    private string[] _deviceWarnings = [];
    private volatile string? _removal;

    /// <summary>Checks a device for a permanent failure.</summary>
    public Func<IBlockDevice, DeviceLoss?> FindLoss { get; init; } = DeviceLoss.Find;

    // The timer is rearmed after each check, so that checks of a hung disk do not pile up.
    private void WatchDevices(IBlockDevice[] devices)
    {
        _deviceTimer = _time.CreateTimer(
            _ => CheckDevices(devices), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _ = _deviceTimer.Change(DeviceCheckInterval, Timeout.InfiniteTimeSpan);
    }

    private void CheckDevices(IBlockDevice[] devices)
    {
        try
        {
            if (_ended.Task.IsCompleted)
                return;
            DeviceLoss[] losses = [.. devices.Select(FindLoss).OfType<DeviceLoss>()];
            if (losses.FirstOrDefault(static loss => loss.IsRemoved) is { } removed)
            {
                OnRemoved(removed.Message);
            }
            else if (losses.Length > 0)
            {
                // Further writes would extend the device again and hide the loss: the missing blocks would read as
                // zeros.
                Mount?.Isolate($"{losses[0].Message} Unmount, restore its original size, restore the lost data from a "
                    + "backup if you have one, and run \"scoutfs check\".");
            }

            string[] warnings =
                [.. devices.OfType<RawBlockDevice>().Select(static device => device.FindWarning()).OfType<string>()];
            foreach (string warning in warnings.Except(_deviceWarnings))
                _log.DeviceAtRisk(warning);
            _deviceWarnings = warnings;
            _ = _deviceTimer!.Change(DeviceCheckInterval, Timeout.InfiniteTimeSpan);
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
            _log.DeviceRemoved(message);
        _removal = message;
        Mount?.Isolate(message);
        _forceLeaving.Cancel();
    }

    private async Task ClaimUnlessRemovedAsync(
        IBlockDevice meta, IBlockDevice data, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _forceLeaving.Token);
        try
        {
            await ClaimAsync(meta, data, either.Token);
        }
        catch (OperationCanceledException) when (_removal is { } removal && !cancellationToken.IsCancellationRequested)
        {
            throw new NodeException(removal);
        }

        // Exit status 0 would tell the service that an administrator unmounted the volume.
        if (_removal is { } late)
            Mount!.Isolate(late);
    }
}
