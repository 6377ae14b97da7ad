using System;
using System.Collections.Generic;
using System.Diagnostics.Metrics;
using System.IO;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ScoutFs.Archiver.Moving;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Hosting;

/// <summary>Serves <c>/metrics</c> and <c>/healthz</c> on a loopback address, as scoutfsd does.</summary>
/// <remarks>Every local user can connect, so no response has a file name.</remarks>
internal static class MetricsServer
{
    /// <summary>Starts it.</summary>
    /// <param name="address">Where it listens.</param>
    /// <param name="readFigures">The current metrics.</param>
    /// <param name="findProblem">Why the archiver is unhealthy; null when it is healthy.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <returns>Stops it when disposed.</returns>
    /// <exception cref="IOException">The address cannot be used.</exception>
    public static async Task<IAsyncDisposable> StartAsync(
        IPEndPoint address,
        Func<IEnumerable<Figure>> readFigures,
        Func<string?> findProblem,
        CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options =>
        {
            options.AddServerHeader = false;
            options.Listen(address);
        });
        var app = builder.Build();
        app.Run(async context =>
        {
            (context.Response.StatusCode, string text) = context.Request.Path.Value switch
            {
                "/metrics" => (StatusCodes.Status200OK, await ToTextAsync(readFigures(), context.RequestAborted)),
                "/healthz" when findProblem() is { } problem =>
                    (StatusCodes.Status503ServiceUnavailable, problem + "\n"),
                "/healthz" => (StatusCodes.Status200OK, "healthy\n"),
                _ => (StatusCodes.Status404NotFound, ""),
            };
            context.Response.ContentType = MetricsText.ContentType;
            await context.Response.WriteAsync(text, context.RequestAborted);
        });
        try
        {
            await app.StartAsync(cancellationToken);
            return app;
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            await app.DisposeAsync();
            throw new IOException($"Cannot serve metrics at {address}: {exception.Message}", exception);
        }
    }

    private static async Task<string> ToTextAsync(IEnumerable<Figure> figures, CancellationToken cancellationToken)
    {
        using var meter = new Meter("scoutfs_archiver");
        foreach (var figure in figures)
        {
            if (figure.IsCounter)
                _ = meter.CreateObservableCounter(figure.Name, () => figure.Value, description: figure.Description);
            else
                _ = meter.CreateObservableGauge(figure.Name, () => figure.Value, description: figure.Description);
        }

        return await MetricsText.WriteAsync(MetricsText.Read(meter), addOthers: null, cancellationToken);
    }

    // The default lifetime would swallow the second Ctrl-C, which ends the program at once.
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
