using System;
using System.Net;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Hosting;

/// <summary>Serves health and metrics, and nothing else, on a TCP port.</summary>
/// <remarks>It is a web server of its own, so that no request on the port can reach the admin API or use up its
/// resources.</remarks>
public static class MetricsListener
{
    /// <summary>Starts listening.</summary>
    /// <param name="address">An address that the settings allow.</param>
    /// <param name="settings">TLS and authentication.</param>
    /// <param name="pages">Answers the requests.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Receives warnings about refused clients and unusable files.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="NodeException">A file is unusable, or the address cannot be bound.</exception>
    public static async Task<WebListener> StartAsync(
        IPEndPoint address,
        ListenerSettings settings,
        IMetricsPages pages,
        TimeProvider time,
        ILogger log,
        CancellationToken cancellationToken)
    {
        var listener = new WebListener(
            "metrics", address, settings, (own, context) => AnswerAsync(own, pages, context), time, log);
        await listener.StartAsync(
            reason => $"Cannot listen at {address} for metrics: {reason}. Use an address of this host, and a free port "
                + "for each volume.",
            cancellationToken);
        if (settings.IsExposed(address))
            log.MetricsExposed(address);
        return listener;
    }

    private static Task AnswerAsync(WebListener listener, IMetricsPages pages, HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        if (!listener.Credentials.Admits(request.Headers.Authorization.ToString()))
        {
            listener.Warn(context.Connection.RemoteIpAddress, "it did not send the bearer token of metrics.tokenFile");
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

        return request.Path.Value == "/healthz" ? pages.AnswerHealthAsync(context) : pages.AnswerMetricsAsync(context);

        Task RefuseAsync(int status)
        {
            response.StatusCode = status;
            response.Headers.Connection = "close";
            return Task.CompletedTask;
        }
    }
}
