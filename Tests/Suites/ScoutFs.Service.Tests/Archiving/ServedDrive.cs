using System;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Service.FrontEnds;
using ScoutFs.Testing;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>A node whose volume, made as on Windows, is drive X: of the simulated WinFsp.</summary>
internal sealed class ServedDrive(TestService service, DriveFiles files) : IAsyncDisposable
{
    /// <summary>The default size of each device.</summary>
    public const long DeviceBytes = 12L << 30;

    /// <summary>The node.</summary>
    public TestService Service => service;

    /// <summary>The drive as applications see it.</summary>
    public DriveFiles Files => files;

    /// <summary>Makes and mounts a volume. The seed determines its fsid.</summary>
    public static async Task<ServedDrive> MountAsync(
        ulong seed,
        Func<IBlockDevice, IBlockDevice, Task>? prepare = null,
        string? mountPoint = null,
        int recallSeconds = 60,
        TimeSpan? hangLimit = null,
        long dataBytes = DeviceBytes)
    {
        var (meta, data) = (new MemoryBlockDevice("meta", DeviceBytes), new MemoryBlockDevice("data", dataBytes));
        var request = new FormatRequest { Slots = [new QuorumSlot(0, 0x7f000001, 4000)], AllowSmall = true };
        request = DataVolumeAcl.ApplyTo(request, null);
        var plan = FormatPlan.Create(request, DeviceBytes, (ulong)dataBytes, new Prng(seed), DateTimeOffset.UnixEpoch);
        await Formatter.FormatAsync(meta, data, plan, default);
        await (prepare?.Invoke(meta, data) ?? Task.CompletedTask);
        var service = await TestService.ListenAsync(volume: (meta, data), mountPoint: mountPoint);
        DriveFiles? files = null;
        await service.MountAsync(data, async fs =>
        {
            var options = new WinFspOptions { MountPoint = "X:", RecallLimit = TimeSpan.FromSeconds(recallSeconds) };
            SimulatedHost.Install(waitLimit: hangLimit);
            var mount = await SimulatedDrive.MountAsync(fs, options, NullLogger.Instance);
            files = new DriveFiles(SimulatedDrive.KernelOf(mount));
#pragma warning disable CA1416 // Only its static members need Windows.
            return new WinFspFrontEnd(mount, service.Plan.MountPoint);
#pragma warning restore CA1416
        });
        return new ServedDrive(service, files!);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => service.DisposeAsync();
}
