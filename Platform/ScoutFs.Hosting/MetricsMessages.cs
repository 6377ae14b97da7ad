using System.Net;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Hosting;

/// <summary>The log messages of the metrics listener.</summary>
internal static partial class MetricsMessages
{
    [LoggerMessage(6250, LogLevel.Warning,
        "Refused a metrics request from {Client}: {Reason}. Further refusals are not logged for a minute")]
    public static partial void MetricsRefused(this ILogger log, IPAddress? client, string reason);

    [LoggerMessage(6251, LogLevel.Warning,
        "Metrics are served at {Address} without TLS or without authentication, because metrics.allowInsecure is set")]
    public static partial void MetricsExposed(this ILogger log, IPEndPoint address);

    [LoggerMessage(6252, LogLevel.Information, "The metrics listener has loaded its changed certificates or token")]
    public static partial void MetricsReloaded(this ILogger log);

    [LoggerMessage(6253, LogLevel.Warning, "The metrics listener keeps its previous certificates and token. {Reason}")]
    public static partial void MetricsNotReloaded(this ILogger log, string reason);
}
