using System;
using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using System.ServiceProcess;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.WindowsServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace ScoutFs.Service.Supervision;

/// <summary>A Windows service lifetime that accepts the preshutdown notification. The normal shutdown notification
/// allows only a few seconds, which is too short for a clean unmount.</summary>
[SupportedOSPlatform("windows")]
internal sealed class ShutdownLifetime : WindowsServiceLifetime
{
    // SERVICE_CONTROL_PRESHUTDOWN and SERVICE_ACCEPT_PRESHUTDOWN.
    private const int PreShutdown = 0xf;
    private const int AcceptPreShutdown = 0x100;

    private readonly Action _onShutdown;

    /// <summary>Called by the host.</summary>
    public ShutdownLifetime(
        IHostEnvironment environment,
        IHostApplicationLifetime lifetime,
        ILoggerFactory loggers,
        IOptions<HostOptions> options,
        IOptions<WindowsServiceLifetimeOptions> serviceOptions,
        Action onShutdown)
        : base(environment, lifetime, loggers, options, serviceOptions)
    {
        _onShutdown = onShutdown;

        // ServiceBase reports this mask after OnStart and on every SERVICE_CONTROL_INTERROGATE, which would undo a
        // SetServiceStatus of our own. It has no property for this bit.
        AcceptedCommandsOf(this) |= AcceptPreShutdown;
    }

    /// <summary>Makes a host a Windows service, if the service control manager started the process.</summary>
    /// <param name="services">Services of the host.</param>
    /// <param name="onShutdown">Called before the service stops, if the reason is a system shutdown.</param>
    public static void AddTo(IServiceCollection services, Action onShutdown)
    {
        if (!WindowsServiceHelpers.IsWindowsService())
            return;
        _ = services.AddWindowsService(static options => options.ServiceName = "ScoutFs");
        _ = services.AddSingleton<IHostLifetime>(
            provider => ActivatorUtilities.CreateInstance<ShutdownLifetime>(provider, onShutdown));
    }

    /// <inheritdoc/>
    protected override void OnCustomCommand(int command)
    {
        if (command != PreShutdown)
        {
            base.OnCustomCommand(command);
            return;
        }

        _onShutdown();
        Stop();
    }

    /// <inheritdoc/>
    protected override void OnShutdown()
    {
        _onShutdown();
        base.OnShutdown();
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_acceptedCommands")]
    private static extern ref int AcceptedCommandsOf(ServiceBase service);
}
