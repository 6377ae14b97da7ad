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

/// <summary>A web server on one TCP port, with limits for each client, and with credentials that follow their files.
/// </summary>
public sealed class WebListener : IAsyncDisposable
{
    /// <summary>Maximum number of connections from one IP address, so that one host cannot lock out the rest.</summary>
    public const int MaxPerClient = 16;

    private const int MaxConnections = 128;
    private const int MaxRequestBytes = 16 << 10;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ReloadInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    private readonly ListenerSettings _settings;
    private readonly string _name;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly WebApplication _app;
    private readonly CancellationTokenSource _stop = new();
    private volatile ListenerCredentials _credentials;
    private string _stamp;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<IPAddress, int> _connections = [];
    private long? _warnedAt;

    /// <summary>Reads the credentials. It does not listen yet.</summary>
    /// <param name="name">What it serves, for messages.</param>
    /// <param name="address">An address that the settings allow.</param>
    /// <param name="settings">TLS and authentication.</param>
    /// <param name="answer">Authenticates and answers a request.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Receives warnings about refused clients and unusable files.</param>
    /// <exception cref="NodeException">A file is unusable.</exception>
    public WebListener(
        string name,
        IPEndPoint address,
        ListenerSettings settings,
        Func<WebListener, HttpContext, Task> answer,
        TimeProvider time,
        ILogger log)
    {
        (_name, _settings, _time, _log) = (name, settings, time, log);
        _stamp = ListenerCredentials.StampOf(settings);
        _credentials = new ListenerCredentials(settings);

        // The web server has no log: any client could fill it.
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options => Configure(options, address));
        _app = builder.Build();
        _app.Run(context =>
        {
            // A new handshake checks the client's certificate again, which may have expired or lost its CA.
            if (settings.ClientCa.Length > 0)
                context.Response.Headers.Connection = "close";
            return answer(this, context);
        });
    }

    /// <summary>Where it listens, with the port that the OS has chosen.</summary>
    public Uri Address => new(_app.Urls.Single());

    /// <summary>The current certificates and token.</summary>
    public ListenerCredentials Credentials => _credentials;

    /// <summary>Starts listening. If that fails, the listener is disposed.</summary>
    /// <param name="describe">Words the error, given why the address cannot be bound.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="NodeException">The address cannot be bound.</exception>
    public async Task StartAsync(Func<string, string> describe, CancellationToken cancellationToken)
    {
        try
        {
            await _app.StartAsync(cancellationToken);
        }
        catch (Exception exception)
        {
            await DisposeAsync();
            if (exception is not (IOException or SocketException))
                throw;
            throw new NodeException(
                describe(exception.GetBaseException().Message.TrimEnd('.')), ExitCodes.Failed, exception);
        }

        if (_stamp.Length > 0)
            _ = ReloadAsync(_stop.Token);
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

    /// <summary>Logs that a client was refused, at most once a minute.</summary>
    public void Warn(IPAddress? client, string reason)
    {
        lock (_mutex)
        {
            if (_warnedAt is { } at && _time.GetElapsedTime(at) < WarningInterval)
                return;
            _warnedAt = _time.GetTimestamp();
        }

        _log.RequestRefused(_name, client, reason);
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
            string stamp = ListenerCredentials.StampOf(_settings);
            if (stamp == _stamp)
                continue;
            try
            {
                _credentials = new ListenerCredentials(_settings);
                _stamp = stamp;
                _log.CredentialsReloaded(_name);
            }
            catch (NodeException exception)
            {
                // It is retried, because correcting a file's permissions does not change the stamp.
                if (stamp != warnedStamp)
                    _log.CredentialsNotReloaded(_name, exception.Message);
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
