using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Liveness;
using ScoutFs.Devices;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Shared;

/// <summary>Opens the devices named on the command line, with user-facing error messages.</summary>
internal static class CliDevices
{
    /// <summary>Opens a device for shared reading.</summary>
    /// <exception cref="VolumeException">It cannot be opened.</exception>
    public static Task<IBlockDevice> OpenForReadingAsync(string path, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var opened = BlockDevices.Open(path, DeviceOpenOptions.ForReading);
        IBlockDevice device = opened.Device ?? throw new VolumeException(opened.Error, opened.Message);
        return Task.FromResult(device);
    }

    /// <summary>Returns the guard that opens devices for exclusive writing.</summary>
    public static DeviceGuard ForWriting(CliConsole console, HolderPolicy policy = HolderPolicy.Refuse) =>
        new(console.Time, console.Note) { Policy = policy };
}
