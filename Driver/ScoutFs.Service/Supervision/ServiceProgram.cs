using System;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ScoutFs.Hosting;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Service.Logging;

namespace ScoutFs.Service.Supervision;

/// <summary>Runs the daemon as a system service that keeps all configured volumes mounted.</summary>
internal static class ServiceProgram
{
    // Extra time to kill nodes that did not stop.
    private static readonly TimeSpan Spare = TimeSpan.FromSeconds(10);

    /// <summary>Runs until the service manager or a signal stops it.</summary>
    /// <param name="settings">The configuration.</param>
    /// <param name="configuration">Its file, or null for the host's default.</param>
    /// <param name="force">Makes the unmounts forced ones; cancelled here when Windows shuts down.</param>
    /// <exception cref="NodeException">The log cannot be written.</exception>
    public static async Task<int> RunAsync(
        ServiceSettings settings, string? configuration, CancellationTokenSource force)
    {
        using var log = new NodeLog("service", settings.Log, hasConsole: !OperatingSystem.IsWindows());
        var builder = Host.CreateEmptyApplicationBuilder(
            new HostApplicationBuilderSettings { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.Configure<HostOptions>(
            options => options.ShutdownTimeout = MountSupervisor.MaxShutdownTime(settings.UnmountTimeout) + Spare);
        using var volumes = new VolumesService(
            settings, configuration, TimeProvider.System, log.CreateLogger(), force.Token);
        builder.Services.AddSingleton<IHostedService>(volumes);
        if (OperatingSystem.IsWindows())
            ShutdownLifetime.AddTo(builder.Services, force.Cancel);
        using var host = builder.Build();
        await host.StartAsync();
        StartReporter.NotifySystemd("READY=1");

        // The host handles the signals of Linux, but not a closed console or a logoff.
        await host.WaitForShutdownAsync(OperatingSystem.IsWindows() ? force.Token : CancellationToken.None);

        // Only the process has this code. The service's status keeps 0, because with the installer's failure flag
        // Windows restarts a service that stops with any other, even on request.
        return volumes.HasEndedCleanly ? ExitCodes.Success : ExitCodes.NotClean;
    }
}
