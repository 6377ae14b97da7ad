using System;
using System.IO;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ScoutFs.AdminApi;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Service.Archive;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Service.Observability;

namespace ScoutFs.Service.Admin;

/// <summary>Serves the admin API, health and metrics on the node's socket or named pipe, and optionally health and
/// metrics on a TCP port.</summary>
internal sealed class AdminServer : IAsyncDisposable
{
    private const UnixFileMode PrivateSocket = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // Time for status watchers to receive the final status. Clients that do not read it are disconnected.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly WebApplication _app;
    private readonly string _socketPath;
    private IDisposable? _pipeName;
    private WebListener? _metrics;
    private bool _isPublished;

    private AdminServer(WebApplication app, string socketPath)
    {
        _app = app;
        _socketPath = socketPath;
    }

    /// <summary>Starts listening.</summary>
    /// <param name="plan">The socket path and metrics address.</param>
    /// <param name="node">The node that handles the requests.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Receives the web server's log; owned by the caller.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="NodeException">An endpoint cannot be bound.</exception>
    public static async Task<AdminServer> StartAsync(
        MountConfiguration plan,
        VolumeNode node,
        TimeProvider time,
        ILoggerProvider log,
        CancellationToken cancellationToken)
    {
        // Older clients know a privileged node by a pipe name that any user can take first. It is optional.
        if (OperatingSystem.IsWindows() && NodePipes.AliasOf(plan.SocketPath) is { } alias)
        {
            try
            {
                return await StartAsync(plan, alias, node, time, log, cancellationToken);
            }
            catch (NodeException)
            {
                // Any other cause fails the second attempt too.
            }
        }

        return await StartAsync(plan, alias: null, node, time, log, cancellationToken);
    }

    private static async Task<AdminServer> StartAsync(
        MountConfiguration plan,
        string? alias,
        VolumeNode node,
        TimeProvider time,
        ILoggerProvider log,
        CancellationToken cancellationToken)
    {
        // Bind to a temporary name until listening: clients treat a socket that refuses connections as stale.
        string boundPath = OperatingSystem.IsWindows() ? plan.SocketPath : $"{plan.SocketPath}.{Environment.ProcessId}";
        var host = new AdminServer(Build(boundPath, alias, node, time, log), plan.SocketPath);
        try
        {
            if (!OperatingSystem.IsWindows())
            {
                NodeSockets.MakeDirectory(boundPath);
                File.Delete(boundPath);
            }

            await host._app.StartAsync(cancellationToken);
            if (OperatingSystem.IsWindows())
                host._pipeName = NodePipes.Publish(plan.SocketPath);
            host._isPublished = OperatingSystem.IsWindows() || NodeSockets.TryPublish(boundPath, plan.SocketPath);
            if (!host._isPublished)
            {
                throw new NodeException(
                    $"Another node listens at {plan.SocketPath}. Unmount its volume first, or choose another "
                    + "--socket.");
            }

            if (plan.MetricsAddress is { } address)
            {
                var pages = host._app.Services.GetRequiredService<MetricsPages>();
                host._metrics = await MetricsListener.StartAsync(
                    address, plan.Metrics, pages, time, node.Log, cancellationToken);
            }

            return host;
        }
        catch (Exception exception)
        {
            await host.DisposeAsync();
            if (exception is IOException or SocketException
                or (UnauthorizedAccessException and not UntrustedPathException))
            {
                throw new NodeException(
                    $"Cannot listen at {plan.SocketPath}: {exception.Message}", ExitCodes.Failed, exception);
            }

            throw;
        }
    }

    /// <summary>Stops listening and completes the requests in flight.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isPublished && !OperatingSystem.IsWindows())
            File.Delete(_socketPath);
        _pipeName?.Dispose();
        if (Interlocked.Exchange(ref _metrics, null) is { } metrics)
            await metrics.DisposeAsync();
        using var timeout = new CancellationTokenSource(StopTimeout);
        await _app.StopAsync(timeout.Token);
        await _app.DisposeAsync();
    }

    private static WebApplication Build(
        string boundPath,
        string? alias,
        VolumeNode node,
        TimeProvider time,
        ILoggerProvider log)
    {
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });

        // Do not log individual requests.
        builder.Logging.AddProvider(new SharedLoggerProvider(log)).SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton(node).AddSingleton(time).AddSingleton<NodeMetrics>().AddSingleton<MetricsPages>();
        builder.Services.AddGrpc();
        builder.Services.Configure<SocketTransportOptions>(
            options => options.CreateBoundListenSocket = static endPoint =>
            {
                var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint);
                if (endPoint is UnixDomainSocketEndPoint && !OperatingSystem.IsWindows())
                    File.SetUnixFileMode(endPoint.ToString()!, PrivateSocket);
                return socket;
            });

        // File data passes through here. With the default of 64 KiB, threads would hand it over 16 times as often.
        const int SendBufferBytes = 1 << 20;
        builder.Services.Configure<SocketTransportOptions>(options => options.MaxWriteBufferSize = SendBufferBytes);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options =>
        {
            options.Limits.MaxResponseBufferSize = SendBufferBytes;
            options.AddServerHeader = false;
            if (OperatingSystem.IsWindows())
                options.ListenNamedPipe(NodePipes.NameOf(boundPath), listen => listen.Protocols = HttpProtocols.Http2);
            else
                options.ListenUnixSocket(boundPath, listen => listen.Protocols = HttpProtocols.Http2);
            if (alias is not null)
                options.ListenNamedPipe(NodePipes.NameOf(alias), listen => listen.Protocols = HttpProtocols.Http2);
        });
        if (OperatingSystem.IsWindows())
        {
            var security = NodePipes.Security();
            builder.WebHost.UseNamedPipes(options =>
            {
                options.CurrentUserOnly = false;
                options.PipeSecurity = security;
            });
        }

        var app = builder.Build();
        app.UseRouting();
        app.MapGrpcService<NodeAdminService>();
        app.MapGrpcService<ArchiveService>();
        var pages = app.Services.GetRequiredService<MetricsPages>();
        app.MapGet("/healthz", pages.AnswerDetailedHealthAsync);
        app.MapGet("/metrics", pages.AnswerMetricsAsync);
        return app;
    }

    /// <summary>Keeps the web server from disposing a logger provider that outlives it.</summary>
    private sealed class SharedLoggerProvider(ILoggerProvider shared) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => shared.CreateLogger(categoryName);

        public void Dispose()
        {
        }
    }
}
