using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Devices;
using ScoutFs.Devices.Reservations;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary>The disks of a volume on a host that mounts it with the Linux kernel module.</summary>
internal sealed class LinuxHostDisks : IAsyncDisposable
{
    private readonly string[] _paths;
    private readonly List<IBlockDevice> _devices = [];
    private readonly List<DiskReservation> _disks = [];
    private DiskUser[] _users = [];
    private uint _address;

    private LinuxHostDisks(string[] paths) => _paths = paths;

    /// <summary>This host's SCSI reservation operations on the disks.</summary>
    public HostReservation Reservation => new(_disks, _address, _users);

    /// <summary>The address by which the leader identifies this host.</summary>
    public string AddressText => QuorumSlot.TextOf(_address);

    /// <summary>Opens both disks read-only.</summary>
    /// <exception cref="VolumeException">The devices hold no volume, or do not support reservations.</exception>
    public static async Task<LinuxHostDisks> OpenAsync(
        (string Meta, string Data) paths, CancellationToken cancellationToken)
    {
        var disks = new LinuxHostDisks([paths.Meta, paths.Data]);
        try
        {
            await disks.ReadAsync(cancellationToken);
            return disks;
        }
        catch
        {
            await disks.DisposeAsync();
            throw;
        }
    }

    /// <summary>Opens the disks exclusively, which prevents mounts on this host. False if they may be
    /// mounted.</summary>
    public bool TryOpenExclusively()
    {
        foreach (string path in _paths)
        {
            if (BlockDevices.Open(path, new DeviceOpenOptions { Exclusive = true }).Device is not { } device)
                return false;
            _devices.Add(device);
        }

        return true;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _disks.ForEach(static disk => disk.Dispose());
        foreach (var device in _devices)
            await device.DisposeAsync();
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        foreach (string path in _paths)
            _devices.Add(await CliDevices.OpenForReadingAsync(path, cancellationToken));
        var super = await OfflineVolume.ReadSupersAsync(
            _devices[0], _devices[1], AlignedBuffer.Create(FormatConstants.SmallBlockBytes), cancellationToken);
        foreach (var device in _devices)
        {
            _disks.Add(DiskReservation.Open(device, key: 0, out string refusal) ?? throw new VolumeException(
                FsError.Unsupported, $"{refusal} Use another fencing method, such as power fencing."));
        }

        _address = HostAddresses.KnownTo(QuorumSlot.Of(super.QuorumConfig));
        var (_, use) = await StandaloneOwnership.InspectAsync(_devices[0], cancellationToken);
        var holders = use is { IsComplete: true } ? use.Holders : throw new VolumeException(
            FsError.Io,
            $"Cannot read the mount records on {_paths[0]}. Retry, and check the volume if the error persists.");

        // Clients first: they are the ones that a leader will fence.
        _users = [.. holders.OrderBy(static holder => !holder.IsClient)
            .Select(static holder => new DiskUser(holder.Rid, holder.Address))];
    }
}
