using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Hosting;

/// <summary>Serves health and metrics, and nothing else, on a TCP port.</summary>
/// <remarks>It is a web server of its own, so that no request on the port can reach the admin API or use up its
/// resources.</remarks>
public sealed class MetricsListener : IAsyncDisposable
{
    /// <summary>Maximum number of connections from one IP address, so that one host cannot lock out the rest.</summary>
    public const int MaxPerClient = 16;

    private const int MaxConnections = 128;
    private const int MaxRequestBytes = 16 << 10;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ReloadInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    private readonly MetricsSettings _settings;
    private readonly IMetricsPages _pages;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly WebApplication _app;
    private readonly CancellationTokenSource _stop = new();
    private volatile MetricsCredentials _credentials;
    private string _stamp;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<IPAddress, int> _connections = [];
    private long? _warnedAt;

    private MetricsListener(
        IPEndPoint address, MetricsSettings settings, IMetricsPages pages, TimeProvider time, ILogger log)
    {
        (_settings, _pages, _time, _log) = (settings, pages, time, log);
        _stamp = MetricsCredentials.StampOf(settings);
        _credentials = new MetricsCredentials(settings);

        // The web server has no log: any client could fill it.
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options => Configure(options, address));
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    /// <summary>Where it listens, with the port that the OS has chosen.</summary>
    public Uri Address => new(_app.Urls.Single());

    /// <summary>Starts listening.</summary>
    /// <param name="address">An address that the settings allow.</param>
    /// <param name="settings">TLS and authentication.</param>
    /// <param name="pages">Answers the requests.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Receives warnings about refused clients and unusable files.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="NodeException">A file is unusable, or the address cannot be bound.</exception>
    public static async Task<MetricsListener> StartAsync(
        IPEndPoint address,
        MetricsSettings settings,
        IMetricsPages pages,
        TimeProvider time,
        ILogger log,
        CancellationToken cancellationToken)
    {
        var listener = new MetricsListener(address, settings, pages, time, log);
        try
        {
            await listener._app.StartAsync(cancellationToken);
        }
        catch (Exception exception)
        {
            await listener.DisposeAsync();
            if (exception is not (IOException or SocketException))
                throw;
            throw new NodeException(
                $"Cannot listen at {address} for metrics: {exception.GetBaseException().Message.TrimEnd('.')}. Use an "
                + "address of this host, and a free port for each volume.",
                ExitCodes.Failed,
                exception);
        }

        if (settings.IsExposed(address))
            log.MetricsExposed(address);
        if (listener._stamp.Length > 0)
            _ = listener.ReloadAsync(listener._stop.Token);
        return listener;
    }

    /// <summary>Stops listening and closes all connections.</summary>
    public async ValueTask DisposeAsync()
    {
        // With a canceled token the server does not wait for clients, which must not delay an unmount.
        await _stop.CancelAsync();
        await _app.StopAsync(_stop.Token);
        await _app.DisposeAsync();
        _stop.Dispose();
    }

    private void Configure(KestrelServerOptions options, IPEndPoint address)
    {
        options.AddServerHeader = false;
        options.Limits.MaxConcurrentConnections = MaxConnections;
        options.Limits.MaxRequestBodySize = 0;
        options.Limits.MaxRequestHeadersTotalSize = MaxRequestBytes;
        options.Limits.MaxRequestBufferSize = MaxRequestBytes;
        options.Limits.RequestHeadersTimeout = RequestTimeout;
        options.Limits.KeepAliveTimeout = IdleTimeout;
        options.Limits.MinResponseDataRate = new MinDataRate(16 << 10, RequestTimeout);
        options.Listen(address, listen =>
        {
            listen.Protocols = HttpProtocols.Http1;
            _ = listen.Use(next => connection => ServeAsync(connection, next));
            if (_settings.Certificate.Length == 0)
                return;
            _ = listen.UseHttps(new TlsHandshakeCallbackOptions
            {
                HandshakeTimeout = RequestTimeout,
                OnConnection = handshake => new(_credentials.CreateTlsOptions(
                    reason => Warn(ClientOf(handshake.Connection), reason))),
            });
        });
    }

    private static IPAddress ClientOf(ConnectionContext connection) =>
        (connection.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;

    private async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var client = ClientOf(connection);
        int count;
        lock (_mutex)
            count = _connections[client] = _connections.GetValueOrDefault(client) + 1;
        try
        {
            if (count <= MaxPerClient)
                await next(connection);
            else
                Warn(client, "it has too many connections");
        }
        finally
        {
            lock (_mutex)
            {
                if (--_connections[client] == 0)
                    _ = _connections.Remove(client);
            }
        }
    }

    private Task AnswerAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        if (!_credentials.Admits(request.Headers.Authorization.ToString()))
        {
            Warn(context.Connection.RemoteIpAddress, "it did not send the bearer token of metrics.tokenFile");
            response.Headers.WWWAuthenticate = "Bearer";
            return RefuseAsync(StatusCodes.Status401Unauthorized);
        }

        if (request.Path.Value is not ("/healthz" or "/metrics"))
            return RefuseAsync(StatusCodes.Status404NotFound);
        if (!HttpMethods.IsGet(request.Method) && !HttpMethods.IsHead(request.Method))
        {
            response.Headers.Allow = "GET, HEAD";
            return RefuseAsync(StatusCodes.Status405MethodNotAllowed);
        }

        // A new handshake checks the client's certificate again, which may have expired or lost its CA.
        if (_settings.ClientCa.Length > 0)
            response.Headers.Connection = "close";
        return request.Path.Value == "/healthz"
            ? _pages.AnswerHealthAsync(context)
            : _pages.AnswerMetricsAsync(context);

        Task RefuseAsync(int status)
        {
            response.StatusCode = status;
            response.Headers.Connection = "close";
            return Task.CompletedTask;
        }
    }

    private void Warn(IPAddress? client, string reason)
    {
        lock (_mutex)
        {
            if (_warnedAt is { } at && _time.GetElapsedTime(at) < WarningInterval)
                return;
            _warnedAt = _time.GetTimestamp();
        }

        _log.MetricsRefused(client, reason);
    }

    // Certificates are renewed more often than volumes are unmounted. No request waits for these files.
    private async Task ReloadAsync(CancellationToken stop)
    {
        string? warnedStamp = null;
        while (true)
        {
            await Task.Delay(ReloadInterval, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested)
                return;
            string stamp = MetricsCredentials.StampOf(_settings);
            if (stamp == _stamp)
                continue;
            try
            {
                _credentials = new MetricsCredentials(_settings);
                _stamp = stamp;
                _log.MetricsReloaded();
            }
            catch (NodeException exception)
            {
                // It is retried, because correcting a file's permissions does not change the stamp.
                if (stamp != warnedStamp)
                    _log.MetricsNotReloaded(exception.Message);
                warnedStamp = stamp;
            }
        }
    }

    // The default lifetime would swallow the second Ctrl-C, which ends the program at once.
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
