using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ScoutFs.Service.Configuration;

namespace ScoutFs.Service.Supervision;

/// <summary>Runs each configured volume in its own daemon process, so that a failure affects only one volume. On
/// Windows it also runs the volumes that administrators mount through the control pipe.</summary>
/// <param name="settings">The configuration.</param>
/// <param name="configuration">Its file, or null for the host's default.</param>
/// <param name="time">Clock.</param>
/// <param name="log">Log.</param>
/// <param name="force">The host is shutting down: nodes must not wait for applications with open files.</param>
internal sealed class VolumesService(
    ServiceSettings settings, string? configuration, TimeProvider time, ILogger log, CancellationToken force)
    : BackgroundService
{
    private volatile SupervisedVolumes? _volumes;

    /// <inheritdoc cref="SupervisedVolumes.HasEndedCleanly"/>
    public bool HasEndedCleanly => _volumes?.HasEndedCleanly != false;

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        log.ServiceStarting(settings.Volumes.Count, configuration ?? SettingsFiles.HostFile);
        var volumes = new SupervisedVolumes(StartNode, settings.UnmountTimeout, time, log, stoppingToken, force);
        _volumes = volumes;
        foreach (var (name, volume) in settings.Volumes)
            volumes.Add(name, volume.MountPoint);
        if (OperatingSystem.IsWindows())
            await ControlPipe.ServeAsync(volumes, log, stoppingToken);
        await volumes.WaitForEndAsync();
    }

    private NodeChild StartNode(IReadOnlyList<string> arguments, string? directory) =>
        NodeChild.Start(configuration is null ? arguments : [.. arguments, "--config", configuration], directory);
}
