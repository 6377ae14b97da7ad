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
    public static Task<IBlockDevice> OpenForReadingAsync(string path, CancellationToken cancellationToken) =>
        OpenAsync(path, DeviceOpenOptions.ForReading, cancellationToken);

    /// <summary>Opens a device for exclusive writing.</summary>
    /// <exception cref="VolumeException">It cannot be opened, or another process holds it.</exception>
    public static Task<IBlockDevice> OpenForWritingAsync(string path, CancellationToken cancellationToken) =>
        OpenAsync(path, DeviceOpenOptions.ForWriting, cancellationToken);

    /// <summary>See <see cref="ClusterNodeUse.Find"/>.</summary>
    /// <exception cref="VolumeException">A cluster node on this host has one of the devices open.</exception>
    public static void RequireNoClusterNode(params IBlockDevice?[] devices) => Refuse(ClusterNodeUse.Find(devices));

    /// <summary>See <see cref="ClusterNodeUse.FindUnrecorded"/>.</summary>
    /// <exception cref="VolumeException">A cluster node on this host has one of the devices open.</exception>
    public static void RequireNoUnrecordedNode(IBlockDevice meta, IBlockDevice data) =>
        Refuse(ClusterNodeUse.FindUnrecorded(meta, data, RunningNodes.IsCopy));

    private static void Refuse(string? use)
    {
        if (use is not null)
            throw new VolumeException(FsError.DeviceBusy, use);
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
