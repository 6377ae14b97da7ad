using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Shared;

/// <summary>Opens the devices named on the command line, with user-facing error messages.</summary>
internal static class CliDevices
{
    /// <summary>Opens a device for shared reading.</summary>
    /// <exception cref="VolumeException">It cannot be opened.</exception>
    public static Task<IBlockDevice> OpenForReadingAsync(string path, CancellationToken cancellationToken) =>
        OpenAsync(path, DeviceOpenOptions.ForReading, cancellationToken);

    /// <summary>Opens a device for exclusive writing.</summary>
    /// <exception cref="VolumeException">It cannot be opened, or another process holds it.</exception>
    public static Task<IBlockDevice> OpenForWritingAsync(string path, CancellationToken cancellationToken) =>
        OpenAsync(path, DeviceOpenOptions.ForWriting, cancellationToken);

    /// <summary>For commands that overwrite a volume although it is marked as mounted. An exclusive open does not
    /// detect cluster nodes, because they share their devices.</summary>
    /// <exception cref="VolumeException">A cluster node on this host has one of the devices open.</exception>
    public static void RequireNoClusterNode(params IBlockDevice?[] devices)
    {
        if (devices.FirstOrDefault(static device => device is RawBlockDevice { HasSharedWriter: true }) is { } used)
        {
            throw new VolumeException(
                FsError.DeviceBusy,
                $"{used.Name} is in use: a cluster node on this host has it open. Nothing was changed. Check the path, "
                + "or unmount that volume first; \"scoutfs status\" lists the mounts.");
        }
    }

    private static Task<IBlockDevice> OpenAsync(
        string path, DeviceOpenOptions options, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var opened = BlockDevices.Open(path, options);
        IBlockDevice device = opened.Device ?? throw new VolumeException(opened.Error, opened.Message);
        return Task.FromResult(device);
    }
}
