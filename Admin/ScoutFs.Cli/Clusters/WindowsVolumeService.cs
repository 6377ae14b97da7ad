using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Setup;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary>The Windows service. It is not restarted, because that would unmount its other volumes.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsVolumeService : IVolumeService
{
    /// <inheritdoc/>
    public Task<string?> FindFaultAsync(CancellationToken cancellationToken)
    {
        using var service = WindowsService.Open(SetupCommand.ServiceName);
        return Task.FromResult(service is null ? "The ScoutFs service is not installed. The installer adds it." : null);
    }

    /// <inheritdoc/>
    public async Task EnableAsync(ConfiguredVolume volume, CancellationToken cancellationToken)
    {
        await SystemTool.RunAsync(["sc.exe", "config", SetupCommand.ServiceName, "start=", "auto"], cancellationToken);
        await using var pipe = await ServicePipe.TryConnectAsync(cancellationToken);
        if (pipe is null)
        {
            await SystemTool.RunAsync(["sc.exe", "start", SetupCommand.ServiceName], cancellationToken);
            return;
        }

        // A service of an earlier release would take a request without arguments for an unmount.
        var request = new ServiceRequest
        {
            MountPoint = volume.MountPoint,
            ConfiguredName = volume.Name,
            Arguments = ["--volume", volume.Name],
        };
        if (await ServicePipe.CallAsync(pipe, request, cancellationToken) is { Error: { } error })
            throw new VolumeException(FsError.Io, error);
    }
}
